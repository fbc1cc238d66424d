internal import BlockFormat
internal import ClusterInterface
internal import Compaction
internal import MetricsModel

/// Stores the samples of a day that the store does not have yet.
///
/// Each block is published when it is full. So if the import of a day is interrupted, the next import only has to add
/// the rest.
struct DayWriter {
    let day: ImportDay
    let intake: DayIntake
    let metadata: [MetricMetadata]
    let settings: ImportSettings
    /// The store to write to; nil in a dry run without a store.
    let store: (any ImportStore)?
    /// See ``LiveSamples/logged``.
    let logged: [Fingerprint: TimeRange]
    /// The compaction lease of the day; nil in a dry run.
    var lease: DayLease?
    /// The current time in milliseconds since the Unix epoch.
    let now: Int64
    /// The counts of the completed blocks and of the skipped data.
    private(set) var counts = ImportCounts()
    /// The first series that was skipped because the store already has samples of that series from another source.
    private(set) var conflict: Labels?
    /// The first series that was skipped because its new samples overlap a time range in ``logged``.
    ///
    /// A stopped server's log still holds unflushed samples of the series in that range, and the import cannot compare
    /// its own samples with them.
    private(set) var unchecked: Labels?
    /// The first imported series whose values seem to mix the counters of several senders.
    private(set) var mixture: Labels?
    /// The catalog state of the day, including the newly written blocks.
    private(set) var state: DayState?

    /// - Parameter onProgress: Called with a number from 0 to 1.
    mutating func write(onProgress: (Double) -> Void) async throws {
        var state = try await DayState(of: day, in: store)
        let pending = state.deletions.first { $0.phase == .ordered && $0.range.overlaps(day.taken) }
        if let pending { throw ImportError.pendingDeletion(pending.number) }
        let deletions = try DeletionRules(state.deletions, parse: settings.parseSelector)
        // If the day is over and has no blocks yet, give the new blocks the compaction level of a merged day. Otherwise
        // give them the lower level of a merged time window, so that the compactor later merges them with the day's
        // other blocks.
        let isWhole =
            state.blocks.isEmpty && day.source.range.end <= now - settings.compaction.delay
        let level = isWhole ? CompactionPlan.dayLevel : CompactionPlan.windowLevel
        var stored = try await StoredSeries(state.blocks, in: store, deletions: deletions)
        var sorted = try SeriesJoin(intake.sorter)
        while let (encoded, added) = try await nextBlock(&sorted, &stored, deletions, onProgress) {
            var block = NewBlock(encoded, of: day.tenant, level: level)
            block.deletionsSeen = state.deletionsSeen
            if !settings.isDryRun {
                try await lease?.renew()
                block = try await settings.compaction.uploader?.place(block, from: .import) ?? block
                try await lease?.renew()
                try await store?.publish(block)
            }
            state.blocks.removeAll { $0.id == block.record.id }
            state.blocks.append(block.record)
            counts.add(added)
        }
        counts.repeated += sorted.repeated
        self.state = state
    }

    private mutating func nextBlock(
        _ sorted: inout SeriesJoin,
        _ stored: inout StoredSeries,
        _ deletions: DeletionRules,
        _ onProgress: (Double) -> Void
    ) async throws -> (EncodedBlock, ImportCounts)? {
        var builder = try SortedBlockBuilder(
            range: day.source.range,
            labelNames: intake.labelNames.values,
            version: intake.hasOtherSamples ? BlockLayout.version : BlockLayout.floatsVersion,
            compressionLevel: settings.compaction.compressionLevel
        )
        let seed = TenantSeed(day.tenant)
        let cutoffs = day.limits.retentionPolicy.cutoffs(at: now)
        var added = ImportCounts()
        while builder.seriesCount < settings.compaction.maximumSeries,
            builder.seriesCount == 0 || builder.size < settings.compaction.maximumBlockSize,
            let series = try sorted.next()
        {
            try Task.checkCancellation()
            if lease?.isDue == true { try await lease?.renew() }
            onProgress(sorted.progress)
            let (known, knownExemplars) = try await stored.find(series.labels)
            let samples = newSamples(of: series, known: known.part(in: day.taken))
            let exemplars = newExemplars(series.exemplars, known: knownExemplars, beside: samples)
            guard !samples.isEmpty else { continue }
            let fingerprint = Fingerprint(seed: seed, labels: series.labels)
            if let range = logged[fingerprint], samples.count(in: range) > 0 {
                unchecked = unchecked ?? series.labels
                counts.conflicting += samples.count
                continue
            }
            if mixture == nil, isMixture(samples, of: series.labels) { mixture = series.labels }
            try builder.add(
                labels: series.labels,
                fingerprint: fingerprint,
                samples: samples,
                exemplars: exemplars
            )
            added.exemplars += exemplars.count
            for range in deletions.hidden(of: series.labels, in: .block(seen: 0)) {
                added.undeleted += samples.count(in: range)
            }
            if day.taken.start < cutoffs.latest {
                let cutoff = cutoffs.time(of: series.labels)
                added.hidden += samples.count(in: TimeRange(start: .min, end: cutoff))
            }
        }
        guard builder.seriesCount > 0 else { return nil }
        let block = try builder.finish(metadata: metadata)
        (added.blocks, added.size) = (1, block.body.count)
        (added.series, added.samples) = (block.seriesCount, block.sampleCount)
        return (block, added)
    }

    private mutating func newSamples(
        of series: SeriesJoin.Series,
        known: SampleColumns
    ) -> SampleColumns {
        let unknown = series.replicas.map { replica in
            var samples = replica
            samples.remove(timesOf: known)
            counts.known += replica.count - samples.count
            return samples
        }
        let count = unknown.reduce(0) { $0 + $1.count }
        if !settings.mergesReplicas, !settings.interleaves,
            isOfOtherSource(series, unknown[0], than: known)
        {
            conflict = conflict ?? series.labels
            counts.conflicting += count
            return SampleColumns()
        }
        guard count > 0, settings.mergesReplicas, unknown.count > 1 || !known.isEmpty else {
            return unknown[0]
        }
        let samples = ReplicaMerge(series.labels, range: day.taken)
            .additions(to: known, from: series.replicas)
        counts.redundant += count - samples.count
        return samples
    }

    /// Whether a series seems to mix the values of several counters.
    ///
    /// A gauge that drifts upwards looks like a mix of many counters. To avoid reporting gauges, the check normally
    /// detects only a mix of two counters. It detects a mix of up to 32 if the series has a counter's name or has only
    /// histograms.
    private func isMixture(_ samples: SampleColumns, of labels: Labels) -> Bool {
        let isCounter =
            samples.values.isEmpty || ReplicaMerge(labels, range: day.taken).isNamedAsCounter
        return samples.jumpsBetweenCounters(atMost: isCounter ? 32 : 2) && !labels.areOfDeltas
    }

    /// Whether the samples seem to come from a different source than the stored samples.
    ///
    /// This is assumed in two cases. The first is that imported and stored values differ at equal timestamps. The
    /// second is that the timestamps mostly differ: more imported samples fall between stored samples than coincide
    /// with them. Imported samples that fill a gap in the stored series are not counted.
    private func isOfOtherSource(
        _ series: SeriesJoin.Series,
        _ unknown: SampleColumns,
        than known: SampleColumns
    ) -> Bool {
        if !known.isEmpty, Self.contradicts(series.replicas[0], known) { return true }
        guard !unknown.isEmpty, !series.labels.areOfDeltas, case let times = known.allTimestamps,
            let first = times.first, let last = times.last
        else { return false }
        let span = TimeRange(start: first, end: last)
        let shared = series.replicas[0].count - unknown.count
        guard unknown.count(in: span) > shared else { return false }
        let filling = ReplicaMerge(series.labels, range: day.taken).additions(
            to: known,
            from: series.replicas
        )
        // A sample at the edge of a gap may be too close to a stored sample to be in `filling`. It then looks like a
        // sample from another source, so allow for two such samples.
        return unknown.count(in: span) - filling.count(in: span) > shared + 2
    }

    /// Whether the imported and stored floats at equal timestamps disagree.
    ///
    /// A pair of floats differs if rounding cannot explain the difference. The result is true if at least ten pairs
    /// differ, and they make up at least half of all pairs.
    private static func contradicts(_ samples: SampleColumns, _ known: SampleColumns) -> Bool {
        var (index, equal, different) = (0, 0, 0)
        for (time, value) in zip(samples.timestamps, samples.values) {
            while index < known.timestamps.count, known.timestamps[index] < time { index += 1 }
            guard index < known.timestamps.count, known.timestamps[index] == time else { continue }
            if abs(value - known.values[index]) > 1e-6 * abs(value) {
                different += 1
            } else {
                equal += 1
            }
        }
        return different >= max(10, equal)
    }

    /// Returns the exemplars that are not stored yet and lie near `samples` in time.
    ///
    /// A block cannot hold an exemplar that lies more than ``BlockExemplars/maximumDistance`` before its first sample
    /// or after its last one.
    private mutating func newExemplars(
        _ exemplars: [Exemplar],
        known: [Exemplar],
        beside samples: SampleColumns
    ) -> [Exemplar] {
        guard !exemplars.isEmpty else { return [] }
        let known = Set(known)
        let unknown = exemplars.filter { !known.contains($0) }
        let times = samples.allTimestamps
        var kept: [Exemplar] = []
        if let first = times.first, let last = times.last {
            let near = BlockExemplars.times(around: first...last)
            kept = unknown.filter { near.contains($0.timestamp) }
        }
        counts.lostExemplars += unknown.count - kept.count
        return kept
    }
}
