internal import PromQL

/// Splits a template into tokens.
struct TemplateLexer {
    /// The maximum number of tokens of a template.
    ///
    /// The number is limited because even a token of one character takes tens of bytes of memory.
    static let maximumTokenCount = 200_000
    /// The longest name or number in bytes.
    static let maximumWordSize = 4096

    let bytes: [UInt8]
    var position = 0
    var line = 1
    private var openParentheses = 0
    var tokens: [(token: TemplateToken, line: Int)] = []

    /// - Returns: The tokens with their lines. The last one is ``TemplateToken/end`` or an error.
    static func tokens(of text: String) -> [(token: TemplateToken, line: Int)] {
        var lexer = TemplateLexer(text)
        do throws(TemplateError) {
            try lexer.readAll()
            lexer.append(.end)
        } catch {
            lexer.tokens.append((.invalid(error.reason), error.line))
        }
        return lexer.tokens
    }

    private init(_ text: String) {
        bytes = Array(text.utf8)
    }

    private mutating func readAll() throws(TemplateError) {
        var trimsStart = false
        while position < bytes.count {
            readText(trimsStart: trimsStart)
            guard position < bytes.count else { return }
            trimsStart = try readAction()
        }
    }

    mutating func append(_ token: TemplateToken) { tokens.append((token, line)) }

    func fault(_ reason: String) -> TemplateError {
        TemplateError(line: line, reason: Template.shortened(reason))
    }

    // MARK: Text

    /// Reads the text up to the next action.
    private mutating func readText(trimsStart: Bool) {
        var start = position
        while position < bytes.count, !starts(with: "{{") { position += 1 }
        var end = position
        let lines = bytes[start..<end].count { $0 == UInt8(ascii: "\n") }
        if trimsStart { while start < end, Self.isSpace(bytes[start]) { start += 1 } }
        if hasTrimMarkerAfterOpening {
            while end > start, Self.isSpace(bytes[end - 1]) { end -= 1 }
        }
        if start < end { append(.text(String(decoding: bytes[start..<end], as: UTF8.self))) }
        line += lines
    }

    /// Whether the action at this position begins with `{{- `.
    private var hasTrimMarkerAfterOpening: Bool {
        position + 3 < bytes.count && bytes[position + 2] == UInt8(ascii: "-")
            && Self.isSpace(bytes[position + 3])
    }

    // MARK: Actions

    /// Reads an action or a comment.
    ///
    /// - Returns: Whether the white space after it is dropped.
    private mutating func readAction() throws(TemplateError) -> Bool {
        let trimsBefore = hasTrimMarkerAfterOpening
        position += 2
        if trimsBefore { position += 2 }
        if starts(with: "/*") { return try readComment() }
        append(.open)
        // An opening trim marker (`- `) was skipped above together with its space. That space does not separate words,
        // so it gets no token.
        while true {
            guard tokens.count < Self.maximumTokenCount else {
                throw fault("the template has more than \(Self.maximumTokenCount) words and signs")
            }
            if let trims = takeClosing() {
                guard openParentheses == 0 else { throw fault("unclosed left paren") }
                append(.close)
                return trims
            }
            guard position < bytes.count else { throw fault("unclosed action") }
            try readToken()
        }
    }

    private mutating func readComment() throws(TemplateError) -> Bool {
        while position < bytes.count, !starts(with: "*/") { advance() }
        guard position < bytes.count else { throw fault("unclosed comment") }
        position += 2
        guard let trims = takeClosing() else {
            throw fault("comment ends before closing delimiter")
        }
        return trims
    }

    /// Consumes `}}` or ` -}}`.
    ///
    /// - Returns: Whether the delimiter has a trim marker; nil if there is no closing delimiter here.
    private mutating func takeClosing() -> Bool? {
        if starts(with: "}}") {
            position += 2
            return false
        }
        guard position < bytes.count, Self.isSpace(bytes[position]),
            isBeforeTrimMarker
        else { return nil }
        if bytes[position] == UInt8(ascii: "\n") { line += 1 }
        position += 4
        return true
    }

    private mutating func readToken() throws(TemplateError) {
        let byte = bytes[position]
        switch byte {
        case _ where Self.isSpace(byte):
            while position < bytes.count, Self.isSpace(bytes[position]), !isBeforeTrimMarker {
                advance()
            }
            append(.space)
        case UInt8(ascii: "\""): try readString()
        case UInt8(ascii: "`"): try readRawString()
        case UInt8(ascii: "'"): try readCharacter()
        case UInt8(ascii: "$"): try readName(skipping: 1) { .variable("$" + $0) }
        case UInt8(ascii: "."): try readFieldOrNumber()
        case UInt8(ascii: "+"), UInt8(ascii: "-"), UInt8(ascii: "0")...UInt8(ascii: "9"):
            try readNumber()
        case UInt8(ascii: ":"):
            position += 1
            guard starts(with: "=") else { throw fault("expected :=") }
            position += 1
            append(.declare)
        case _ where Self.isNameByte(byte): try readName(skipping: 0) { .word($0) }
        default: try readSign(byte)
        }
    }

    private mutating func readSign(_ byte: UInt8) throws(TemplateError) {
        position += 1
        switch byte {
        case UInt8(ascii: "="): append(.assign)
        case UInt8(ascii: "|"): append(.pipe)
        case UInt8(ascii: ","): append(.comma)
        case UInt8(ascii: "("):
            openParentheses += 1
            append(.leftParenthesis)
        case UInt8(ascii: ")"):
            openParentheses -= 1
            guard openParentheses >= 0 else { throw fault("unexpected right paren") }
            append(.rightParenthesis)
        default: append(.other(String(Unicode.Scalar(byte))))
        }
    }

    /// Whether the current byte is followed by `-}}`, so that white space here belongs to the closing delimiter.
    private var isBeforeTrimMarker: Bool {
        position + 4 <= bytes.count
            && bytes[(position + 1)..<(position + 4)].elementsEqual("-}}".utf8)
    }

    private mutating func readName(
        skipping prefix: Int,
        _ token: (String) -> TemplateToken
    ) throws(TemplateError) {
        let start = position + prefix
        position = start
        while position < bytes.count, Self.isNameByte(bytes[position]) { position += 1 }
        append(token(try word(from: start)))
        guard position < bytes.count, !endsName(bytes[position]) else { return }
        let scalar = Unicode.Scalar(bytes[position])
        let code = String(scalar.value, radix: 16, uppercase: true)
        throw fault("bad character U+00\(code) '\(scalar)'")
    }

    private func endsName(_ byte: UInt8) -> Bool {
        Self.isSpace(byte) || ".,|:()".utf8.contains(byte) || starts(with: "}}")
    }

    private mutating func readFieldOrNumber() throws(TemplateError) {
        guard position + 1 < bytes.count, Self.isNameByte(bytes[position + 1]) else {
            position += 1
            return append(.dot)
        }
        if Self.isDigit(bytes[position + 1]) { return try readNumber() }
        try readName(skipping: 1) { .field($0) }
    }

    private mutating func readNumber() throws(TemplateError) {
        let start = position
        position += 1
        while position < bytes.count {
            let byte = bytes[position]
            let isSignOfExponent =
                (byte == UInt8(ascii: "+") || byte == UInt8(ascii: "-"))
                && "eEpP".utf8.contains(bytes[position - 1])
            guard Self.isNameByte(byte) || byte == UInt8(ascii: ".") || isSignOfExponent else {
                break
            }
            position += 1
        }
        let text = try word(from: start)
        if position < bytes.count, "+-".utf8.contains(bytes[position]) {
            throw fault("bad number syntax: \"\(text)\(Unicode.Scalar(bytes[position]))\"")
        }
        append(.number(text))
    }

    // MARK: Bytes

    /// The name or number from `start` up to the current position.
    private func word(from start: Int) throws(TemplateError) -> String {
        guard position - start <= Self.maximumWordSize else {
            throw fault("a name or number is longer than \(Self.maximumWordSize) bytes")
        }
        return String(decoding: bytes[start..<position], as: UTF8.self)
    }

    mutating func advance() {
        if bytes[position] == UInt8(ascii: "\n") { line += 1 }
        position += 1
    }

    private func starts(with text: StaticString) -> Bool {
        let count = text.utf8CodeUnitCount
        guard position + count <= bytes.count else { return false }
        return text.withUTF8Buffer { bytes[position..<(position + count)].elementsEqual($0) }
    }

    private static func isSpace(_ byte: UInt8) -> Bool {
        byte == UInt8(ascii: " ") || byte == UInt8(ascii: "\t") || byte == UInt8(ascii: "\n")
            || byte == UInt8(ascii: "\r")
    }

    private static func isDigit(_ byte: UInt8) -> Bool {
        (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte)
    }

    /// Whether a byte can be part of a name: a letter, a digit, `_`, or any non-ASCII byte.
    private static func isNameByte(_ byte: UInt8) -> Bool {
        isDigit(byte) || byte == UInt8(ascii: "_") || byte >= 0x80
            || (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte | 0x20)
    }
}
