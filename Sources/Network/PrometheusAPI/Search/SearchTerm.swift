/// A search term, which is matched against names and values in the same way as in Prometheus 3.14.
struct SearchTerm: Sendable {
    enum Method: String, CaseIterable, Sendable {
        /// The text must contain the characters of the term in order, possibly with gaps.
        case subsequence
        /// The text must contain the term, or be similar to it.
        case jaroWinkler = "jarowinkler"
    }

    private let characters: [Unicode.Scalar]
    private let method: Method
    /// The minimum score of a fuzzy match, from 0 to 1.
    private let threshold: Double

    init(_ term: String, by method: Method, threshold: Double) {
        characters = Array(term.unicodeScalars)
        self.method = method
        self.threshold = threshold
    }

    /// How well a text matches, up to 1; nil if it does not match.
    func score(of text: String) -> Double? {
        let text = Array(text.unicodeScalars)
        if text.starts(with: characters) { return 1 }
        switch method {
        case .subsequence:
            let score = Subsequence.score(of: characters, in: text)
            return score > 0 && score >= threshold ? score : nil
        case .jaroWinkler:
            if let start = Self.position(of: characters, in: text) {
                // The score falls from 1 for a match at the start of the text to 0.1 for a match at its end.
                return 1 - 0.9 * Double(start) / Double(text.count - characters.count)
            }
            guard threshold > 0 else { return nil }
            let score = JaroWinkler.similarity(characters, text)
            return score >= threshold ? score : nil
        }
    }

    private static func position(
        of term: [Unicode.Scalar],
        in text: [Unicode.Scalar]
    ) -> Int? {
        guard term.count <= text.count else { return nil }
        return (0...text.count - term.count).first { text[$0...].starts(with: term) }
    }
}

/// Scores a subsequence match: the closer together the term's characters are in the text, the higher the score.
private enum Subsequence {
    /// A factor that reserves the score 1 for an exact match.
    private static let scale = 0.999

    /// - Returns: 0 if the text does not have the characters in this order.
    static func score(of term: [Unicode.Scalar], in text: [Unicode.Scalar]) -> Double {
        guard term.count <= text.count, let first = term.first else { return 0 }
        let starts = (0...text.count - term.count).lazy.filter { text[$0] == first }
        var best = -1.0
        for start in starts {
            // If the term does not match from this start, it cannot match from a later one.
            guard let rating = rating(of: term, in: text, from: start) else { break }
            best = max(best, rating)
        }
        return best < 0 ? 0 : best / Double(term.count * term.count) * scale
    }

    /// Rates the match that begins at `start`; nil if there is none.
    ///
    /// Each run of consecutive matching characters adds the square of its length. Each gap subtracts its length divided
    /// by the length of the text.
    private static func rating(
        of term: [Unicode.Scalar],
        in text: [Unicode.Scalar],
        from start: Int
    ) -> Double? {
        let share = 1 / Double(text.count)
        var rating = 0.0
        var (matched, next, runEnd) = (0, start, 0)
        while matched < term.count {
            guard let runStart = text[next...].firstIndex(of: term[matched]) else { return nil }
            next = runStart
            while matched < term.count, next < text.count, text[next] == term[matched] {
                matched += 1
                next += 1
            }
            if runStart > runEnd { rating -= Double(runStart - runEnd) * share }
            rating += Double((next - runStart) * (next - runStart))
            runEnd = next
        }
        // Subtract for the text after the last run too, but only half as much as for a gap of the same length.
        if runEnd < text.count { rating -= Double(text.count - runEnd) * share * 0.5 }
        return rating
    }
}

/// The Jaro-Winkler similarity of two strings (Winkler, 1990), which lets a search tolerate typos.
private enum JaroWinkler {
    /// The weight of each character in a common prefix.
    private static let prefixWeight = 0.1
    private static let maximumPrefix = 4

    static func similarity(_ left: [Unicode.Scalar], _ right: [Unicode.Scalar]) -> Double {
        let (short, long) = left.count <= right.count ? (left, right) : (right, left)
        guard !short.isEmpty else { return 0 }
        // Two equal characters match only if their positions differ by at most this much.
        let reach = max(long.count / 2 - 1, 0)
        var isTaken = [Bool](repeating: false, count: long.count)
        var matches: [Unicode.Scalar] = []
        for (index, character) in short.enumerated() {
            let window = max(index - reach, 0)..<min(index + reach + 1, long.count)
            guard let found = window.first(where: { !isTaken[$0] && long[$0] == character }) else {
                continue
            }
            isTaken[found] = true
            matches.append(character)
        }
        guard !matches.isEmpty else { return 0 }
        let others = long.indices.filter { isTaken[$0] }.map { long[$0] }
        let moved = Double(zip(matches, others).count { $0 != $1 })
        let count = Double(matches.count)
        let jaro =
            (count * (1 / Double(short.count)) + count * (1 / Double(long.count))
                + (count - moved * 0.5) / count) / 3
        let prefix = zip(short, long).prefix(maximumPrefix).prefix { $0 == $1 }.count
        return jaro + Double(prefix) * prefixWeight * (1 - jaro)
    }
}
