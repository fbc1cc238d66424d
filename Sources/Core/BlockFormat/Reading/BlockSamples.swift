internal import CHashing
internal import ChunkCoding
public import MetricsModel

/// Reads the samples of some series of one block.
///
/// It does no IO itself.
///
/// Fetch the bytes of ``need``, pass them to ``supply(_:)``, then decode each series. To limit memory, read the series
/// in batches. Neighbouring series share pages, so they belong in the same batch.
public struct BlockSamples: Sendable {
    private let timestampPages: [BlockPage]
    private var valuePages: [BlockPage] = []
    private let histogramPages: [BlockPage]
    private var startPages: [BlockPage] = []
    private(set) var timestamps = ColumnPages(.timestamps)
    private(set) var values = ColumnPages(.values)
    private var histograms = ColumnPages(.histograms)
    private var starts = ColumnPages(.starts)
    /// The decoded timestamps that several series have in common.
    private(set) var shared: SharedTimestamps
    private let directory: BlockDirectory
    private var isDone: Bool

    /// - Parameter series: The result of a ``BlockSelection`` of the same block, or a part of it.
    public init(
        directory: BlockDirectory,
        series: some Collection<BlockSeries>
    ) throws(BlockFormatError) {
        let series = Array(series)
        try self.init(directory: directory, timesOf: series)
        valuePages = try Self.pages(
            of: series,
            in: directory.valuePages,
            section: .values,
            \.valueColumns
        )
        startPages = try Self.pages(
            of: series,
            in: directory.startPages,
            section: .starts,
            \.startColumns
        )
        isDone = timestampPages.isEmpty && valuePages.isEmpty && histogramPages.isEmpty
    }

    /// Creates a reader for only the timestamps of the samples, as needed by ``series(_:withSamplesIn:)``.
    public init(
        directory: BlockDirectory,
        timesOf series: some Collection<BlockSeries>
    ) throws(BlockFormatError) {
        let series = Array(series)
        self.directory = directory
        timestampPages = try Self.pages(
            of: series,
            in: directory.timestampPages,
            section: .timestamps,
            \.timestampColumns
        )
        histogramPages = try Self.pages(
            of: series,
            in: directory.histogramPages,
            section: .histograms,
            \.histogramChunks
        )
        isDone = timestampPages.isEmpty && histogramPages.isEmpty
        shared = SharedTimestamps(of: series)
    }

    /// Creates a reader for only the floats at the given positions, as needed by ``newest(of:in:scratch:)`` and
    /// ``isMarker(_:of:scratch:)``.
    init(directory: BlockDirectory, floats: [FloatPosition]) throws(BlockFormatError) {
        self.directory = directory
        timestampPages = try Self.pages(
            of: floats,
            in: directory.timestampPages,
            section: .timestamps
        ) { $0.timestampColumns }
        valuePages = try Self.pages(of: floats, in: directory.valuePages, section: .values) {
            $0.valueColumns
        }
        histogramPages = []
        isDone = floats.isEmpty
        shared = SharedTimestamps(of: [])
    }

    private static func pages<Series>(
        of series: [Series],
        in pages: [BlockPage],
        section: BlockSection,
        _ columns: (Series) -> Range<Int>
    ) throws(BlockFormatError) -> [BlockPage] {
        let end = pages.last?.items.upperBound ?? 0
        var isWanted = [Bool](repeating: false, count: pages.count)
        // Remember the columns of the last page found, because neighbouring series usually share their pages.
        var newest = 0..<0
        for one in series {
            let range = columns(one)
            if range.isEmpty || newest.contains(range) { continue }
            guard range.upperBound <= end else {
                throw .missingColumn(section, column: range.upperBound - 1)
            }
            for page in pages.holding(range) {
                isWanted[page.index] = true
                newest = page.items
            }
        }
        return pages.indices.filter { isWanted[$0] }.map { pages[$0] }
    }

    /// The pages to supply, in the order of the body; empty once they have been supplied.
    public var neededPages: [NeededPage] {
        isDone
            ? []
            : (timestampPages + valuePages + histogramPages + startPages).map {
                NeededPage(page: $0)
            }
    }

    /// The byte ranges of the body to supply, ascending; empty once they have been supplied.
    public var need: [Range<Int>] { neededPages.map(\.range) }

    /// Verifies and decompresses the pages that ``need`` asked for.
    ///
    /// If it throws, the reader is unchanged.
    ///
    /// - Parameter bytes: The bytes of ``need``, in the same order. Not trusted.
    public mutating func supply(_ bytes: [[UInt8]]) throws(BlockFormatError) {
        guard !isDone else { return }
        supply(try neededPages.open(bytes, directory: directory))
    }

    /// Takes the opened pages of ``neededPages``, which must be in the same order.
    public mutating func supply(_ open: [OpenPage]) {
        for page in open {
            guard case .columns(let columns) = page.content else { continue }
            switch page.page.section {
            case .timestamps: timestamps.append(columns)
            case .values: values.append(columns)
            case .histograms: histograms.append(columns)
            case .starts: starts.append(columns)
            default: continue
            }
        }
        var shared = shared
        shared.decode { column, count, target throws(BlockFormatError) in
            let bytes = try timestamps.column(column)
            guard !TimestampColumn.isEven(bytes.span) else { return }
            try decodeTimestamps(column, count: count, into: &target)
        }
        self.shared = shared
        isDone = true
    }

    /// The size in bytes of the decoded timestamps that several series have in common.
    public var sharedSize: Int { shared.size }

    /// Appends a series' floats to both arrays.
    ///
    /// After an error the arrays are unchanged.
    ///
    /// - Parameter isCancelled: Called between two columns, that is, every ``BlockLayout/samplesPerColumn`` samples.
    public func decode(
        _ series: BlockSeries,
        needed: NeededValues = .all,
        isCancelled: () -> Bool = { false },
        into timestamps: inout [Int64],
        _ values: inout [Double]
    ) throws(BlockFormatError) {
        try decode(
            series.floats,
            needed: needed,
            isCancelled: isCancelled,
            into: &timestamps,
            &values
        )
    }

    /// Decodes the floats at a position.
    ///
    /// - Parameter windows: If not nil, floats outside these windows are omitted, and `needed` has no effect.
    public func decode(
        _ floats: FloatPosition,
        needed: NeededValues,
        in windows: SampleWindows? = nil,
        isCancelled: () -> Bool,
        into timestamps: inout [Int64],
        _ values: inout [Double]
    ) throws(BlockFormatError) {
        let start = (timestamps.count, values.count)
        do throws(BlockFormatError) {
            var rest = floats.count
            for index in 0..<BlockLayout.columnCount(of: floats.count) {
                if index > 0, isCancelled() { throw .cancelled }
                let count = min(rest, BlockLayout.samplesPerColumn)
                rest -= count
                let (times, numbers) = (floats.firstTimestamps + index, floats.firstValues + index)
                if let windows {
                    try decode(times, numbers, count, in: windows, into: &timestamps, &values)
                    continue
                }
                try appendTimestamps(times, count: count, to: &timestamps)
                try decodeValues(numbers, count: count, needed, into: &values)
            }
        } catch {
            timestamps.removeLast(timestamps.count - start.0)
            values.removeLast(values.count - start.1)
            throw error
        }
    }

    /// Prefetches the first bytes of floats that will be decoded soon; the hardware prefetcher loads the rest.
    package func prefetch(_ floats: FloatPosition) {
        guard let start = (try? values.column(floats.firstValues))?.baseAddress else { return }
        for line in 0..<4 { engram_prefetch(start + 64 * line) }
    }

    /// Appends a series' samples of all kinds to the columns.
    ///
    /// After an error the columns are unchanged.
    ///
    /// - Parameters:
    ///   - needed: Which float values the caller needs.
    ///   - isCancelled: Called between columns of floats and between chunks of histograms.
    /// - Throws: ``BlockFormatError/cancelled`` if `isCancelled` returns true, or another error if decoding fails.
    public func decode(
        _ series: BlockSeries,
        needed: NeededValues = .all,
        isCancelled: () -> Bool = { false },
        into columns: inout SampleColumns
    ) throws(BlockFormatError) {
        try decode(
            series,
            needed: needed,
            histogramsIn: nil,
            isCancelled: isCancelled,
            mayGrow: { _ in true },
            into: &columns
        )
    }

    /// Decodes a series within a memory limit, because a few stored bytes can expand to megabytes of samples.
    ///
    /// - Parameters:
    ///   - range: The time range outside of which histograms are dropped; nil keeps all histograms.
    ///   - mayGrow: Called with a size in bytes, once before the floats are decoded and once after each histogram chunk
    ///     is decoded. If it returns false, the call throws ``BlockFormatError/cancelled``.
    ///   - kept: The times around which histograms are needed; nil if all histograms are needed.
    /// - Returns: The position and length of each run of histograms that was omitted because of `kept`.
    @discardableResult
    package func decode(
        _ series: BlockSeries,
        needed: NeededValues,
        histogramsIn range: TimeRange?,
        keeping kept: KeptTimes? = nil,
        isCancelled: () -> Bool,
        mayGrow: (Int) -> Bool,
        into columns: inout SampleColumns
    ) throws(BlockFormatError) -> [OmittedSamples] {
        let floatSize = SampleColumns.floatSize + (series.startColumns.isEmpty ? 0 : 8)
        guard mayGrow(floatSize * series.floatCount) else { throw .cancelled }
        let floats = columns.timestamps.count
        try decode(
            series,
            needed: needed,
            isCancelled: isCancelled,
            into: &columns.timestamps,
            &columns.values
        )
        guard !series.startColumns.isEmpty || !series.histogramChunks.isEmpty else {
            columns.fillStarts()
            return []
        }
        let omitted: [OmittedSamples]
        let histogramCount = columns.histograms.timestamps.count
        do throws(BlockFormatError) {
            try decodeStarts(series.startColumns, from: floats, into: &columns)
            omitted = try decodeHistograms(of: series, keeping: kept, into: &columns.histograms) {
                histograms,
                start in
                if let range { histograms.keep(range, from: start) }
                return mayGrow(histograms.memorySize(from: start))
            } isCancelled: {
                isCancelled()
            }
        } catch {
            columns.truncate(floats: floats, histograms: histogramCount)
            throw error
        }
        columns.fillStarts()
        return omitted
    }

    /// Decodes the start timestamp columns in `numbers`, and appends the result for the floats that begin at index
    /// `first` of `columns`.
    func decodeStarts(
        _ numbers: Range<Int>,
        from first: Int,
        into columns: inout SampleColumns
    ) throws(BlockFormatError) {
        guard !numbers.isEmpty else { return }
        let timestamps = columns.timestamps
        while columns.startTimestamps.count < first { columns.startTimestamps.append(0) }
        for column in numbers {
            let bytes = try starts.column(column)
            let done = columns.startTimestamps.count
            let end = min(done + BlockLayout.samplesPerColumn, timestamps.count)
            do throws(ChunkError) {
                try StartColumn.decode(
                    bytes.span,
                    timestamps: timestamps.span.extracting(done..<end),
                    into: &columns.startTimestamps
                )
            } catch {
                throw starts.damage(of: column, error)
            }
        }
    }

    /// - Parameter take: Called after each chunk is decoded, with the index in `columns` of the chunk's first
    ///   histogram; returns whether to continue.
    @discardableResult
    func decodeHistograms(
        of series: BlockSeries,
        keeping kept: KeptTimes? = nil,
        into columns: inout HistogramColumns,
        take: (inout HistogramColumns, _ start: Int) -> Bool,
        isCancelled: () -> Bool
    ) throws(BlockFormatError) -> [OmittedSamples] {
        var (rest, omitted) = (series.histogramCount, [OmittedSamples]())
        for chunk in series.histogramChunks {
            if chunk > series.histogramChunks.lowerBound, isCancelled() { throw .cancelled }
            let bytes = try histograms.column(chunk)
            let start = columns.timestamps.count
            do throws(ChunkError) {
                let most = min(rest, BlockLayout.histogramsPerChunk)
                if let kept {
                    rest -= try HistogramChunk.summarize(
                        bytes.span,
                        maximumCount: most,
                        into: &columns,
                        &omitted,
                        wanted: kept.indexes
                    )
                } else {
                    try HistogramChunk.decode(bytes.span, maximumCount: most, into: &columns)
                    rest -= columns.timestamps.count - start
                }
            } catch {
                throw histograms.damage(of: chunk, error)
            }
            guard take(&columns, start) else { throw .cancelled }
        }
        guard rest == 0 else { throw .missingHistograms(row: series.row, count: rest) }
        return omitted
    }

    func appendTimestamps(_ column: Int, count: Int, to out: inout [Int64]) throws(BlockFormatError)
    {
        guard let known = shared.column(column, count: count) else {
            return try decodeTimestamps(column, count: count, into: &out)
        }
        out.append(contentsOf: known)
    }

    func decodeTimestamps(
        _ column: Int,
        count: Int,
        into out: inout [Int64]
    ) throws(BlockFormatError) {
        let bytes = try timestamps.column(column)
        do throws(ChunkError) {
            try TimestampColumn.decode(
                bytes.span,
                count: count,
                into: &out
            )
        } catch {
            throw timestamps.damage(of: column, error)
        }
    }

    func decodeValues(
        _ column: Int,
        count: Int,
        _ needed: NeededValues,
        into out: inout [Double]
    ) throws(BlockFormatError) {
        let bytes = try values.column(column)
        do throws(ChunkError) {
            try ValueColumn.decode(
                bytes.span,
                count: count,
                needed: needed,
                into: &out
            )
        } catch {
            throw values.damage(of: column, error)
        }
    }
}
