internal import BlockFormat
package import ClusterInterface
package import MetricsModel
internal import PromQL
internal import Scheduling

/// What a retention policy would remove from the blocks of a tenant.
package struct RetentionPreview: Sendable {
    package struct Loss: Sendable, Equatable {
        /// Series that lose samples.
        package var seriesCount = 0
        package var sampleCount = 0
        /// The size in bytes of the removed samples, estimated from their share of each metric's samples.
        package var size = 0
    }

    /// One entry for each retention rule with what that rule would remove, and a last entry for the series that match
    /// no rule.
    package var losses: [Loss]
    /// Whether there were too many series to count them all.
    package var hasMoreSeries = false
    /// The total size in bytes of the blocks that start in the requested range.
    package var storedSize = 0
}

/// A change of retention that already hides samples from queries, but does not remove them from blocks yet.
package struct PendingRetention: Sendable {
    /// The earlier policies that still keep the samples; never empty.
    package let earlier: [RetentionHistory.Earlier]
    /// Whether a compactor has seen the change.
    ///
    /// If no compactor has seen it, the delay before the removal has not begun. The `until` times in ``earlier`` are
    /// then only lower bounds.
    package let isRecorded: Bool
}

extension StorageReader {
    /// The pending change of retention; nil if no earlier policy delays a removal.
    ///
    /// - Throws: ``QueryError``.
    package func pendingChange(
        to policy: RetentionPolicy,
        of tenant: TenantID
    ) async throws -> PendingRetention? {
        try await QueryError.translating {
            let history = try await retentionStore.history(of: tenant)
            let earlier = try history.recording(policy).holdingBack(policy) {
                try Parser.storedMatchers($0)
            }
            guard !earlier.isEmpty else { return nil }
            return PendingRetention(earlier: earlier, isRecorded: history.ends(with: policy))
        }
    }

    /// Counts the samples that a policy would remove from blocks, without removing anything.
    ///
    /// - Parameters:
    ///   - range: A block is counted only if its first sample is in this range.
    ///   - now: Milliseconds since the Unix epoch.
    /// - Throws: ``QueryError``.
    package func preview(
        _ policy: RetentionPolicy,
        of tenant: TenantID,
        in range: TimeRange,
        at now: Int64
    ) async throws -> RetentionPreview {
        let subject = QuerySubject(
            .cardinality,
            TenantSet(tenant),
            matching: policy.rules.map(\.matchers),
            in: range
        )
        return try await gate.run(subject) {
            read in
            try read.charge(policy.rules.map(\.matchers))
            let cutoffs = policy.cutoffs(at: now)
            let blocks = try await self.blocks(of: tenant, startingIn: range, read)
            var tally = LossTally(cutoffs, maximumSeries: gate.settings.maximumCountedSeries)
            let old = blocks.filter { $0.range.start < cutoffs.latest }
            try await self.forEach(old, read) { block, sizes in
                let pages = cutoffs.expired(at: block.record.range.start)
                    .labelPages(in: block.directory)
                tally.begin(block, sizes)
                try await read.blockReader().forEachSeries(
                    of: block,
                    matching: [],
                    in: pages,
                    memory: read.memory
                ) {
                    try await self.count($0, of: block, &tally, read)
                }
            }
            var preview = tally.preview
            preview.storedSize = blocks.reduce(0) { $0 + $1.size }
            return preview
        }.value
    }

    /// The maximum number of series whose samples are in memory at a time.
    private static let seriesPerStep = 2048

    private func count(
        _ series: [BlockSeries],
        of block: LocatedBlock,
        _ tally: inout LossTally,
        _ read: TenantRead
    ) async throws {
        let (cutoffs, range, known) = (tally.cutoffs, block.record.range, tally.seriesCount)
        let rules = try await read.compute {
            try read.giveWay()
            var builder = BlockSeriesLabels()
            return series.map { cutoffs.rule(of: builder.labels(of: $0)) }
        }
        /// The series whose cutoff lies inside the block; only these have to be decoded.
        var cut: [Int] = []
        for (index, rule) in rules.enumerated() where cutoffs.times[rule] > range.start {
            if cutoffs.times[rule] >= range.end {
                tally.add(series[index].sampleCount, of: series[index], to: rule)
            } else {
                cut.append(index)
            }
        }
        for start in stride(from: 0, to: cut.count, by: Self.seriesPerStep) {
            let step = Array(cut[start...].prefix(Self.seriesPerStep))
            let times = step.map { cutoffs.times[rules[$0]] }
            let counts = try await counts(
                of: step.map { series[$0] },
                before: times,
                block,
                read
            )
            for (index, count) in zip(step, counts) {
                tally.add(count, of: series[index], to: rules[index])
            }
        }
        try read.memory.charge(40 * (tally.seriesCount - known))
    }

    /// For each series, the number of its samples that are older than the timestamp at the same index in `times`.
    private func counts(
        of series: [BlockSeries],
        before times: [Int64],
        _ block: LocatedBlock,
        _ read: TenantRead
    ) async throws -> [Int] {
        let memory = read.memory.part()
        defer { extendLifetime(memory) }
        let tables = BlockSelection(
            directory: block.directory,
            matchers: [],
            seed: TenantSeed(block.record.tenant)
        ).tables
        let loaded = try await read.blockReader().load(
            [StoredSelection(block: block, series: series, tables: tables)],
            [series],
            memory: memory,
            check: read.check
        )[0]
        return try await read.compute {
            var samples = SampleColumns()
            return try times.enumerated().map { index, time in
                try read.giveWay()
                samples.removeAll()
                try loaded.decode(index, .all, into: &samples)
                return samples.timestamps.count { $0 < time }
                    + samples.histograms.timestamps.count { $0 < time }
            }
        }
    }
}

/// Adds up the series, samples and bytes that the retention policy would remove.
private struct LossTally {
    let cutoffs: RetentionCutoffs
    private let maximumSeries: Int
    private var counts: RetentionPreview
    private var sizes: [Double]
    private var known: Set<Fingerprint> = []
    /// For each metric of the current block, one past its last row.
    private var endRows: [Int64] = []
    /// For each metric of the current block, the size of one sample in bytes.
    private var sampleSizes: [Double] = []

    init(_ cutoffs: RetentionCutoffs, maximumSeries: Int) {
        self.cutoffs = cutoffs
        self.maximumSeries = maximumSeries
        counts = RetentionPreview(losses: cutoffs.times.map { _ in .init() })
        sizes = cutoffs.times.map { _ in 0 }
    }

    var seriesCount: Int { known.count }

    var preview: RetentionPreview {
        var preview = counts
        for (rule, size) in sizes.enumerated() { preview.losses[rule].size = Int(size.rounded()) }
        return preview
    }

    mutating func begin(_ block: LocatedBlock, _ sizes: [Int]) {
        let metrics = block.directory.metrics
        endRows = metrics.reduce(into: []) { $0.append(($0.last ?? 0) + Int64($1.seriesCount)) }
        sampleSizes = zip(sizes, metrics).map { Double($0) / Double(max(1, $1.sampleCount)) }
    }

    mutating func add(_ sampleCount: Int, of series: BlockSeries, to rule: Int) {
        guard sampleCount > 0 else { return }
        counts.losses[rule].sampleCount += sampleCount
        let metric = endRows.partitioningIndex { $0 > series.row }
        if metric < endRows.count {
            sizes[rule] += Double(sampleCount) * sampleSizes[metric]
        }
        guard !known.contains(series.fingerprint) else { return }
        if known.count < maximumSeries {
            known.insert(series.fingerprint)
            counts.losses[rule].seriesCount += 1
        } else {
            counts.hasMoreSeries = true
        }
    }
}
