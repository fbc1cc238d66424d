public import MetricsModel

/// Builds one block in memory from series in any order.
///
/// Samples are compressed when they are added, so the builder needs about as much memory as the block.
public struct BlockBuilder: Sendable {
    private var encoder: SeriesEncoder
    private var series: [PendingSeries] = []
    private var summarizer = SeriesSummarizer()
    /// For each series, the encoded timestamps of its summary, in the order in which the series were added.
    private var summaryTimes = ColumnArena()
    /// The metadata by metric; the newest entry wins if a metric is added several times.
    private var metadata: [MetricMetadata] = []

    /// - Parameter range: The window of the block, half-open, in milliseconds.
    public init(range: TimeRange) {
        encoder = SeriesEncoder(range: range)
    }

    /// The window of the block, half-open, in milliseconds.
    public var range: TimeRange { encoder.range }

    public var sampleCount: Int { encoder.sampleCount }

    public var seriesCount: Int { series.count }

    /// The size in bytes of the compressed samples so far, for limits on memory.
    public var size: Int { encoder.arenas.size }

    /// Adds all samples of one series of plain floats; see ``add(labels:fingerprint:samples:)``.
    public mutating func add(
        labels: Labels,
        fingerprint: Fingerprint,
        timestamps: [Int64],
        values: [Double]
    ) {
        let samples = SampleColumns(timestamps: timestamps, values: values)
        add(labels: labels, fingerprint: fingerprint, samples: samples)
    }

    /// Adds all samples of one series.
    ///
    /// Series may come in any order, each of them once.
    ///
    /// - Parameter exemplars: The series' exemplars, in ascending order and without duplicates. Their times must be in
    ///   ``BlockExemplars/times(around:)``.
    /// - Precondition: There is at least one sample; timestamps of each kind strictly increase and are in ``range``;
    ///   histograms and exemplars are storable.
    public mutating func add(
        labels: Labels,
        fingerprint: Fingerprint,
        samples: SampleColumns,
        exemplars: [Exemplar] = []
    ) {
        series.append(
            encoder.encode(
                labels: labels,
                fingerprint: fingerprint,
                samples: samples,
                exemplars: exemplars
            )
        )
        summarizer.summarize(samples, withValues: false)
        series[series.count - 1].number = summaryTimes.count
        summaryTimes.append { [times = summarizer.times] in $0.append(contentsOf: times) }
    }

    /// Adds metadata.
    ///
    /// Entries of metrics without series in the block are ignored; a later entry replaces an earlier one of the
    /// same metric.
    ///
    /// - Precondition: The entries are ``MetricMetadata/isStorable``.
    public mutating func add(metadata entries: [MetricMetadata]) {
        metadata = MetricMetadata.merge([metadata, entries])
    }

    /// Sorts the series, and lays out, compresses and checksums the block.
    public consuming func finish() throws(BlockBuildError) -> EncodedBlock {
        let compressor = try PageCompressor()
        series = sortedSeries()
        for (one, next) in zip(series, series.dropFirst()) where one.labels == next.labels {
            throw .duplicateSeries(key: one.labels.key)
        }
        let version =
            encoder.needsNewestVersion ? BlockLayout.version : BlockLayout.floatsVersion
        var layout = BlockLayoutPass(symbols: LabelSymbols(namesOf: series), version: version)
        for pending in series { try layout.append(pending, from: encoder.arenas, with: compressor) }
        var times: [UInt8] = []
        for pending in series where series.count >= SummaryLayout.fewestSeries {
            times.replaceSubrange(times.indices, with: summaryTimes[pending.number])
            try layout.summaries.append(times: times, with: compressor)
        }
        return try layout.finish(
            summary: encoder.summary(seriesCount: series.count),
            metadata: metadata,
            with: compressor
        )
    }

    /// The series in the order of the block: by metric, then by labels.
    private func sortedSeries() -> [PendingSeries] {
        var byMetric: [[UInt8]: [Int]] = [:]
        for index in series.indices { byMetric[series[index].metric, default: []].append(index) }
        // Sorting indexes is cheaper than moving series.
        let labels = series.map(\.labels)
        var sorted: [PendingSeries] = []
        sorted.reserveCapacity(series.count)
        for metric in byMetric.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
            let rows = metric.value.sorted { labels[$0] < labels[$1] }
            for index in rows { sorted.append(series[index]) }
        }
        return sorted
    }
}

/// A series whose position in the block is not known yet.
struct PendingSeries: Sendable {
    let labels: Labels
    /// The value of `__name__`.
    let metric: [UInt8]
    let digest: SeriesDigest
    let floatCount: Int
    /// The index of the series' first timestamp column in the builder's ``ColumnArena``.
    ///
    /// The column and chunk indexes below also refer to the builder's arenas, not to the finished block.
    let firstTimestampColumn: Int
    let firstValueColumn: Int
    /// The index of the series' first start timestamp column; nil if no sample has a start timestamp.
    let firstStartColumn: Int?
    let histogramChunks: Range<Int>
    let exemplars: [Exemplar]
    /// The number of series that were added to the ``BlockBuilder`` before this series.
    var number = 0
}

extension SeriesEncoder {
    /// The part of the directory that describes the whole block.
    func summary(seriesCount: Int) -> BlockDirectory.Summary {
        BlockDirectory.Summary(
            range: range,
            minTime: seriesCount == 0 ? range.start : minTime,
            maxTime: seriesCount == 0 ? range.start : maxTime,
            seriesCount: seriesCount,
            sampleCount: sampleCount
        )
    }
}

extension Labels {
    var metricNameBytes: [UInt8] { withValue(of: Labels.metricName) { Array($0) } }
}
