/// Names with counts, sorted by count, the largest first, then by the bytes of the name.
public struct CountRanking: Sendable, Equatable {
    /// A name with its count.
    public struct Entry: Sendable, Equatable {
        public var name: String
        public var count: Int

        public init(name: String, count: Int) {
            self.name = name
            self.count = count
        }
    }

    public let entries: [Entry]

    public init(_ entries: [Entry]) { self.entries = entries }
}

/// Selects the top entries of a ranking from any number of candidates.
///
/// Its memory use depends only on the number of entries to select.
struct RankingSelection {
    private struct Candidate {
        let name: [UInt8]
        let count: Int

        func precedes(_ other: Candidate) -> Bool {
            count == other.count
                ? name.lexicographicallyPrecedes(other.name) : count > other.count
        }
    }

    private let limit: Int
    private var candidates: [Candidate] = []
    /// The lowest-ranked entry that is kept; entries that rank below it are ignored.
    private var last: Candidate?

    init(limit: Int) { self.limit = limit }

    /// - Parameter name: Called only if the count is high enough to enter the ranking.
    mutating func add(_ count: Int, name: () -> [UInt8]) {
        guard limit > 0, count >= last?.count ?? 0 else { return }
        let candidate = Candidate(name: name(), count: count)
        if let last, !candidate.precedes(last) { return }
        candidates.append(candidate)
        if candidates.count >= limit * 2 + 64 { cut() }
    }

    consuming func finish() -> CountRanking {
        cut()
        return CountRanking(
            candidates.map {
                .init(name: String(decoding: $0.name, as: UTF8.self), count: $0.count)
            }
        )
    }

    private mutating func cut() {
        candidates.sort { $0.precedes($1) }
        guard candidates.count > limit else { return }
        candidates.removeSubrange(limit...)
        last = candidates.last
    }
}
