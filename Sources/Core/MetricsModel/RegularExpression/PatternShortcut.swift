/// A matcher that replaces RE2 for regular expressions that consist of literals and gaps (`.*` or `.+`).
///
/// Matching reads bytes without copying them, allocates nothing and needs no reference counting.
///
/// `@unchecked Sendable` is safe, because everything is immutable after `init`, including the memory behind the
/// pointers.
final class PatternShortcut: @unchecked Sendable {
    /// The maximum number of alternatives with gaps.
    ///
    /// They are tried one after the other; if there are more, RE2 is faster.
    static let maximumShapeCount = 16

    /// All texts that match, sorted by bytes; nil if they are not known.
    let literals: [String]?
    /// Bytes that every matching text begins with.
    let literalPrefix: [UInt8]
    let matchesEverything: Bool
    /// Whether a text with non-ASCII characters may match because of case folding; only RE2 can decide such a match.
    private let foldsBeyondASCII: Bool
    private let exact: LiteralSet
    private let folded: LiteralSet
    private let shapes: UnsafeBufferPointer<GapMatcher>
    /// Owns the memory that the matchers point to.
    private let memory = PatternMemory()

    /// - Parameter pattern: A valid pattern for RE2.
    /// - Returns: nil if RE2 is needed.
    init?(_ pattern: String) {
        guard let all = PatternParser.shapes(of: pattern) else { return nil }
        let shapes = all.filter { $0.literal == nil }
        guard shapes.count <= Self.maximumShapeCount else { return nil }
        let texts = all.compactMap(\.literal)
        let exactTexts = texts.filter { $0.casing != .folded }.map(\.bytes)
        let foldedTexts = texts.filter { $0.casing == .folded }.map(\.bytes)
        literals = exactTexts.count == all.count ? Self.distinct(exactTexts) : nil
        literalPrefix = Self.commonPrefix(all)
        matchesEverything = all.contains(where: \.matchesEverything)
        foldsBeyondASCII = all.contains(where: \.foldsBeyondASCII)
        exact = LiteralSet(exactTexts, foldsCase: false, in: memory)
        folded = LiteralSet(foldedTexts, foldsCase: true, in: memory)
        self.shapes = memory.copy(shapes.map { [memory] in GapMatcher($0, in: memory) })
    }

    /// - Returns: Whether the text matches; nil if only RE2 can tell.
    @inline(__always)
    func matches(_ text: UnsafeBufferPointer<UInt8>) -> Bool? {
        if exact.contains(text) || folded.contains(text) { return true }
        for shape in shapes where shape.matches(text) { return true }
        return foldsBeyondASCII && !Self.isASCII(text) ? nil : false
    }

    private static func isASCII(_ text: UnsafeBufferPointer<UInt8>) -> Bool {
        var all: UInt8 = 0
        for byte in text { all |= byte }
        return all < 0x80
    }

    private static func distinct(_ texts: [[UInt8]]) -> [String] {
        Set(texts).sorted { $0.lexicographicallyPrecedes($1) }
            .map { String(decoding: $0, as: UTF8.self) }
    }

    private static func commonPrefix(_ shapes: [PatternShape]) -> [UInt8] {
        guard let first = shapes.first?.first, first.casing != .folded else { return [] }
        var common = first.bytes[...]
        for shape in shapes.dropFirst() {
            guard shape.first.casing != .folded else { return [] }
            let shared = zip(common, shape.first.bytes).prefix { $0 == $1 }.count
            common = common.prefix(shared)
        }
        return Array(common)
    }
}
