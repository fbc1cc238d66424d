internal import ChunkCoding
public import MetricsModel

/// Finds series first and reads their chunks in a second step, so that callers can choose the order of reading.
extension Head {
    /// The next series that match and may have samples in the range, without their chunks, in no particular
    /// order.
    ///
    /// - Parameter limit: How many candidates to look at.
    public func find(_ search: inout SeriesSearch, limit: Int) -> [FoundSeries] {
        let start = search.range.start
        var found: [FoundSeries] = []
        guard !search.range.isEmpty else {
            search.finish()
            return []
        }
        visit(&search, limit: limit) { _, number in
            let record = records[number]
            guard record.pointee.newest >= start else { return }
            found.append(FoundSeries(fingerprint: record.pointee.fingerprint, number: number))
        }
        return found
    }

    /// Reads the labels and chunks of series that ``find(_:limit:)`` returned, in the given order.
    ///
    /// The chunks are the same as those that ``select(_:limit:)`` returns. A series is omitted if it has been removed
    /// from the head or has no samples in the range.
    public func select(
        _ found: ArraySlice<FoundSeries>,
        in range: TimeRange
    ) -> [(fingerprint: Fingerprint, series: HeadSeries)] {
        var selected: [(fingerprint: Fingerprint, series: HeadSeries)] = []
        selected.reserveCapacity(found.count)
        // The series are scattered in memory; without prefetching, each would miss the cache.
        let distance = 8
        for index in found.indices {
            if index + 2 * distance < found.endIndex,
                found[index + 2 * distance].number < records.count
            {
                records.prefetch(found[index + 2 * distance].number)
            }
            if index + distance < found.endIndex {
                prefetchContents(of: found[index + distance])
            }
            guard let number = number(of: found[index]) else { continue }
            let chunks = chunks(of: number, in: range)
            guard !chunks.isEmpty else { continue }
            let labels = labelIndex.labels(of: records[number].pointee.serial)
            selected.append(
                (found[index].fingerprint, HeadSeries(labels: labels, chunks: chunks))
            )
        }
        return selected
    }

    /// The series' current number; nil if the series is not in the head.
    ///
    /// The number stored in `series` may be out of date, because the number of a removed series is reused.
    private func number(of series: FoundSeries) -> UInt32? {
        isLive(series) ? series.number : find(series.fingerprint)
    }

    private func isLive(_ series: FoundSeries) -> Bool {
        series.number < records.count && records[series.number].pointee.flags.contains(.live)
            && isSeries(series.number, series.fingerprint)
    }

    /// Prefetches the series' labels and its newest closed chunk.
    private func prefetchContents(of series: FoundSeries) {
        guard isLive(series) else { return }
        let record = records[series.number]
        labelIndex.prefetchPlace(of: record.pointee.serial)
        if record.pointee.chunks != CellArena.none { chunks.arena.prefetch(record.pointee.chunks) }
        if record.pointee.spilled != CellArena.none {
            chunks.arena.prefetch(record.pointee.spilled)
        }
    }
}

/// A series that a search found, to be read later.
public struct FoundSeries: Sendable {
    public let fingerprint: Fingerprint
    /// The series' number when it was found.
    let number: UInt32
}
