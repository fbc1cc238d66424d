internal import MetricsModel
internal import PromQL

/// Counts events, and counts them again if earlier samples show that some series only seemed to be new.
///
/// The second count also reads samples that block summaries omitted from the first count; see
/// ``TrafficCounts/missedCutoffs``.
struct BirthCheck {
    let storage: any TrafficStorage
    /// The selectors of the series that are counted.
    let sources: [[LabelMatcher]]
    /// The selectors that determine how far a recount looks back to decide whether a series is new.
    ///
    /// The lookback doubles from one day, up to 32 days, until it includes samples that match these selectors. This
    /// property is nil if a recount with a longer lookback would be too slow.
    let lookbackSources: [[LabelMatcher]]?
    /// The warning for a target that is scraped again after a long gap.
    let unscraped: ByteString

    private static let movedCutoffs: ByteString =
        "Late samples arrived during the count, so the newest events may be missing or wrong."

    func count(
        _ slots: Slots,
        _ count: (CountingTimes, _ hasLongerLookback: Bool) async throws -> TrafficCounts
    ) async throws -> TrafficCounts {
        let now = storage.now
        var (times, isLonger, hasAllRemovals) = (CountingTimes(slots, now: now), false, true)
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
                (times, isLonger) = (CountingTimes(slots, lookback: lookback, now: now), true)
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
        if !returns.series.isEmpty || !scrapes.isEmpty || !counts.missedCutoffs.isEmpty {
            (times.returns, times.scrapes) = (returns.series, scrapes)
            times.cutoffs = counts.missedCutoffs
            counts = try await count(times, isLonger)
        }
        // The recount has read the omitted samples around the gaps found so far. Those samples can reveal another gap,
        // around which summaries have also omitted samples. In that case, count once more.
        if !counts.missedCutoffs.isEmpty {
            times.cutoffs.formUnion(counts.missedCutoffs)
            counts = try await count(times, isLonger)
        }
        for time in returns.targets { counts.addDoubt(unscraped, at: time) }
        for series in returns.series.values where !returns.targets.contains(series.gap.upperBound) {
            counts.addDoubt(series.warning, at: series.gap.upperBound)
        }
        if !counts.missedCutoffs.isEmpty { counts.addDoubt(Self.movedCutoffs) }
        return returns.isComplete && hasAllRemovals ? counts : unchecked(counts)
    }

    private func needsLongerLookback(_ counts: TrafficCounts) async throws -> Bool {
        let start = counts.slots.range.lowerBound
        if counts.hasUnexplainedBirths { return true }
        return try await counts.newTargets.hasRecentSamples(of: sources, before: start, in: storage)
    }

    /// Finds the targets and series that seemed new in `counts` but may only have returned after a gap.
    ///
    /// - Returns: `targets` has the times at which the returning targets were scraped again. `series` has the returning
    ///   series, keyed by their labels. `isComplete` is false if the search for older or removed samples failed.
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
        counts.addDoubt(TrafficCounts.unreadPast)
        return counts
    }
}
