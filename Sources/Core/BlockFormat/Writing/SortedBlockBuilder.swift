public import MetricsModel

/// Builds one block from series that arrive in the block's order, and writes each series into pages immediately.
///
/// It keeps the compressed pages, one open page per section, and the label values of one metric in memory, but never
/// all uncompressed samples. The same series always produce the same bytes.
public struct SortedBlockBuilder: ~Copyable, Sendable {
    private var encoder: SeriesEncoder
    private var layout: BlockLayoutPass
    private let compressor: PageCompressor
    private let hasSummaries: Bool
    private var previous: Labels?
    private var previousMetric: [UInt8] = []
    public private(set) var seriesCount = 0

    /// Begins a block.
    ///
    /// - Parameters:
    ///   - range: The window of the block, half-open, in milliseconds.
    ///   - blocks: The blocks that the series come from; they determine the label names and the version.
    ///   - compressionLevel: The level of zstd, 1 ... 19.
    public init(
        range: TimeRange,
        merging blocks: [BlockDirectory],
        compressionLevel: Int
    ) throws(BlockBuildError) {
        try self.init(
            range: range,
            labelNames: blocks.lazy.flatMap(\.labelNameBytes),
            version: blocks.map(\.version).max() ?? BlockLayout.floatsVersion,
            compressionLevel: compressionLevel
        )
    }

    /// Begins a block whose series do not come from existing blocks.
    ///
    /// - Parameters:
    ///   - labelNames: All label names that the series have.
    ///   - version: A version of the block format that can hold the samples of all series.
    package init(
        range: TimeRange,
        labelNames: some Sequence<[UInt8]>,
        version: UInt8,
        compressionLevel: Int
    ) throws(BlockBuildError) {
        compressor = try PageCompressor(level: compressionLevel)
        encoder = SeriesEncoder(range: range)
        hasSummaries = BlockLayout.getsSummaries(range)
        layout = BlockLayoutPass(
            symbols: LabelSymbols(names: labelNames),
            version: version,
            forgetsValues: true
        )
    }

    public var sampleCount: Int { encoder.sampleCount }

    /// The size in bytes of the block so far, without open pages.
    public var size: Int { layout.storedSize }

    /// The approximate memory use in bytes.
    public var memory: Int { layout.storedSize + layout.overhead + encoder.size }

    /// Adds all samples of one series.
    ///
    /// Series must be in order of metric, then of labels.
    ///
    /// - Precondition: The same as for ``BlockBuilder/add(labels:fingerprint:samples:)``. In addition, the block's
    ///   format version must be able to hold the samples.
    /// - Throws: ``BlockBuildError/duplicateSeries(key:)`` if the series is a duplicate or is out of order.
    public mutating func add(
        labels: Labels,
        fingerprint: Fingerprint,
        samples: SampleColumns,
        exemplars: [Exemplar] = []
    ) throws(BlockBuildError) {
        let pending = encoder.encode(
            labels: labels,
            fingerprint: fingerprint,
            samples: samples,
            exemplars: exemplars
        )
        try requireOrder(pending)
        try layout.append(pending, from: encoder.arenas, with: compressor)
        if hasSummaries { try layout.summaries.append(samples, with: compressor) }
        encoder.forgetColumns()
        previous = labels
        previousMetric = pending.metric
        seriesCount += 1
    }

    /// Closes the pages and writes the directory at the front.
    ///
    /// - Parameter metadata: Metadata of metrics; entries of metrics without series in the block are ignored.
    public consuming func finish(
        metadata: [MetricMetadata] = []
    ) throws(BlockBuildError) -> EncodedBlock {
        let summary = encoder.summary(seriesCount: seriesCount)
        // Move the layout out of `self` by swapping it with an empty one, so that appending the last pages does not
        // trigger a copy-on-write.
        var pages = BlockLayoutPass(
            symbols: LabelSymbols(names: []),
            version: BlockLayout.version
        )
        swap(&pages, &layout)
        return try (consume pages).finish(
            summary: summary,
            metadata: metadata,
            with: compressor
        )
    }

    private func requireOrder(_ pending: PendingSeries) throws(BlockBuildError) {
        guard let previous else { return }
        let isBehind =
            previousMetric == pending.metric
            ? previous < pending.labels
            : previousMetric.lexicographicallyPrecedes(pending.metric)
        guard isBehind else { throw .duplicateSeries(key: pending.labels.key) }
    }
}
