internal import MetricsModel

/// Reads JSON as RFC 8259 defines it, and rejects ambiguous input that parsers may interpret differently.
package struct JSONReader {
    /// The bytes are not JSON, are nested too deeply, repeat a member name, or hold a number too large for `Double`.
    package struct Failure: Error, Equatable, CustomStringConvertible {
        package let offset: Int

        package var description: String { "is not valid JSON at byte \(offset)" }
    }

    private let bytes: [UInt8]
    private let isLenient: Bool
    private var offset = 0

    /// The maximum nesting depth.
    ///
    /// JWTs from well-known issuers have at most 4 levels, and documents with tenant limits have 10.
    static let maximumDepth = 16

    /// Reads one value, which must span the whole input.
    ///
    /// - Parameter isLenient: Whether to accept a UTF-8 byte order mark, UTF-16 without a byte order mark, trailing
    ///   commas and duplicate member names. The first of the duplicate members is kept.
    package static func read(_ bytes: [UInt8], isLenient: Bool = false) throws(Failure) -> JSON {
        var reader = JSONReader(bytes: isLenient ? utf8(bytes) : bytes, isLenient: isLenient)
        if isLenient, bytes.starts(with: [0xEF, 0xBB, 0xBF]) { reader.offset = 3 }
        let value = try reader.value(depth: 0)
        guard reader.next() == nil else { throw reader.failure }
        return value
    }

    /// Converts UTF-16 input to UTF-8, and returns other input unchanged.
    ///
    /// UTF-16 is detected by a zero byte in the first character (RFC 4627, section 3).
    private static func utf8(_ bytes: [UInt8]) -> [UInt8] {
        guard bytes.count.isMultiple(of: 2), let high = bytes.prefix(2).firstIndex(of: 0) else {
            return bytes
        }
        let units = stride(from: 0, to: bytes.count, by: 2).map {
            UInt16(bytes[$0 + high]) << 8 | UInt16(bytes[$0 + 1 - high])
        }
        return String(validating: units, as: UTF16.self).map { Array($0.utf8) } ?? bytes
    }

    /// Consumes a comma if one comes next, and returns whether another array element or object member follows.
    ///
    /// - Parameter end: The closing bracket or brace, which may follow a trailing comma in lenient mode.
    private mutating func hasItem(before end: Character) -> Bool {
        skip(",") && !(isLenient && next() == end.asciiValue)
    }

    private var failure: Failure { Failure(offset: offset) }

    /// The next byte that is not white space; nil at the end.
    private mutating func next() -> UInt8? {
        while offset < bytes.count, [0x20, 0x09, 0x0A, 0x0D].contains(bytes[offset]) { offset += 1 }
        return offset < bytes.count ? bytes[offset] : nil
    }

    /// Skips white space, then consumes `byte` if it comes next, and returns whether it did.
    private mutating func skip(_ byte: Character) -> Bool {
        guard next() == byte.asciiValue else { return false }
        offset += 1
        return true
    }

    private mutating func require(_ byte: Character) throws(Failure) {
        guard skip(byte) else { throw failure }
    }

    private mutating func value(depth: Int) throws(Failure) -> JSON {
        guard depth <= Self.maximumDepth, let first = next() else { throw failure }
        switch first {
        case UInt8(ascii: "{"): return try object(depth: depth)
        case UInt8(ascii: "["): return try array(depth: depth)
        case UInt8(ascii: "\""): return .string(try string())
        case UInt8(ascii: "t"): return try word("true", .boolean(true))
        case UInt8(ascii: "f"): return try word("false", .boolean(false))
        case UInt8(ascii: "n"): return try word("null", .null)
        default: return try number()
        }
    }

    private mutating func object(depth: Int) throws(Failure) -> JSON {
        var members: [JSON.Member] = []
        var names: Set<ByteString> = []
        try require("{")
        if skip("}") { return .object(members) }
        repeat {
            guard next() == UInt8(ascii: "\"") else { throw failure }
            let name = try string()
            try require(":")
            let member = JSON.Member(name, try value(depth: depth + 1))
            if names.insert(ByteString(name)).inserted {
                members.append(member)
            } else if !isLenient {
                // Duplicate member names are ambiguous: another parser may choose a different member.
                throw failure
            }
        } while hasItem(before: "}")
        try require("}")
        return .object(members)
    }

    private mutating func array(depth: Int) throws(Failure) -> JSON {
        var elements: [JSON] = []
        try require("[")
        if skip("]") { return .array(elements) }
        repeat { elements.append(try value(depth: depth + 1)) } while hasItem(before: "]")
        try require("]")
        return .array(elements)
    }

    private mutating func word(_ word: String, _ value: JSON) throws(Failure) -> JSON {
        guard bytes[offset...].starts(with: word.utf8) else { throw failure }
        offset += word.utf8.count
        return value
    }

    /// Reads a number; a whole number that fits into `Int64` becomes an `integer`, whatever its notation.
    private mutating func number() throws(Failure) -> JSON {
        let start = offset
        _ = take("-")
        // Leading zeros are not allowed.
        if !take("0") { try digits() }
        if take(".") { try digits() }
        if take("e") || take("E") {
            _ = take("+") || take("-")
            try digits()
        }
        let text = String(decoding: bytes[start..<offset], as: UTF8.self)
        if let integer = Int64(text) { return .integer(integer) }
        guard let number = Double(text), number.isFinite else { throw failure }
        return Int64(exactly: number).map(JSON.integer) ?? .number(number)
    }

    private mutating func digits() throws(Failure) {
        let start = offset
        while offset < bytes.count, 0x30...0x39 ~= bytes[offset] { offset += 1 }
        guard offset > start else { throw failure }
    }

    /// Consumes this byte if it comes next, without skipping white space.
    private mutating func take(_ byte: Character) -> Bool {
        guard offset < bytes.count, bytes[offset] == byte.asciiValue else { return false }
        offset += 1
        return true
    }

    private mutating func string() throws(Failure) -> String {
        try require("\"")
        var text: [UInt8] = []
        while offset < bytes.count {
            let byte = bytes[offset]
            offset += 1
            switch byte {
            case UInt8(ascii: "\""):
                guard let string = String(validating: text, as: UTF8.self) else { throw failure }
                return string
            case UInt8(ascii: "\\"): text += String(try escaped()).utf8
            case 0..<0x20: throw failure
            default: text.append(byte)
            }
        }
        throw failure
    }

    /// Reads the rest of an escape sequence after its backslash, and returns the decoded character.
    private mutating func escaped() throws(Failure) -> Character {
        for (letter, character) in [
            ("\"", "\""), ("\\", "\\"), ("/", "/"), ("b", "\u{8}"), ("f", "\u{C}"), ("n", "\n"),
            ("r", "\r"), ("t", "\t"),
        ] as [(Character, Character)] where take(letter) {
            return character
        }
        let unit = try codeUnit()
        guard UTF16.isLeadSurrogate(unit) else {
            guard let scalar = Unicode.Scalar(unit) else { throw failure }
            return Character(scalar)
        }
        guard take("\\") else { throw failure }
        let pair = [unit, try codeUnit()]
        guard let scalar = String(validating: pair, as: UTF16.self)?.unicodeScalars.first else {
            throw failure
        }
        return Character(scalar)
    }

    /// Reads the `uXXXX` part of an escape sequence as a UTF-16 code unit.
    private mutating func codeUnit() throws(Failure) -> UInt16 {
        guard take("u"), offset + 4 <= bytes.count else { throw failure }
        let digits = bytes[offset..<offset + 4]
        guard digits.allSatisfy({ Character(Unicode.Scalar($0)).isHexDigit }),
            let unit = UInt16(String(decoding: digits, as: UTF8.self), radix: 16)
        else { throw failure }
        offset += 4
        return unit
    }
}
