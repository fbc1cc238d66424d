internal import BlockFormat
internal import ClusterInterface
internal import HeadStorage
internal import MetricsModel
internal import Scheduling

/// Writes the series of one window of a cut into blocks of limited size.
struct WindowWriter {
    private let tenant: TenantID
    private let range: TimeRange
    private let maximumSeries: Int
    private let maximumMemory: Int
    private let maximumSeriesSize: Int
    /// The approximate memory in bytes that the current block uses until it is stored.
    private var memory = 0
    /// The memory claim for the current block and series.
    private let claim: MemoryClaim
    /// The hashes of the label names in the current block.
    private var names: Set<UInt64> = []
    /// The label name hashes of the previous series; neighbouring series mostly have the same names.
    private var lastNames: [UInt64] = []
    /// The bytes that a block takes for each distinct label name while it is written.
    private static let nameSize = 1500
    private let pending: PendingExemplars
    private let metadata: [MetricMetadata]
    private var builder: BlockBuilder
    /// For each series with exemplars, the time range whose exemplars were put into blocks.
    ///
    /// The range covers the written samples of the series, plus a margin.
    private(set) var storedExemplars: [Fingerprint: ClosedRange<Int64>] = [:]

    /// - Parameters:
    ///   - exemplars: The exemplars of all series that may be added.
    ///   - metadata: The metadata of all metrics that may be added.
    init(
        tenant: TenantID,
        window: Int64,
        exemplars: PendingExemplars,
        metadata: [MetricMetadata],
        settings: IngestionSettings,
        claim: MemoryClaim
    ) {
        self.claim = claim
        self.tenant = tenant
        pending = exemplars
        self.metadata = metadata
        let (end, isBeyond) = window.addingReportingOverflow(settings.blockDuration)
        range = TimeRange(start: window, end: isBeyond ? .max : end)
        maximumSeries = settings.maximumSeriesPerBlock
        maximumMemory = settings.maximumBlockMemory
        maximumSeriesSize = settings.maximumSeriesSize
        builder = BlockBuilder(range: range)
    }

    /// Builds the next block from the series of `source`, until the block is full; nil if no series are left.
    mutating func nextBlock(from source: inout WindowSeries) throws -> NewBlock? {
        var samples = SampleColumns()
        while !isFull, var series = source.next() {
            series.takeSamples(upTo: maximumSeriesSize, into: &samples)
            add(series.labels, series.fingerprint, samples)
            let size = memory + samples.memorySize
            if size > claim.size { claim.add(size - claim.size + 256 << 10) }
            guard series.isPart || !series.chunks.isEmpty else { continue }
            // A series may appear only once in a block, so its remainder goes into the next block.
            if !series.chunks.isEmpty { source.putBack(series) }
            break
        }
        return try finishBlock()
    }

    private var isFull: Bool {
        builder.seriesCount > 0 && (memory >= maximumMemory || builder.seriesCount >= maximumSeries)
    }

    /// Adds one series with its exemplars; its samples must be in order of time and within the window.
    private mutating func add(
        _ labels: Labels,
        _ fingerprint: Fingerprint,
        _ samples: SampleColumns
    ) {
        let exemplars = takeExemplars(of: fingerprint, near: samples)
        // Estimate the memory for the series. The estimate allows for sample values that do not compress, which are
        // held in memory three times while the block is being finalized.
        memory += 600 + 2 * labels.key.count + 12 * samples.timestamps.count
        noteNames(of: labels)
        let size = builder.size
        builder.add(
            labels: labels,
            fingerprint: fingerprint,
            samples: samples,
            exemplars: exemplars
        )
        if !samples.histograms.isEmpty { memory += 3 * (builder.size - size) }
    }

    private mutating func noteNames(of labels: Labels) {
        var index = 0
        labels.visitLabels { name, _ in
            let hash = LabelMatcher.hash(of: name).low
            defer { index += 1 }
            guard index >= lastNames.count || lastNames[index] != hash else { return }
            if index < lastNames.count { lastNames[index] = hash } else { lastNames.append(hash) }
            if names.insert(hash).inserted { memory += Self.nameSize }
        }
    }

    /// The exemplars of a series that are not stored yet and whose timestamps are close to those of `samples`.
    private mutating func takeExemplars(
        of fingerprint: Fingerprint,
        near samples: SampleColumns
    ) -> [Exemplar] {
        guard let waiting = pending.exemplars[fingerprint] else { return [] }
        let times = samples.timestamps + samples.histograms.timestamps
        guard let first = times.min(), let last = times.max() else { return [] }
        let range = BlockExemplars.times(around: first...last)
        let earlier = storedExemplars[fingerprint] ?? range
        storedExemplars[fingerprint] =
            min(earlier.lowerBound, range.lowerBound)...max(earlier.upperBound, range.upperBound)
        return waiting.filter { range.contains($0.timestamp) }
    }

    /// Builds a block from the series that were added since the previous block; nil if no series were added.
    private mutating func finishBlock() throws -> NewBlock? {
        guard builder.seriesCount > 0 else { return nil }
        var full = builder
        full.add(metadata: metadata)
        builder = BlockBuilder(range: range)
        (memory, names, lastNames) = (0, [], [])
        return NewBlock(try full.finish(), of: tenant, level: 0)
    }
}
