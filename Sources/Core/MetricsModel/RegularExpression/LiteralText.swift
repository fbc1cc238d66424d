/// A literal part of a pattern.
struct LiteralText: Hashable, Sendable {
    /// The bytes of the text, in lower case if case is ignored.
    private(set) var bytes: [UInt8]
    private(set) var casing: Casing

    /// Whether case matters.
    enum Casing {
        /// The text has only ASCII characters other than letters, so case does not matter.
        case none
        case counts
        /// ASCII letters match regardless of case; there are no other letters.
        case folded
    }

    static let empty = LiteralText(bytes: [], casing: .none)

    private init(bytes: [UInt8], casing: Casing) {
        self.bytes = bytes
        self.casing = casing
    }

    /// - Precondition: The bytes are ASCII if `foldsCase`.
    init(_ bytes: [UInt8], foldsCase: Bool) {
        let folded = bytes.map(Self.lowercased)
        let hasLetters = bytes.contains { $0 >= 0x80 || Self.isLetter($0) }
        self.bytes = foldsCase ? folded : bytes
        casing = hasLetters ? (foldsCase ? .folded : .counts) : .none
    }

    var size: Int { bytes.count }

    /// Whether this text can match a non-ASCII letter because case is ignored.
    ///
    /// This is true if the text ignores case and contains `k` or `s`, because Unicode folds KELVIN SIGN to `k` and LONG
    /// S to `s`.
    var foldsBeyondASCII: Bool {
        casing == .folded
            && bytes.contains { $0 == UInt8(ascii: "k") || $0 == UInt8(ascii: "s") }
    }

    /// This text followed by `other`; nil if both have letters, and one is case-sensitive while the other is not.
    func joined(with other: LiteralText) -> LiteralText? {
        guard casing == other.casing || casing == .none || other.casing == .none else { return nil }
        return LiteralText(
            bytes: bytes + other.bytes,
            casing: casing == .none ? other.casing : casing
        )
    }

    static func lowercased(_ byte: UInt8) -> UInt8 {
        byte &- UInt8(ascii: "A") < 26 ? byte | 0x20 : byte
    }

    private static func isLetter(_ byte: UInt8) -> Bool {
        (byte | 0x20) &- UInt8(ascii: "a") < 26
    }
}
