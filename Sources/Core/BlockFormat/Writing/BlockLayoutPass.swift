internal import MetricsModel

/// Distributes sorted series over the pages of all sections.
struct BlockLayoutPass {
    private(set) var symbols: LabelSymbols
    private(set) var metrics: [BlockMetric] = []
    private let version: UInt8
    /// Whether ``symbols`` frees its label values at the end of each metric, to save memory.
    private let forgetsValues: Bool
    private var labels: LabelPageWriter
    private var timestamps = ColumnPageWriter()
    private var values = ColumnPageWriter()
    private var digests = DigestPageWriter()
    private var histograms = ColumnPageWriter()
    private var starts = ColumnPageWriter()
    private var exemplars = ExemplarPageWriter()
    private var metadata = MetadataPageWriter()
    /// The writer of summaries; the caller adds either all series to it or none.
    var summaries = SummaryWriter()
    /// The position in the block of each timestamp list that has been written.
    ///
    /// The key is the index of the list's first column in the builder's ``ColumnArena``. The value is the number of
    /// that column in the block.
    private var placedTimestamps: [Int: Int] = [:]
    private var timestampColumnCount = 0
    private var rowCount = 0
    private var current: OpenMetric?

    /// - Parameter forgetsValues: Whether to free the label values at the end of each metric. This saves memory, but
    ///   takes time to collect the values again for the next metric. The resulting bytes are the same.
    init(symbols: LabelSymbols, version: UInt8, forgetsValues: Bool = false) {
        self.symbols = symbols
        self.version = version
        self.forgetsValues = forgetsValues
        labels = LabelPageWriter(version: version)
    }

    /// The stored size in bytes of all pages so far.
    var storedSize: Int {
        labels.pages.stored.count + timestamps.pages.stored.count + values.pages.stored.count
            + digests.pages.stored.count + histograms.pages.stored.count
            + starts.pages.stored.count + exemplars.pages.stored.count
            + metadata.pages.stored.count + summaries.storedSize
    }

    /// The approximate memory in bytes besides the stored pages: open pages, label values, and the record of which
    /// timestamp lists were written.
    var overhead: Int {
        let openPages = 8 * BlockLayout.pageMaximumSize
        let rows = (current?.rows.count ?? 0) * 512
        let distinct = current?.values.values.reduce(0) { $0 + $1.count * 32 } ?? 0
        return openPages + rows + distinct + symbols.size + placedTimestamps.count * 48
    }

    /// The sections in the order of their pages in the body.
    private var sections: [(section: UInt8, pages: PageWriter)] {
        var sections: [(section: BlockSection, pages: PageWriter)] = [
            (.labels, labels.pages), (.timestamps, timestamps.pages), (.values, values.pages),
            (.digests, digests.pages),
        ]
        let hasOthers = version > BlockLayout.floatsVersion
        if hasOthers { sections.append((.histograms, histograms.pages)) }
        // Readers that do not know the exemplar and metadata sections skip them, so these sections do not require a
        // newer format version.
        if !exemplars.pages.entries.isEmpty { sections.append((.exemplars, exemplars.pages)) }
        if !metadata.pages.entries.isEmpty { sections.append((.metadata, metadata.pages)) }
        if hasOthers { sections.append((.starts, starts.pages)) }
        let summaries = [
            (SummaryLayout.timesSection, summaries.times),
            (SummaryLayout.valuesSection, summaries.values),
        ]
        return sections.map { ($0.section.rawValue, $0.pages) }
            + summaries.filter { !$1.entries.isEmpty }
    }

    /// Adds the next series.
    mutating func append(
        _ series: PendingSeries,
        from arenas: Arenas,
        with compressor: borrowing PageCompressor
    ) throws(BlockBuildError) {
        if let current, current.name != series.metric { try closeMetric(with: compressor) }
        let columnCount = BlockLayout.columnCount(of: series.floatCount)
        for column in 0..<columnCount {
            try values.append(arenas.values[series.firstValueColumn + column], with: compressor)
        }
        if let first = series.firstStartColumn {
            for column in 0..<columnCount {
                try starts.append(arenas.starts[first + column], with: compressor)
            }
        }
        for chunk in series.histogramChunks {
            try histograms.append(arenas.histograms[chunk], with: compressor)
        }
        let firstTimestampColumn = try place(
            series.firstTimestampColumn,
            count: columnCount,
            from: arenas.timestamps,
            with: compressor
        )
        try digests.append(series.digest, with: compressor)
        try exemplars.append(series.exemplars, row: rowCount, with: compressor)
        var metric = current.take() ?? OpenMetric(name: series.metric, firstRow: rowCount)
        metric.sampleCount += series.digest.sampleCount
        let row = LabelTableWriter.Row(
            labels: symbols.symbols(of: series.labels),
            floatCount: series.floatCount,
            firstTimestampColumn: firstTimestampColumn,
            hasStarts: series.firstStartColumn != nil,
            histogramCount: series.digest.sampleCount - series.floatCount,
            histogramChunkCount: series.histogramChunks.count
        )
        for label in row.labels {
            metric.values[label.name, default: MetricValues()].insert(label.value)
        }
        metric.rows.append(row)
        metric.pendingSize += series.labels.key.count
        rowCount += 1
        current = metric
        if metric.rows.count >= BlockLayout.rowsPerTable
            || metric.pendingSize >= BlockLayout.pageMaximumSize / 2
        {
            try writeTable(with: compressor)
        }
    }

    /// Adds the metadata of the block's metrics, closes the last page of every section, and writes the
    /// directory at the front.
    consuming func finish(
        summary: BlockDirectory.Summary,
        metadata entries: [MetricMetadata],
        with compressor: borrowing PageCompressor
    ) throws(BlockBuildError) -> EncodedBlock {
        try closePages(metadata: entries, with: compressor)
        let metrics = metrics
        var sections = sections
        let directory = try DirectoryCoding.encode(
            version: version,
            summary: summary,
            labelNames: symbols.names,
            metrics: metrics,
            sections: sections.map { ($0.section, $0.pages.entries) },
            with: compressor
        )
        var body = directory
        body.reserveCapacity(directory.count + storedSize)
        // Reset `self`, so that `sections` holds the only reference to the pages. The loop can then free each section
        // as soon as it is copied, so only one section at a time is in memory twice.
        self = BlockLayoutPass(symbols: LabelSymbols(names: []), version: version)
        for index in sections.indices {
            body.append(contentsOf: sections[index].pages.stored)
            sections[index].pages = PageWriter()
        }
        return EncodedBlock(
            body: body,
            directory: 0..<directory.count,
            range: summary.range,
            minTime: summary.minTime,
            maxTime: summary.maxTime,
            seriesCount: summary.seriesCount,
            sampleCount: summary.sampleCount,
            metrics: metrics
        )
    }

    private mutating func closePages(
        metadata entries: [MetricMetadata],
        with compressor: borrowing PageCompressor
    ) throws(BlockBuildError) {
        try closeMetric(with: compressor)
        let names = Set(metrics.map(\.nameBytes))
        for entry in entries {
            let isThere = MetricMetadata.seriesSuffixes.contains { suffix in
                names.contains(Array((entry.name + suffix).utf8))
            }
            if isThere { try metadata.append(entry, with: compressor) }
        }
        try metadata.finish(with: compressor)
        try exemplars.finish(with: compressor)
        try labels.finish(with: compressor)
        try timestamps.finish(with: compressor)
        try values.finish(with: compressor)
        try digests.finish(with: compressor)
        try histograms.finish(with: compressor)
        try starts.finish(with: compressor)
        try summaries.finish(blockSize: storedSize - summaries.storedSize, with: compressor)
    }

    /// Writes a list of timestamps unless it was written before, and returns the block-wide number of its first column.
    private mutating func place(
        _ firstColumn: Int,
        count: Int,
        from source: ColumnArena,
        with compressor: borrowing PageCompressor
    ) throws(BlockBuildError) -> Int {
        guard count > 0 else { return 0 }
        if let placed = placedTimestamps[firstColumn] { return placed }
        let placed = timestampColumnCount
        for column in 0..<count {
            try timestamps.append(source[firstColumn + column], with: compressor)
        }
        timestampColumnCount += count
        placedTimestamps[firstColumn] = placed
        return placed
    }

    private mutating func writeTable(
        with compressor: borrowing PageCompressor
    ) throws(BlockBuildError) {
        guard let rows = current?.rows, !rows.isEmpty else { return }
        try labels.append(rows[...], metric: metrics.count, symbols: symbols, with: compressor)
        current?.rows = []
        current?.pendingSize = 0
    }

    private mutating func closeMetric(
        with compressor: borrowing PageCompressor
    ) throws(BlockBuildError) {
        try writeTable(with: compressor)
        guard let closed = current else { return }
        metrics.append(
            BlockMetric(
                name: closed.name,
                seriesCount: rowCount - closed.firstRow,
                sampleCount: closed.sampleCount,
                labels: closed.values.keys.sorted().map {
                    BlockMetric.LabelUse(name: $0, cardinality: closed.values[$0]?.count ?? 0)
                },
                rows: closed.firstRow..<rowCount
            )
        )
        current = nil
        if forgetsValues { symbols.forgetValues() }
    }

    /// The encoded columns of all series, in the order in which they were added.
    struct Arenas: Sendable {
        var timestamps = ColumnArena()
        var values = ColumnArena()
        var starts = ColumnArena()
        var histograms = ColumnArena()

        /// The total size in bytes of the columns in all four arenas.
        var size: Int {
            values.bytes.count + timestamps.bytes.count + starts.bytes.count
                + histograms.bytes.count
        }

        /// Removes all columns from the arenas.
        mutating func forgetAll() {
            timestamps.forgetAll()
            values.forgetAll()
            starts.forgetAll()
            histograms.forgetAll()
        }
    }

    /// The metric whose series are being written.
    private struct OpenMetric {
        let name: [UInt8]
        let firstRow: Int
        var sampleCount = 0
        /// Rows that are not written yet.
        var rows: [LabelTableWriter.Row] = []
        /// The total size in bytes of the series keys of ``rows``.
        var pendingSize = 0
        /// The distinct values of each label name, for the directory.
        var values: [Int: MetricValues] = [:]

        init(name: [UInt8], firstRow: Int) {
            self.name = name
            self.firstRow = firstRow
        }
    }

    /// The distinct values of one label of a metric.
    private struct MetricValues {
        private var seen: Set<Int> = []
        private var last = -1

        var count: Int { seen.count }

        mutating func insert(_ value: Int) {
            guard value != last else { return }
            seen.insert(value)
            last = value
        }
    }
}
