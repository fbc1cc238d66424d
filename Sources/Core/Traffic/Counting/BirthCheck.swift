internal import MetricsModel
internal import PromQL

/// Repeats a count if further samples show that a series that seemed new has only paused, or the reverse.
struct BirthCheck {
    let storage: any TrafficStorage
    /// The selectors of the series that are counted.
    let sources: [[LabelMatcher]]
    /// The selectors whose samples a longer lookback has to reach; nil if such a count would take too long.
    let lookbackSources: [[LabelMatcher]]?
    /// The warning for a target that returns.
    let unscraped: ByteString

    func count(
        _ slots: Slots,
        _ count: (CountingTimes, _ hasLongerLookback: Bool) async throws -> TrafficCounts
    ) async throws -> TrafficCounts {
        var (times, isLonger, hasAllRemovals) = (CountingTimes(slots), false, true)
        func readRemovals() async {
            let removals = try? await storage.removals(of: sources, in: times.samples)
            times.removals = removals ?? Removals()
            hasAllRemovals = hasAllRemovals && removals != nil
        }
        await readRemovals()
        var counts = try await count(times, isLonger)
        if let lookbackSources {
            guard let isNeeded = try? await needsLongerLookback(counts) else {
                return unchecked(counts)
            }
            if isNeeded {
                let lookback = try await storage.lookback(
                    of: lookbackSources,
                    before: slots.range.lowerBound
                )
                (times, isLonger) = (CountingTimes(slots, lookback: lookback), true)
                await readRemovals()
                counts = try await count(times, isLonger)
            }
        }
        let memory = storage.memory.part()
        defer { withExtendedLifetime(memory) {} }
        guard let returns = try? await returns(in: counts),
            let scrapes = try? await storage.scrapes(
                of: counts.vanishedTargets,
                in: times.samples,
                memory: memory
            )
        else { return unchecked(counts) }
        if !returns.series.isEmpty || !scrapes.isEmpty {
            (times.returns, times.scrapes) = (returns.series, scrapes)
            counts = try await count(times, isLonger)
        }
        for time in returns.targets { counts.addDoubt(unscraped, at: time) }
        for series in returns.series.values where !returns.targets.contains(series.gap.upperBound) {
            counts.addDoubt(series.warning, at: series.gap.upperBound)
        }
        return returns.isComplete && hasAllRemovals ? counts : unchecked(counts)
    }

    private func needsLongerLookback(_ counts: TrafficCounts) async throws -> Bool {
        let start = counts.slots.range.lowerBound
        if counts.hasUnexplainedBirths { return true }
        return try await counts.newTargets.hasRecentSamples(of: sources, before: start, in: storage)
    }

    /// The times at which targets return from before the lookback, and the series that do.
    private func returns(
        in counts: TrafficCounts
    ) async throws -> (targets: Set<Int64>, series: [Labels: NewSeries.Return], isComplete: Bool) {
        let start = counts.slots.range.lowerBound
        let targets = try await counts.newTargets.returns(of: sources, before: start, in: storage)
        let (series, isComplete) = try await counts.newSeries.returns(
            of: sources,
            before: start,
            withNewTargets: !targets.isEmpty,
            storage
        )
        return (Set(targets), series, isComplete)
    }

    private func unchecked(_ counts: TrafficCounts) -> TrafficCounts {
        var counts = counts
        counts.doubts.insert(TrafficCounts.unreadPast)
        return counts
    }
}
