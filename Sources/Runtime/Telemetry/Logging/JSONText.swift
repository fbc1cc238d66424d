import Logging
import MetricsModel

/// JSON for log lines.
enum JSONText {
    /// The maximum nesting depth of logged metadata; arrays and dictionaries that are nested deeper are written as `…`.
    private static let maxDepth = 4

    /// Formats a metadata value as JSON, with dictionaries sorted by key.
    static func value(_ value: Logger.MetadataValue, depth: Int = 0) -> String {
        switch value {
        case .string(let text): string(text, maxSize: LogLine.maxValueSize)
        case .stringConvertible(let value): string("\(value)", maxSize: LogLine.maxValueSize)
        case .array where depth >= maxDepth, .dictionary where depth >= maxDepth: "\"…\""
        case .array(let values):
            "[" + values.prefix(64).map { Self.value($0, depth: depth + 1) }.joined(separator: ",")
                + "]"
        case .dictionary(let values):
            "{"
                + values.sorted { $0.key < $1.key }.prefix(64).map { key, value in
                    string(key, maxSize: 128) + ":" + Self.value(value, depth: depth + 1)
                }.joined(separator: ",") + "}"
        }
    }

    /// A quoted string, cut at a character boundary if it is longer than `maxSize` bytes.
    static func string(_ text: String, maxSize: Int) -> String {
        var size = 0
        let end = text.unicodeScalars.firstIndex { scalar in
            size += UTF8.width(scalar)
            return size > maxSize
        }
        let shown = end.map { text[..<$0] + "…" } ?? text
        // JSON requires escapes only for the C0 control characters. Escape DEL and the C1 control characters too,
        // because they could also control a terminal that shows the log.
        return shown.jsonQuoted { (0x7F...0x9F).contains($0.value) }
    }
}
