internal import CHashing
internal import ChunkCoding
package import MetricsModel

/// Reads the summaries of some series of one block; see `docs/design/summaries.md`.
///
/// It does no IO itself: supply the ``neededPages``, then find and decode the summary of each series.
package struct BlockSummaries: Sendable {
    /// The pages to read, in the order of the body.
    package let neededPages: [NeededPage]
    private(set) var times: [SummaryTimesPage] = []
    private let hasValues: Bool
    private var values = ColumnPages(.values)

    /// The location of one series' summary; valid for the lifetime of the ``BlockSummaries`` that returned it.
    ///
    /// `@unchecked Sendable`: it points into pages, which never change; see ``ColumnPages``.
    package struct Position: @unchecked Sendable {
        let row: Int
        let kind: SummaryLayout.Kind
        let times: SummaryTimes
        /// The bytes of the summary's value columns, without the leading byte that stores ``kind``.
        let values: UnsafeRawBufferPointer

        package var keptCount: Int { times.timestamps.count }

        /// Prefetches the first bytes of a summary that will be decoded soon.
        package func prefetch() {
            engram_prefetch(values.baseAddress)
            engram_prefetch(values.baseAddress?.advanced(by: 64))
            engram_prefetch(times.timestamps.baseAddress)
            engram_prefetch(times.omitted.baseAddress)
        }
    }

    /// - Parameter rows: The rows of the series, ascending.
    package init(directory: BlockDirectory, rows: [Int]) {
        hasValues = directory.hasSummaries
        neededPages = [directory.summaryTimePages, directory.summaryValuePages]
            .flatMap { $0.holding(ascending: rows) }.map { NeededPage(page: $0) }
    }

    /// Takes the opened pages of ``neededPages``, which must be in the same order.
    package mutating func supply(_ open: [OpenPage]) {
        for page in open {
            if case .summaryTimes(let page) = page.content { times.append(page) }
            if case .columns(let page) = page.content { values.append(page) }
        }
    }

    /// The location of a series' summary; nil if the series has none, or if the query cannot use it.
    ///
    /// - Parameter slot: The longest summary period, such as an hour or a day, that the query can use.
    package func position(
        of series: BlockSeries,
        slot: SummarySlot,
        needs: SummaryUse.Needs
    ) throws(BlockFormatError) -> Position? {
        let row = series.row
        guard hasValues, let times = times.times(ofRow: row), times.slot.rawValue <= slot.rawValue
        else {
            return nil
        }
        let bytes = UnsafeRawBufferPointer(try values.column(row))
        guard let kind = SummaryLayout.Kind(rawValue: bytes[0]) else {
            throw values.damage(of: row, .unknownEncoding(found: bytes[0], offset: 0))
        }
        guard kind != .absent, kind == .rising || !needs.contains(.resets) || times.omitted.isEmpty,
            times.keepsPairs || !needs.contains(.pairs),
            !needs.contains(.pauses) || times.showsPauses
        else {
            return nil
        }
        guard times.sampleCount == series.sampleCount else {
            throw .invalidField(
                values.location(of: row),
                .sampleCount,
                found: UInt64(times.sampleCount)
            )
        }
        return Position(
            row: row,
            kind: kind,
            times: times,
            values: UnsafeRawBufferPointer(rebasing: bytes[1...])
        )
    }

    /// Appends the kept samples of a series' summary to `columns`.
    package func decode(
        _ position: Position,
        into columns: inout SampleColumns
    ) throws(BlockFormatError) {
        try decode(column: 0, of: position, count: position.keptCount, into: &columns.values)
        columns.timestamps.append(contentsOf: position.times.timestamps)
        columns.fillStarts()
    }

    /// Appends the samples that a series' summary keeps, and describes the other samples in `omitted`.
    ///
    /// The description includes the statistic `fact` that the query function needs, such as the number of resets.
    package func decode(
        _ position: Position,
        _ fact: SummaryFact,
        into columns: inout SampleColumns,
        _ omitted: inout [OmittedSamples]
    ) throws(BlockFormatError) {
        try decode(position, into: &columns)
        let count = position.times.omitted.count
        omitted.append(contentsOf: position.times.omitted)
        guard count > 0, let column = Self.column(of: fact, position.kind) else { return }
        // To avoid a temporary array, append the summary column for `fact` to `columns.values`. The code below consumes
        // these extra values.
        let (end, first) = (columns.values.count, omitted.count - count)
        try decode(column: column, of: position, count: count, into: &columns.values)
        guard fact == .changes || fact == .resets else {
            Self.insertExtremes(after: position.times.omitted, into: &columns)
            for index in first..<omitted.count { omitted[index].count -= 1 }
            return
        }
        defer { columns.values.removeLast(count) }
        for index in 0..<count {
            let number = columns.values[end + index]
            guard let pairs = Int32(exactly: number) else {
                let location = values.location(of: position.row)
                throw .invalidField(location, .sampleCount, found: number.bitPattern)
            }
            omitted[first + index].pairCount = Int(pairs)
        }
    }

    /// The index of the summary column that holds a ``SummaryFact``; nil if the kept samples are enough to compute it.
    private static func column(of fact: SummaryFact, _ kind: SummaryLayout.Kind) -> Int? {
        switch (fact, kind) {
        case (.changes, _): 1
        case (.resets, .any): 2
        case (.minimum, .any): 3
        case (.maximum, .any): 4
        default: nil
        }
    }

    private func decode(
        column: Int,
        of position: Position,
        count: Int,
        into out: inout [Double]
    ) throws(BlockFormatError) {
        do throws(ChunkError) {
            var reader = ByteReader<ChunkError>(position.values)
            for _ in 0..<column { _ = try reader.take(Int(clamping: try reader.varint())) }
            let bytes = try reader.take(Int(clamping: try reader.varint()))
                .assumingMemoryBound(to: UInt8.self)
            try ValueColumn.decode(bytes.span, count: count, into: &out)
        } catch {
            throw values.damage(of: position.row, error)
        }
    }

    /// Inserts the minimum or maximum of each omitted run as a sample, 1 ms after the kept sample before the run.
    ///
    /// On entry, these extremes are at the end of `columns.values` and have no timestamps.
    private static func insertExtremes(
        after omitted: UnsafeBufferPointer<OmittedSamples>,
        into columns: inout SampleColumns
    ) {
        withUnsafeTemporaryAllocation(of: Double.self, capacity: omitted.count) { extremes in
            _ = extremes.initialize(fromContentsOf: columns.values.suffix(omitted.count))
            var source = columns.timestamps.count - 1
            columns.timestamps.append(contentsOf: repeatElement(0, count: omitted.count))
            for index in omitted.indices.reversed() {
                while columns.timestamps[source] > omitted[index].after {
                    columns.timestamps[source + index + 1] = columns.timestamps[source]
                    columns.values[source + index + 1] = columns.values[source]
                    source -= 1
                }
                columns.timestamps[source + index + 1] = omitted[index].after + 1
                columns.values[source + index + 1] = extremes[index]
            }
        }
        columns.fillStarts()
    }
}

extension [SummaryTimesPage] {
    /// The timestamps of a row's summary; nil if the row has no summary, or if none of these pages covers the row.
    ///
    /// The pages must be sorted by row.
    func times(ofRow row: Int) -> SummaryTimes? {
        var (low, high) = (0, count)
        while low < high {
            let middle = (low + high) / 2
            if self[middle].items.upperBound <= row { low = middle + 1 } else { high = middle }
        }
        return low < count && self[low].items.contains(row) ? self[low].times(ofRow: row) : nil
    }
}
