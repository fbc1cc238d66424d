internal import Synchronization

/// Aborts the fetch of a query as soon as the query is known to be large.
final class SizeProbe: Sendable {
    /// The fixed cost of a series, counted in samples.
    private static let seriesWeight = 100

    private let limit: Int
    private let size = Atomic(0)

    /// - Parameter limit: The size above which a query is large, in samples.
    init(limit: Int) { self.limit = limit }

    /// Returns the size of a fetch with this many series and samples, counted in samples like the limit.
    static func size(series: Int, samples: Int) -> Int { series * seriesWeight + samples }

    /// Runs a fetch that reports its size to this probe; returns nil if the probe has aborted the fetch.
    func whileSmall<Value>(_ fetch: () async throws -> Value) async throws -> Value? {
        do { return try await fetch() } catch ReadAbort.tooLarge { return nil }
    }

    func add(series: Int, samples: Int) throws(ReadAbort) {
        let total = size.add(Self.size(series: series, samples: samples), ordering: .relaxed)
            .newValue
        if total > limit { throw .tooLarge }
    }

    /// Aborts the fetch early if its size so far, multiplied by `factor`, exceeds the limit.
    ///
    /// An aborted fetch is repeated later from the start, so an early abort wastes less work.
    func expect(growthBy factor: Double) throws(ReadAbort) {
        let size = size.load(ordering: .relaxed)
        // Extrapolate only once the size exceeds an eighth of the limit, because the first series are not
        // representative.
        if size > limit / 8, Double(size) * factor > Double(limit) { throw .tooLarge }
    }

    func add(_ found: [StoredSelection]) throws(ReadAbort) {
        for selection in found {
            try add(series: selection.series.count, samples: selection.sampleCount)
        }
    }
}
