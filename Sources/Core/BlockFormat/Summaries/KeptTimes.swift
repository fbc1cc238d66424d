package import MetricsModel

/// The times around which a query needs a block's raw samples; see `docs/design/summaries.md`.
package final class KeptTimes: Sendable {
    package let needs: SummaryUse.Needs
    /// Whether floats may be omitted.
    ///
    /// It is false if any selected series has only floats in this block, but has histograms in another block or in an
    /// ingester. A series' list of omitted samples can describe either floats or histograms, but not both.
    package let omitsFloats: Bool
    /// The time ranges whose samples are kept, ascending by start.
    ///
    /// The two samples before each range and the one sample after it are kept too.
    private let ranges: [TimeRange]

    /// - Parameters:
    ///   - edges: Two timestamps for each window of the query's range selector: the last one before the window, and the
    ///     last one in the window.
    ///   - whole: A time range in which no sample may be omitted, because other samples will be merged into it or some
    ///     of its samples will be hidden.
    package init(edges: [Int64], whole: TimeRange, needs: SummaryUse.Needs, omitsFloats: Bool) {
        self.omitsFloats = omitsFloats
        let points = edges.map { TimeRange(start: $0 + 1, end: $0 + 1) }
        ranges = whole.isEmpty ? points : (points + [whole]).sorted { $0.start < $1.start }
        self.needs = needs
    }

    /// Whether histograms outside the kept times may be omitted, because the query function needs at most their count.
    package func omitsHistograms(for fact: SummaryFact?) -> Bool {
        fact == nil || fact == .counter || fact == .nothing && !needs.contains(.sums)
    }

    func indexes(in times: UnsafeBufferPointer<Int64>) -> [Range<Int>] {
        Array(unsafeUninitializedCapacity: capacity) { found, count in
            count = find(in: ColumnTimes(times), into: found)
        }
    }

    /// The maximum number of ranges that ``find(in:into:)`` writes.
    var capacity: Int { ranges.count + 2 }

    /// Determines which samples of a column to keep, and writes their index ranges into `found`.
    ///
    /// The first sample and the last three samples are always kept. Keeping three ensures that the last two real values
    /// are available even if the column ends with a staleness marker.
    ///
    /// - Returns: The number of ranges; at least two samples lie between neighbouring ranges.
    func find(
        in times: ColumnTimes,
        into found: UnsafeMutableBufferPointer<Range<Int>>
    ) -> Int {
        if needs.contains(.pauses), times.hasGap(longerThan: SummaryUse.longestPause) {
            found.initializeElement(at: 0, to: 0..<times.count)
            return 1
        }
        var count = 1
        found.initializeElement(at: 0, to: 0..<1)
        func keep(from lower: Int, to upper: Int) {
            let last = found[count - 1]
            guard lower - last.upperBound >= 2 else {
                found[count - 1] = last.lowerBound..<max(last.upperBound, upper)
                return
            }
            found.initializeElement(at: count, to: lower..<upper)
            count += 1
        }
        var lower = 0
        for range in ranges where range.end > times[0] {
            guard range.start <= times[times.count - 1] else { break }
            lower = times.index(notBefore: range.start, from: lower)
            let upper = range.isEmpty ? lower : times.index(notBefore: range.end, from: lower)
            keep(from: lower - 2, to: min(upper + 1, times.count))
        }
        keep(from: times.count - 3, to: times.count)
        return count
    }
}
