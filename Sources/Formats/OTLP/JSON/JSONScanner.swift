internal import RemoteWrite

/// Reads JSON token by token; unlike `JSONReader` it builds no values, so its memory does not grow with a request.
struct JSONScanner: ~Copyable {
    typealias Failure = WriteRequestError

    private let bytes: Bytes
    private(set) var position: Int
    /// The unescaped content of the last string that had escape sequences.
    private var unescaped = ByteBuffer()

    init(_ bytes: Bytes) {
        self.bytes = bytes
        position = bytes.starts(with: [0xef, 0xbb, 0xbf]) ? 3 : 0
    }

    /// - Parameter offset: The byte offset to report in the error; nil for the current position.
    func failure(expected: String, at offset: Int? = nil) -> Failure {
        .malformed("JSON of OTLP needs \(expected) (at byte \(offset ?? position))")
    }

    /// The next byte that is not white space; nil at the end.
    @inline(__always)
    mutating func peek() -> UInt8? {
        while position < bytes.count {
            let byte = bytes[position]
            guard byte == 0x20 || byte == 0x0a || byte == 0x0d || byte == 0x09 else { return byte }
            position += 1
        }
        return nil
    }

    /// Skips a character, if it is the next one.
    @inline(__always)
    mutating func take(_ character: Unicode.Scalar) -> Bool {
        guard peek() == UInt8(ascii: character) else { return false }
        position += 1
        return true
    }

    @inline(__always)
    mutating func require(_ character: Unicode.Scalar) throws(Failure) {
        guard take(character) else { throw failure(expected: "'\(character)'") }
    }

    /// Skips `true`, `false` or `null`, if it comes next.
    @inline(__always)
    mutating func take(word: StaticString) -> Bool {
        let word = Bytes(word)
        guard peek() == word[0], bytes[position...].starts(with: word) else { return false }
        position += word.count
        return true
    }

    /// Reads the text of a number, which may also be written as a quoted string.
    mutating func numberText() throws(Failure) -> Bytes {
        guard peek() != UInt8(ascii: "\"") else { return try string() }
        let start = position
        while position < bytes.count, bytes[position].isInNumber { position += 1 }
        return Bytes(rebasing: bytes[start..<position])
    }

    /// The content of a string; valid until the next one is read.
    mutating func string() throws(Failure) -> Bytes {
        guard take("\"") else { throw failure(expected: "a string") }
        var run = try plainRun()
        guard bytes[position - 1] != UInt8(ascii: "\"") else { return run }
        unescaped.removeAll()
        repeat {
            unescaped.append(run)
            try appendEscapedCharacter()
            run = try plainRun()
        } while bytes[position - 1] != UInt8(ascii: "\"")
        unescaped.append(run)
        return unescaped.bytes
    }

    /// Reads through the next quote or backslash, and returns the bytes before it.
    private mutating func plainRun() throws(Failure) -> Bytes {
        let start = position
        while position < bytes.count, bytes[position] >= 0x20 {
            let byte = bytes[position]
            position += 1
            if byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "\\") {
                return Bytes(rebasing: bytes[start..<position - 1])
            }
        }
        throw failure(expected: "the end of a string")
    }

    private mutating func appendEscapedCharacter() throws(Failure) {
        if position < bytes.count, let index = Bytes(#""\/bfnrt"#).firstIndex(of: bytes[position]) {
            position += 1
            return unescaped.append(Bytes("\"\\/\u{8}\u{c}\n\r\t")[index])
        }
        guard var value = codeUnit(at: position) else {
            throw failure(expected: "an escape sequence")
        }
        position += 5
        if 0xd800..<0xdc00 ~= value, let low = codeUnit(at: position + 1),
            bytes[position] == UInt8(ascii: "\\"), 0xdc00..<0xe000 ~= low
        {
            value = 0x10000 + (value - 0xd800) << 10 + (low - 0xdc00)
            position += 6
        }
        // Replace a lone surrogate with U+FFFD. JavaScript sends lone surrogates if a string was truncated inside a
        // surrogate pair.
        UTF8.encode(Unicode.Scalar(value) ?? "\u{fffd}") { unescaped.append($0) }
    }

    /// Parses the `uXXXX` of an escape sequence as a UTF-16 code unit; nil if it is malformed.
    private func codeUnit(at offset: Int) -> UInt32? {
        guard offset + 5 <= bytes.count, bytes[offset] == UInt8(ascii: "u") else { return nil }
        var value: UInt32 = 0
        for byte in bytes[offset + 1..<offset + 5] {
            guard let digit = byte.hexValue else { return nil }
            value = value << 4 | UInt32(digit)
        }
        return value
    }
}

/// Parsing of JSON numbers.
extension Bytes {
    /// The text parsed as a float, which may be `NaN`, `Infinity` or `-Infinity`; nil if it is not a float.
    var double: Double? {
        if equals("NaN") { return .nan }
        if equals("Infinity") { return .infinity }
        if equals("-Infinity") { return -.infinity }
        return allSatisfy(\.isInNumber) ? Double(string) : nil
    }

    /// The text parsed as an integer, which may be written like `1.0` or `1e3`; nil if it is not an integer.
    var integer: Int128? {
        let isNegative = first == UInt8(ascii: "-")
        let digits = dropFirst(isNegative ? 1 : 0)
        guard (1...20).contains(digits.count), digits.allSatisfy(\.isDigit) else {
            return double.flatMap { Int128(exactly: $0) }
        }
        let magnitude = digits.reduce(0 as Int128) { $0 &* 10 &+ Int128($1 - UInt8(ascii: "0")) }
        return isNegative ? -magnitude : magnitude
    }
}

extension UInt8 {
    fileprivate var isInNumber: Bool {
        isDigit || self == UInt8(ascii: "-") || self == UInt8(ascii: ".")
            || self == UInt8(ascii: "+")
            || self | 0x20 == UInt8(ascii: "e")
    }
}
