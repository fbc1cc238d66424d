internal import MetricsModel

/// Reads JSON as RFC 8259 defines it, and refuses what two readers may understand differently.
struct JSONReader {
    /// The bytes are not JSON, or nested too deeply.
    struct Failure: Error, Equatable, CustomStringConvertible {
        let offset: Int

        var description: String { "is not valid JSON at byte \(offset)" }
    }

    private let bytes: [UInt8]
    private var offset = 0

    /// Tokens of well-known issuers have 4 levels at most.
    static let maximumDepth = 16

    private init(_ bytes: [UInt8]) { self.bytes = bytes }

    /// Reads one value, which must be everything.
    static func read(_ bytes: [UInt8]) throws(Failure) -> JSON {
        var reader = JSONReader(bytes)
        let value = try reader.value(depth: 0)
        guard reader.next() == nil else { throw reader.failure }
        return value
    }

    private var failure: Failure { Failure(offset: offset) }

    /// The next byte that is not white space; nil at the end.
    private mutating func next() -> UInt8? {
        while offset < bytes.count, [0x20, 0x09, 0x0A, 0x0D].contains(bytes[offset]) { offset += 1 }
        return offset < bytes.count ? bytes[offset] : nil
    }

    /// Skips this byte, if it is the next one.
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
        default: return .number(try number())
        }
    }

    private mutating func object(depth: Int) throws(Failure) -> JSON {
        var members: [ByteString: JSON] = [:]
        try require("{")
        if skip("}") { return .object(members) }
        repeat {
            guard next() == UInt8(ascii: "\"") else { throw failure }
            let name = ByteString(try string())
            try require(":")
            // Of two members with one name, another reader may take the other one.
            guard members.updateValue(try value(depth: depth + 1), forKey: name) == nil else {
                throw failure
            }
        } while skip(",")
        try require("}")
        return .object(members)
    }

    private mutating func array(depth: Int) throws(Failure) -> JSON {
        var elements: [JSON] = []
        try require("[")
        if skip("]") { return .array(elements) }
        repeat { elements.append(try value(depth: depth + 1)) } while skip(",")
        try require("]")
        return .array(elements)
    }

    private mutating func word(_ word: String, _ value: JSON) throws(Failure) -> JSON {
        guard bytes[offset...].starts(with: word.utf8) else { throw failure }
        offset += word.utf8.count
        return value
    }

    private mutating func number() throws(Failure) -> Double {
        let start = offset
        _ = take("-")
        // No number but 0 begins with 0.
        if !take("0") { try digits() }
        if take(".") { try digits() }
        if take("e") || take("E") {
            _ = take("+") || take("-")
            try digits()
        }
        guard let number = Double(String(decoding: bytes[start..<offset], as: UTF8.self)),
            number.isFinite
        else { throw failure }
        return number
    }

    private mutating func digits() throws(Failure) {
        let start = offset
        while offset < bytes.count, 0x30...0x39 ~= bytes[offset] { offset += 1 }
        guard offset > start else { throw failure }
    }

    /// Skips this byte, if it comes at once.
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

    /// The character of an escape sequence, after its backslash.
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

    /// `u` and four hexadecimal digits.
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
