package import MetricsModel

/// Finds the matching series that are present at the end of a time range, so that a query can count them.
///
/// One `BlockCount` covers some of a block's label pages. It does no IO itself: supply the ``neededPages`` until that
/// property is nil. It builds labels once for each aggregation group, not for each series. It reads the samples of a
/// series only if the series' summary (see `docs/design/summaries.md`) is missing or does not show whether the series
/// is present.
package struct BlockCount: Sendable {
    private enum Phase {
        case labels([NeededPage])
        /// Waiting for the digest pages, which contain the fingerprints, and for the timestamp pages of summaries.
        case digests([NeededPage])
        case samples(floats: BlockSamples, others: BlockSamples)
        case done
    }

    private let selection: BlockSelection
    private let range: TimeRange
    private let projection: LabelProjection
    private var phase: Phase
    /// The matching rows of each table, as indexes within that table.
    private var tables: [(table: LabelTable, rows: [Int])] = []
    /// The positions of the float samples of each series that has no histograms and no usable summary.
    ///
    /// These samples must be read to find the age of the series' newest sample in the range.
    private var floats: [FloatPosition] = []
    private var floatRows: [CountedRow] = []
    private var others: [(series: BlockSeries, group: UInt32)] = []
    private var groupNumbers = GroupNumbers()
    /// The series with a sample in the range.
    package private(set) var rows: [CountedRow] = []

    /// The labels of each aggregation group, indexed by ``CountedRow/group``.
    package var groups: [Labels] { groupNumbers.labels }

    /// The maximum row count of one ``BlockCount``, and the approximate maximum size of its samples in bytes.
    ///
    /// Larger selections are divided into parts. A part that consists of a single label page may exceed both limits.
    private static let (partRowCount, partSize) = (1 << 16, 16 << 20)
    /// The approximate maximum size in bytes of the label pages of a part; only long labels reach it.
    private static let partLabelSize = 4 << 20

    /// Divides the work for a selection into parts of bounded memory.
    ///
    /// - Parameters:
    ///   - pages: The selection's ``BlockSelection/neededPages(_:)``.
    ///   - range: The time range in which to look for samples; it must be shorter than 2³¹ milliseconds.
    package static func parts(
        of selection: BlockSelection,
        _ pages: [NeededPage],
        in range: TimeRange,
        by projection: LabelProjection
    ) -> [BlockCount] {
        let directory = selection.directory
        let rowSize = directory.bodySize / max(1, directory.seriesCount)
        let limit =
            directory.summaryTimePages.isEmpty
            ? min(partRowCount, partSize / max(1, rowSize)) : partRowCount
        var parts: [[NeededPage]] = []
        var (rowCount, size) = (0, 0)
        for page in pages {
            if parts.isEmpty || rowCount + page.page.items.count > limit || size > partLabelSize {
                parts.append([])
                (rowCount, size) = (0, 0)
            }
            parts[parts.count - 1].append(page)
            rowCount += page.page.items.count
            size += page.size
        }
        return parts.map {
            BlockCount(
                selection: selection,
                range: range,
                projection: projection,
                phase: .labels($0)
            )
        }
    }

    /// The pages to supply next; nil when the count is complete.
    package var neededPages: [NeededPage]? {
        switch phase {
        case .labels(let pages), .digests(let pages): pages
        case .samples(let floats, let others): floats.neededPages + others.neededPages
        case .done: nil
        }
    }

    /// Continues the count with the opened pages of ``neededPages``, which must be in the same order.
    package mutating func supply(_ open: [OpenPage]) throws(BlockFormatError) {
        switch phase {
        case .labels: select(open)
        case .digests: try summarize(open)
        case .samples(var floats, var others):
            let count = floats.neededPages.count
            floats.supply(Array(open[..<count]))
            others.supply(Array(open[count...]))
            try addFloats(floats)
            try addOthers(others)
            phase = .done
        case .done: break
        }
    }

    private mutating func select(_ open: [OpenPage]) {
        tables = open.tables(of: selection.plan.metrics)
            .map { ($0, $0.rows(passing: selection.plan.tests)) }
        let directory = selection.directory
        let rows = tables.flatMap { table, rows in rows.map { table.firstRow + $0 } }
        let pages =
            directory.digestPages.holding(ascending: rows)
            + directory.summaryTimePages.holding(ascending: rows)
        self.rows.reserveCapacity(rows.count)
        phase = .digests(pages.map { NeededPage(page: $0) })
    }

    private mutating func summarize(_ open: [OpenPage]) throws(BlockFormatError) {
        var digests: ArraySlice<(first: Int, all: [SeriesDigest])> = []
        var summaries: [SummaryTimesPage] = []
        for page in open {
            if case .digests(let first, let all) = page.content { digests.append((first, all)) }
            if case .summaryTimes(let times) = page.content { summaries.append(times) }
        }
        if summaries.isEmpty {
            floats.reserveCapacity(rows.capacity)
            floatRows.reserveCapacity(rows.capacity)
        }
        var page: (first: Int, all: [SeriesDigest]) = (0, [])
        for (table, tableRows) in tables {
            groupNumbers.begin(table, projection)
            for tableRow in tableRows {
                let row = table.firstRow + tableRow
                while row >= page.first + page.all.count {
                    guard let next = digests.popFirst() else {
                        throw .missingColumn(.digests, column: row)
                    }
                    page = next
                }
                let fingerprint = page.all[row - page.first].fingerprint
                let group = groupNumbers.number(of: tableRow, in: table)
                if !summaries.isEmpty, let times = summaries.times(ofRow: row),
                    add(fingerprint, group, times)
                {
                    continue
                }
                if table.others.isEmpty || table.others[tableRow].histogramCount == 0 {
                    floats.append(table.floats(of: tableRow))
                    floatRows.append(CountedRow(fingerprint, group: group, age: 0))
                } else {
                    others.append(
                        (BlockSeries(table, number: 0, row: tableRow, fingerprint), group)
                    )
                }
            }
        }
        let floats = try BlockSamples(directory: selection.directory, floats: floats)
        let others = try BlockSamples(directory: selection.directory, series: others.map(\.series))
        phase = .samples(floats: floats, others: others)
    }

    /// Counts a series by its summary; returns false if the summary does not show whether the series is present, in
    /// which case the samples must be read.
    private mutating func add(
        _ fingerprint: Fingerprint,
        _ group: UInt32,
        _ times: SummaryTimes
    ) -> Bool {
        let kept = times.timestamps.partitioningIndex { $0 >= range.end } - 1
        guard kept >= 0 else { return true }
        let time = times.timestamps[kept]
        let gap = times.omitted.partitioningIndex { $0.after >= time }
        guard gap < times.omitted.count, times.omitted[gap].after == time else {
            let marker = times.markers.partitioningIndex { $0 >= time }
            let isMarker = marker < times.markers.count && times.markers[marker] == time
            add(fingerprint, isMarker ? CountedRow.stale : group, at: time)
            return true
        }
        let age = max(0, min(range.end - 1 - time, times.longestDistance - 1))
        guard age < range.end - range.start else { return false }
        rows.append(CountedRow(fingerprint, group: group, age: Int32(age), isExact: false))
        return true
    }

    private mutating func add(_ fingerprint: Fingerprint, _ group: UInt32, at time: Int64) {
        guard range.contains(time) else { return }
        rows.append(CountedRow(fingerprint, group: group, age: Int32(range.end - 1 - time)))
    }

    private mutating func addFloats(_ samples: BlockSamples) throws(BlockFormatError) {
        var (times, values) = ([Int64](), [Double]())
        // For each timestamp column, cache the index and time of its newest sample in the range. The series of one
        // scrape share a timestamp column, and are mostly adjacent.
        var known: [Int: (index: Int, time: Int64)?] = [:]
        var (previous, newest) = (-1, (index: Int, time: Int64)?.none)
        for (position, row) in zip(floats, floatRows) {
            if position.firstTimestamps != previous {
                previous = position.firstTimestamps
                if let found = known[previous] {
                    newest = found
                } else {
                    newest = try samples.newest(of: position, in: range, scratch: &times)
                    known[previous] = .some(newest)
                }
            }
            guard let (index, time) = newest else { continue }
            guard index < position.count else {
                throw .missingColumn(.timestamps, column: previous)
            }
            let isMarker = try samples.isMarker(index, of: position, scratch: &values)
            add(row.fingerprint, isMarker ? CountedRow.stale : row.group, at: time)
        }
    }

    private mutating func addOthers(_ samples: BlockSamples) throws(BlockFormatError) {
        var columns = SampleColumns()
        for (series, group) in others {
            columns.removeAll()
            try samples.decode(series, needed: .markers, into: &columns)
            let histograms = columns.histograms
            let float = columns.timestamps.lastIndex { $0 < range.end }
                .map { (columns.timestamps[$0], StaleMarker.isMarker(columns.values[$0])) }
            let histogram = histograms.timestamps.lastIndex { $0 < range.end }
                .map { (histograms.timestamps[$0], histograms.values[$0].isStaleMarker) }
            guard
                let (time, isMarker) = [float, histogram].compactMap(\.self).max(by: { $0.0 < $1.0 }
                )
            else { continue }
            add(series.fingerprint, isMarker ? CountedRow.stale : group, at: time)
        }
    }
}
