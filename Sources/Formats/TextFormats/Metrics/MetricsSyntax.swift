/// Names, quotes and escapes of Prometheus' text format and of OpenMetrics.
package enum MetricsSyntax {
    /// The kind of a name; only a metric name may have colons without quotes.
    package enum NameKind {
        case metric
        case label
    }

    /// Whether a name needs no quotes.
    package static func isPlain(_ name: String, as kind: NameKind) -> Bool {
        name.utf8.allSatisfy { isPlain($0, in: kind) } && !(name.utf8.first?.isDigit ?? true)
    }

    /// Whether a name without quotes may have this byte.
    @inline(__always)
    package static func isPlain(_ byte: UInt8, in kind: NameKind) -> Bool {
        (byte | 0x20) &- 0x61 < 26 || byte == UInt8(ascii: "_") || byte.isDigit
            || kind == .metric && byte == UInt8(ascii: ":")
    }

    /// A name, in quotes if it needs them.
    package static func text(_ name: String, as kind: NameKind) -> String {
        isPlain(name, as: kind) ? name : quoted(name)
    }

    package static func quoted(_ text: String) -> String { "\"\(escaped(text))\"" }

    static func escaped(_ text: String) -> String {
        guard text.utf8.contains(where: { $0 == .backslash || $0 == .lineFeed || $0 == 0x22 })
        else { return text }
        var result = ""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\\": result += "\\\\"
            case "\"": result += "\\\""
            case "\n": result += "\\n"
            default: result.unicodeScalars.append(scalar)
            }
        }
        return result
    }

    /// Unescapes the sequences `\\`, `\"` and `\n`; any other backslash is kept, as in Prometheus.
    ///
    /// - Parameter target: A buffer that is at least as large as the text.
    /// - Returns: The number of bytes written.
    static func unescape(_ text: TextBytes, to target: UnsafeMutableBufferPointer<UInt8>) -> Int {
        var (cursor, count) = (TextCursor(text), 0)
        while !cursor.isAtEnd {
            var byte = cursor.next
            cursor.position += 1
            if byte == .backslash, !cursor.take("\\") {
                if cursor.take("n") {
                    byte = .lineFeed
                } else if cursor.take("\"") {
                    byte = UInt8(ascii: "\"")
                }
            }
            target[count] = byte
            count += 1
        }
        return count
    }
}
