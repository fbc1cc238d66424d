internal import MetricsModel
internal import PromQL

/// Counts events in any range, a few days at a time: from recordings if they exist, otherwise from the raw series.
struct TrafficCounter: Sendable {
    let storage: any TrafficStorage

    /// The longest range, in milliseconds, that is counted from the raw series even if recordings exist.
    ///
    /// The raw series are preferred because they are more exact than recordings. Recordings are still used if the raw
    /// series have no samples at the start of the range, or if samples in the range may have been removed.
    static let shortRange = 6 * Slots.hour
    /// The length of an alert's window, and the short lookback for a second attempt if counting such a window fails.
    ///
    /// Both are in milliseconds. The second attempt needs only the last eight minutes of samples, which the ingesters
    /// usually hold, so alerts keep working while the store is unavailable. The exception is the time just after a
    /// flush, when ingesters may hold only the samples of the last `ingester.flushDelay` (five minutes by default).
    private static let alert = (window: 5 * Slots.minute, lookback: 3 * Slots.minute)

    /// Rejects a range if its timestamps could overflow, or if it is so long that counting would be slow even without
    /// samples.
    static func check(_ range: ClosedRange<Int64>) throws {
        guard range.lowerBound > -(1 << 50), range.upperBound < 1 << 50,
            (1...3700 * Slots.day).contains(range.length)
        else {
            throw TrafficError(
                "the range for counting requests must be longer than 0, and at most ten years long"
            )
        }
    }

    func count(_ selection: TrafficSelection, in slots: Slots) async throws -> TrafficCounts {
        let range = slots.range
        try Self.check(range)
        guard range.length > 4 * Slots.day else {
            return try await countInOrder(selection, in: slots)
        }
        // The halves of a long range are counted on two cores.
        let middle = (range.lowerBound + range.length / 2).roundedDown(to: Slots.day) + Slots.day
        return try await withThrowingTaskGroup(of: TrafficCounts.self) { group in
            group.addTask {
                try await countInOrder(selection, in: slots.cut(to: middle...range.upperBound))
            }
            var counts = TrafficCounts(slots, in: storage.memory)
            try counts.add(
                try await countInOrder(selection, in: slots.cut(to: range.lowerBound...middle))
            )
            for try await later in group { try counts.add(later) }
            return counts
        }
    }

    private func countInOrder(
        _ selection: TrafficSelection,
        in slots: Slots
    ) async throws -> TrafficCounts {
        let range = slots.range
        guard selection.kind == .istio,
            let recording = Recording.ofMesh.first(where: { $0.id == selection.measure.rawValue })
        else { return try await countSent(selection, in: slots) }
        var sent: TrafficCounts?
        if range.length <= Self.shortRange { sent = try await countSent(selection, in: slots) }
        let reader = RecordingReader(recording: recording, storage: storage)
        if var sent, sent.sampled.contains(range.lowerBound) {
            let removals = try? await reader.removals(around: range)
            if removals == nil { sent.addDoubt(TrafficCounts.unreadPast) }
            if removals?.concern(range) != true { return sent }
        }
        let recorded = try await reader.times(within: range)
        if let sent, recorded.isEmpty { return sent }
        return try await reader.count(recorded, of: slots, matching: selection.matchers) {
            try await countSent(selection, in: $0)
        }
    }

    /// Counts from the raw series that clients have sent, without using recordings.
    func countSent(_ selection: TrafficSelection, in slots: Slots) async throws -> TrafficCounts {
        var counts = TrafficCounts(slots, in: storage.memory)
        let sources = try selection.sources()
        await counts.noteRemovals(of: sources, in: storage)
        try await counts.addInParts(slots.range, from: storage, sources: sources) {
            try await checkingScrapes(in: countPart(selection, $0, $1))
        }
        return counts
    }

    /// Adds a warning for the times at which an ignored excess may come from a pod that could not be scraped.
    private func checkingScrapes(in counts: TrafficCounts) async -> TrafficCounts {
        var counts = counts
        let failing = try? await counts.ignoredExcess.timesWithFailedScrapes(in: storage)
        for span in (failing ?? counts.ignoredExcess.allTimes).spans {
            counts.addDoubt(
                failing == nil ? IgnoredExcess.unchecked : IgnoredExcess.warning,
                in: span
            )
        }
        return counts
    }

    private func countPart(
        _ selection: TrafficSelection,
        _ slots: Slots,
        _ memory: MemoryAccount
    ) async throws -> TrafficCounts {
        let matchers = try selection.storedMatchers()
        // A pod that seems new may have been scraped before. For example, it may have called other workloads, or it may
        // have samples from before an outage. To find out, a second count reads all series with a longer lookback.
        // Measures with histogram buckets skip the second count, because it would be too slow.
        let all = TrafficSelection(kind: selection.kind, measure: selection.measure)
        let check = BirthCheck(
            storage: storage,
            sources: try selection.sources(),
            lookbackSources: selection.measure.hasBuckets ? nil : try all.sources(),
            unscraped: SeriesCounting.unscraped(selection.measure)
        )
        do {
            return try await check.count(slots) { times, hasLongerLookback in
                try await count(
                    selection,
                    from: hasLongerLookback && selection.measure != .attempts ? [[]] : matchers,
                    times,
                    memory
                )
            }
        } catch  where slots.range.length <= Self.alert.window {
            var counts = try await count(
                selection,
                from: matchers,
                CountingTimes(slots, lookback: Self.alert.lookback, now: storage.now),
                memory
            )
            counts.addDoubt(TrafficCounts.unreadPast)
            return counts
        }
    }

    private func count(
        _ selection: TrafficSelection,
        from selectors: [[LabelMatcher]],
        _ times: CountingTimes,
        _ memory: MemoryAccount
    ) async throws -> TrafficCounts {
        let use = times.summaryUse
        var sources: [(StoredMetric, [any SeriesSource])] = []
        for metric in selection.kind.metrics(of: selection.measure) {
            var parts: [any SeriesSource] = []
            for matchers in selectors {
                let source = try await storage.series(
                    [.metric(metric.name)] + matchers,
                    in: times.samples,
                    use: metric.form == .rate ? nil : use,
                    memory: memory
                )
                if source.count > 0 { parts.append(source) }
            }
            if !parts.isEmpty { sources.append((metric, parts)) }
        }
        guard !sources.isEmpty else { return TrafficCounts(times.slots, in: memory) }
        return try await storage.compute { [sources] check in
            var counting = SeriesCounting(selection, times, in: memory)
            return try counting.run(sources, check: check)
        }
    }
}
