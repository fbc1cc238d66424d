internal import PromQL

/// Strings and characters in quotes.
extension TemplateLexer {
    mutating func readString() throws(TemplateError) {
        let start = position
        position += 1
        while position < bytes.count, bytes[position] != UInt8(ascii: "\"") {
            if bytes[position] == UInt8(ascii: "\n") { break }
            position += bytes[position] == UInt8(ascii: "\\") ? 2 : 1
        }
        guard position < bytes.count, bytes[position] == UInt8(ascii: "\"") else {
            throw fault("unterminated quoted string")
        }
        position += 1
        append(.string(try unquoted(bytes[start..<position])))
    }

    mutating func readRawString() throws(TemplateError) {
        let start = position + 1
        let first = line
        position = start
        while position < bytes.count, bytes[position] != UInt8(ascii: "`") { advance() }
        guard position < bytes.count else { throw fault("unterminated raw quoted string") }
        let text = bytes[start..<position].filter { $0 != UInt8(ascii: "\r") }
        tokens.append((.string(String(decoding: text, as: UTF8.self)), first))
        position += 1
    }

    mutating func readCharacter() throws(TemplateError) {
        let start = position
        position += 1
        while position < bytes.count, bytes[position] != UInt8(ascii: "'") {
            if bytes[position] == UInt8(ascii: "\n") { break }
            position += bytes[position] == UInt8(ascii: "\\") ? 2 : 1
        }
        guard position < bytes.count, bytes[position] == UInt8(ascii: "'") else {
            throw fault("unterminated character constant")
        }
        position += 1
        let literal = bytes[start..<position]
        let scalars = try unquoted(literal).unicodeScalars
        guard let scalar = scalars.first, scalars.count == 1 else {
            throw fault("malformed character constant: \(String(decoding: literal, as: UTF8.self))")
        }
        append(.character(Int(scalar.value)))
    }

    /// Removes the quotes of a literal and resolves its escape sequences, using the PromQL parser.
    func unquoted(_ literal: ArraySlice<UInt8>) throws(TemplateError) -> String {
        let content = String(decoding: literal.dropFirst().dropLast(), as: UTF8.self)
        guard content.utf8.contains(UInt8(ascii: "\\")) else { return content }
        let quote = String(decoding: literal.prefix(1), as: UTF8.self)
        // A template may contain an unescaped U+FFFD, but the PromQL parser rejects it. So split the text at that
        // character, and parse each part separately.
        var parts: [String] = []
        for part in content.unicodeScalars.split(
            separator: "\u{FFFD}",
            omittingEmptySubsequences: false
        ) {
            guard case .string(let node) = try? Parser.parse(quote + String(part) + quote) else {
                throw fault("invalid syntax in \(quote)\(content)\(quote)")
            }
            parts.append(node.value)
        }
        return parts.joined(separator: "\u{FFFD}")
    }
}
