/// One alternative of a pattern: a sequence of literals separated by gaps (`.*` or `.+`), which match any bytes.
struct PatternShape: Sendable {
    /// The literals around the gaps; there is one more literal than there are gaps.
    ///
    /// Only the first and the last one may be empty.
    private(set) var literals: [LiteralText]
    /// The minimum length of each gap in bytes: 0 for `.*`, 1 for `.+`.
    private(set) var gaps: [Int]

    /// Matches only the empty text.
    static let empty = PatternShape(literals: [.empty], gaps: [])

    /// Matches any text with a minimum length in bytes.
    static func gap(atLeast minimum: Int) -> PatternShape {
        PatternShape(literals: [.empty, .empty], gaps: [minimum])
    }

    static func literal(_ text: LiteralText) -> PatternShape {
        PatternShape(literals: [text], gaps: [])
    }

    private init(literals: [LiteralText], gaps: [Int]) {
        self.literals = literals
        self.gaps = gaps
    }

    var first: LiteralText { literals[0] }

    /// The literal, if there are no gaps.
    var literal: LiteralText? { gaps.isEmpty ? first : nil }

    var matchesEverything: Bool { gaps == [0] && literals.allSatisfy { $0.size == 0 } }

    var foldsBeyondASCII: Bool { literals.contains { $0.foldsBeyondASCII } }

    /// Approximate cost of a copy, in bytes.
    var size: Int { literals.reduce(gaps.count + 1) { $0 + $1.size } }

    /// Concatenates this shape and `other`.
    ///
    /// - Returns: nil if a shape cannot express the result, which happens in two cases. In the first, a case-sensitive
    ///   literal would be joined to a case-insensitive one. In the second, `.+` would directly follow `.+`. Together
    ///   they require two characters, but a gap's minimum length is in bytes, so a single two-byte character would
    ///   wrongly match.
    func followed(by other: PatternShape) -> PatternShape? {
        guard let last = literals.last, let joint = last.joined(with: other.first) else {
            return nil
        }
        var result = self
        result.literals.removeLast()
        if joint.size == 0, let before = gaps.last, let after = other.gaps.first {
            guard before + after < 2 else { return nil }
            result.gaps[gaps.count - 1] = before + after
            result.gaps += other.gaps.dropFirst()
        } else {
            result.literals.append(joint)
            result.gaps += other.gaps
        }
        result.literals += other.literals.dropFirst()
        return result
    }
}
