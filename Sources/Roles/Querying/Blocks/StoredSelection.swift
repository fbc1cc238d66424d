internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// The matching series of one block, with the pages that hold their samples.
///
/// This is a class for speed. If it were a struct, the threads that read its series would repeatedly retain and release
/// each of its members.
final class StoredSelection: Sendable {
    let location: LocatedBlock
    let series: [BlockSeries]
    /// The label tables of the series.
    let tables: BlockTables
    /// The samples; nil until they are loaded.
    private let samples: BlockSamples?
    /// The position of the samples of each series that has only plain floats; nil for other series.
    private let floats: [FloatPosition?]
    /// The longest time slot of the block's summaries that the query can use; nil if it needs all samples.
    let summarySlot: SummarySlot?
    private let summaries: BlockSummaries?
    /// For each series, the position of the summary that is read instead of its samples; empty if no summaries are
    /// read.
    private let summarized: [BlockSummaries.Position?]

    var block: BlockRecord { location.record }

    init(block: LocatedBlock, selection: BlockSelection, use: SummaryUse?) {
        location = block
        series = selection.series
        tables = selection.tables
        samples = nil
        floats = []
        let directory = block.directory
        if var use, directory.hasSummaries,
            use.needs.isEmpty || !selection.tables.hasLabels(in: .temporality),
            // `irate` and `idelta` need the last two samples of each window (`.pairs`). A summary includes both samples
            // only if its series has frequent samples. So for these functions, use summaries only if some series has at
            // least `fewestForPairs` floats.
            !use.needs.contains(.pairs)
                || selection.series.contains(where: { $0.floatCount >= Self.fewestForPairs })
        {
            if !directory.hasStartColumns || selection.series.allSatisfy(\.isPlain) {
                use.needs.remove(.starts)
            }
            summarySlot = use.longestSlot(from: directory.minTime, to: directory.maxTime)
        } else {
            summarySlot = nil
        }
        (summaries, summarized) = (nil, [])
    }

    /// Creates a selection of some series of a block, whose samples are not loaded.
    ///
    /// - Parameter tables: The label tables of the series; empty if only their labels are needed.
    init(block: LocatedBlock, series: [BlockSeries], tables: BlockTables) {
        location = block
        self.series = series
        self.tables = tables
        samples = nil
        floats = []
        (summarySlot, summaries, summarized) = (nil, nil, [])
    }

    /// Creates a copy of `other` with loaded samples.
    init(_ other: StoredSelection, samples: BlockSamples) {
        location = other.location
        series = other.series
        tables = other.tables
        self.samples = samples
        floats = series.map { $0.isPlain ? $0.floats : nil }
        (summarySlot, summaries, summarized) = (
            other.summarySlot, other.summaries, other.summarized
        )
    }

    /// Creates a copy of a selection in which some series are read from summaries.
    init(
        _ other: StoredSelection,
        summaries: BlockSummaries,
        at positions: [BlockSummaries.Position?]
    ) {
        location = other.location
        series = other.series
        tables = other.tables
        (samples, floats) = (nil, [])
        (summarySlot, self.summaries, summarized) = (other.summarySlot, summaries, positions)
    }

    /// The series that are not read from summaries.
    var unsummarized: [BlockSeries] {
        summarized.isEmpty
            ? series : series.indices.filter { summarized[$0] == nil }.map { series[$0] }
    }

    /// The approximate number of samples that will be decoded, over all series.
    var sampleCount: Int {
        let count = series.reduce(0) { $0 + $1.sampleCount }
        return summarySlot == nil ? count : count / Self.samplesPerKept
    }

    private static let samplesPerKept = 32
    /// The number of samples that a series needs for its summary to include the last two samples of each window
    /// (`.pairs`).
    ///
    /// This number corresponds to most of a day at 30 s intervals.
    private static let fewestForPairs = 2000
    /// The minimum number of floats that an average series must have for each window boundary of the query.
    ///
    /// With fewer floats, reading only the samples around the boundaries saves no time. A histogram counts as two
    /// floats.
    private static let samplesPerEdge = 16

    /// The boundaries of the query's windows in the block; nil unless it is faster to read only the samples around
    /// them.
    func edges(of use: SummaryUse) -> [Int64]? {
        let count =
            series.reduce(0) { $0 + $1.floatCount + 2 * $1.histogramCount } / max(1, series.count)
        let (directory, limit) = (location.directory, count / Self.samplesPerEdge - 2)
        guard let times = use.times(from: directory.minTime, to: directory.maxTime, limit: limit)
        else { return nil }
        return tables.hasLabels(in: .temporality) ? nil : times
    }

    /// Prefetches the position of a series' samples or summary, and optionally its labels.
    func prefetchPosition(_ index: Int, withLabels: Bool) {
        if !summarized.isEmpty { summarized.prefetch(index) }
        if !floats.isEmpty { floats.prefetch(index) }
        if withLabels { series.prefetch(index) }
    }

    /// Prefetches the first bytes of a series; call it some time after prefetching the position.
    func prefetchBytes(_ index: Int) {
        if !summarized.isEmpty, let position = summarized[index] { return position.prefetch() }
        if !floats.isEmpty, let floats = floats[index] { samples?.prefetch(floats) }
    }

    /// Appends the samples that the summary of a series keeps; returns false if its samples have to be decoded.
    ///
    /// - Throws: ``QueryError/damaged(_:)``.
    func decodeSummary(
        _ index: Int,
        _ fact: SummaryFact?,
        into columns: inout SampleColumns,
        _ omitted: inout [OmittedSamples]
    ) throws(QueryError) -> Bool {
        guard !summarized.isEmpty, let position = summarized[index] else { return false }
        do throws(BlockFormatError) {
            if let fact {
                try summaries?.decode(position, fact, into: &columns, &omitted)
            } else {
                try summaries?.decode(position, into: &columns)
            }
        } catch {
            throw .damaged("block \(block.id) of tenant \(block.tenant): \(error)")
        }
        return true
    }

    /// Decodes the floats of a series, keeps the floats around the window boundaries of one query, and summarizes the
    /// rest.
    ///
    /// - Parameter windows: The query's windows. If they are short, a series of plain floats is not summarized, because
    ///   decoding all samples in the windows is faster.
    /// - Returns: false if the series is not summarized, so that the caller has to decode its samples.
    func summarize(
        _ index: Int,
        keeping kept: KeptTimes,
        _ fact: SummaryFact?,
        in windows: SampleWindows?,
        into columns: inout SampleColumns,
        _ omitted: inout [OmittedSamples]
    ) throws(QueryError) -> Bool {
        let plain = floats[index]
        guard kept.omitsFloats,
            plain == nil ? series[index].histogramCount == 0 : windows?.areShort != true,
            case let floats = plain ?? series[index].floats, floats.count <= Self.manyFloats
        else { return false }
        do throws(BlockFormatError) {
            let started = plain == nil && kept.needs.contains(.starts) ? series[index] : nil
            try samples?.summarize(
                floats,
                withStartsOf: started,
                keeping: kept,
                fact,
                into: &columns,
                &omitted
            )
        } catch {
            throw .damaged("block \(block.id) of tenant \(block.tenant): \(error)")
        }
        return true
    }

    /// The number of floats in one block above which a series is too large to be summarized.
    ///
    /// If such a series has only plain floats, it is also trimmed to the requested range after it is decoded. The
    /// series may be this large in many blocks, so without trimming even a read of a short range could exceed its
    /// memory limit.
    private static let manyFloats = 1 << 16

    /// Appends the samples of a series.
    ///
    /// - Parameters:
    ///   - windows: The query's windows. Floats outside them may be omitted; nil keeps all floats.
    ///   - range: The time range outside of which samples may be left out; nil keeps all.
    ///   - mayGrow: Called with the number of bytes that the columns grow by; returns false to cancel.
    ///   - kept: The times around which histograms are needed; nil if all histograms are needed.
    /// - Returns: The histograms that were omitted between the times in `kept`.
    /// - Throws: ``QueryError/damaged(_:)``, ``QueryError/cancelled``.
    @discardableResult
    func decode(
        _ index: Int,
        _ needed: NeededValues,
        in windows: SampleWindows? = nil,
        within range: TimeRange? = nil,
        keeping kept: KeptTimes? = nil,
        isCancelled: () -> Bool = { false },
        mayGrow: (Int) -> Bool = { _ in true },
        into columns: inout SampleColumns
    ) throws -> [OmittedSamples] {
        guard let samples else {
            preconditionFailure("the samples of series \(index) are not loaded")
        }
        do throws(BlockFormatError) {
            if let floats = floats[index] {
                guard mayGrow(SampleColumns.floatSize * floats.count) else { throw .cancelled }
                let start = columns.timestamps.count
                try samples.decode(
                    floats,
                    needed: needed,
                    in: windows,
                    isCancelled: isCancelled,
                    into: &columns.timestamps,
                    &columns.values
                )
                if let range, floats.count > Self.manyFloats {
                    let kept = columns.keepFloats(in: range, from: start)
                    _ = mayGrow(SampleColumns.floatSize * (kept - floats.count))
                }
                columns.fillStarts()
                return []
            }
            return try samples.decode(
                series[index],
                needed: needed,
                histogramsIn: range,
                keeping: kept,
                isCancelled: isCancelled,
                mayGrow: mayGrow,
                into: &columns
            )
        } catch {
            if error == .cancelled { throw QueryError.cancelled }
            throw QueryError.damaged("block \(block.id) of tenant \(block.tenant): \(error)")
        }
    }
}

extension SampleColumns {
    /// Removes the floats that are outside `range`, starting at index `start`.
    ///
    /// Call this method before start timestamps are filled in for the floats from that index on.
    ///
    /// - Returns: The number of floats that remain from index `start` on.
    fileprivate mutating func keepFloats(in range: TimeRange, from start: Int) -> Int {
        let end = start + timestamps[start...].prefix { $0 < range.end }.count
        let first = start + timestamps[start..<end].prefix { $0 < range.start }.count
        for outside in [end..<timestamps.count, start..<first] {
            timestamps.removeSubrange(outside)
            values.removeSubrange(outside)
        }
        return end - first
    }
}
