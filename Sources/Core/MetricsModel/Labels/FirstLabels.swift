/// Keeps the `limit` label sets that sort first, out of label sets that are added in any order.
package struct FirstLabels: Sendable {
    private let limit: Int
    private var candidates: [Labels] = []
    /// The cutoff for new label sets: only sets that sort before it are added.
    ///
    /// The candidates are trimmed to at most `limit` sets from time to time, and the cutoff is the largest set that the
    /// last trim kept. It is nil until a trim has kept `limit` sets.
    private var last: Labels?

    /// - Parameter limit: At least 1.
    package init(limit: Int) { self.limit = limit }

    /// The approximate size in bytes of the label sets that are currently stored.
    package private(set) var size = 0

    /// Adds a label set; adding the same set again is harmless.
    package mutating func add(_ labels: Labels) {
        guard last.map({ labels < $0 }) ?? true else { return }
        candidates.append(labels)
        size += labels.key.count + 64
        if candidates.count / 2 > limit { cut() }
    }

    package consuming func finish() -> [Labels] {
        cut()
        return candidates
    }

    private mutating func cut() {
        var kept: [Labels] = []
        for labels in candidates.sorted() where kept.count < limit && labels != kept.last {
            kept.append(labels)
        }
        candidates = kept
        size = kept.reduce(0) { $0 + $1.key.count + 64 }
        if kept.count == limit { last = kept.last }
    }
}
