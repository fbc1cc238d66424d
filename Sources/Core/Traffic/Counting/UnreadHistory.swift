internal import MetricsModel
internal import PromQL

/// Finds out whether series that seem to be new may have had samples that a count cannot read.
///
/// A sample cannot be read if it is older than the longest lookback, or if it was deleted, was lost or has expired.
struct UnreadHistory {
    let storage: any TrafficStorage
    /// The selectors of the series that are counted.
    let sources: [[LabelMatcher]]
    /// The earliest time from which a count reads samples; see ``CountingTimes/longestLookback``.
    let lookbackStart: Int64

    static let warning: ByteString =
        "Some counters were counted as new, but may have had earlier samples that were removed or are more than 32 days older. The counts may be too high."

    /// For each series that may have had unreadable samples, returns the latest possible time of those samples.
    ///
    /// - Parameter lookups: Maps each series without samples in the lookback to the labels to search for in older
    ///   blocks.
    func ends(
        of starts: NewSeries.Starts,
        lookups: [Labels: Labels]
    ) async throws -> [Labels: Int64] {
        let older = try await storage.existing(
            among: Set(lookups.values),
            in: Self.history(until: lookbackStart)
        )
        var ends = lookups.compactMapValues { older.contains($0) ? lookbackStart : nil }
        for (end, series) in try await seriesByLastRemoval(starts, lookups: lookups) {
            // Check whether the targets had already been scraped by the time of the deletion, expiry or loss. That
            // event may have removed all their earlier samples, so samples in the hour after the event count as
            // evidence too.
            let targets = try await targets(of: series, in: Self.history(until: end + Slots.hour))
            for labels in series where targets.contains(labels.keeping(Instrument.targetLabels)) {
                ends[labels] = max(end, lookbackStart)
            }
        }
        return ends
    }

    /// Groups the series by the end time of the last deletion, expiry or loss that may have removed their samples.
    private func seriesByLastRemoval(
        _ starts: NewSeries.Starts,
        lookups: [Labels: Labels]
    ) async throws -> [Int64: [Labels]] {
        guard let last = starts.values.map(\.time).max() else { return [:] }
        let removals = try await storage.removals(
            of: [LabelMatcher.selector(including: Array(starts.keys))],
            in: Self.history(until: last)
        )
        // Check only for losses before the lookback, because losses within it have their own warning.
        let hasLoss = await storage.lossWarning(in: Self.history(until: lookbackStart)) != nil
        let cutoffs = removals.cutoffs.filter { $0 > 0 } + (hasLoss ? [lookbackStart] : [])
        guard !cutoffs.isEmpty || !removals.deletions.isEmpty else { return [:] }
        let memory = storage.memory.part()
        return try await storage.compute { check in
            let times = try removals.deletions.times(
                of: starts.map { [$0.key] },
                memory,
                check: check
            )
            return zip(starts, times).reduce(into: [:]) { groups, entry in
                let ((labels, start), deletedTimes) = entry
                let deleted = deletedTimes.spans.filter { $0.lowerBound < start.time }
                    .map { min($0.upperBound, last) }
                // Ignore a retention cutoff if the series appears long after the cutoff and has a low first value,
                // which is typical of a new counter of failures.
                //
                // A cutoff still counts if it is up to a minute later than the series' first sample. The cutoff
                // advances with the clock, and may have moved since that sample was read.
                let expired = cutoffs.filter {
                    lookups[labels] != nil && !start.hasNewTarget && $0 <= start.time + Slots.minute
                        && (start.isBurst || start.time - $0 <= CounterReading.longestPause)
                }
                if let end = (deleted + expired.map { min($0, start.time) - 1 }).max() {
                    groups[end, default: []].append(labels)
                }
            }
        }
    }

    /// Returns the targets of `series` for which any selector of ``sources`` has samples in `range`.
    private func targets(of series: [Labels], in range: TimeRange) async throws -> Set<Labels> {
        let wanted = Set(series.map { $0.keeping(Instrument.targetLabels) })
        var found: Set<Labels> = []
        for source in sources {
            for selector in try LabelMatcher.selectors(including: wanted.subtracting(found)) {
                let stored = try await storage.seriesLabels(source + selector, in: range)
                found.formUnion(stored.map { $0.keeping(Instrument.targetLabels) })
            }
        }
        return found.intersection(wanted)
    }

    private static func history(until time: Int64) -> TimeRange {
        TimeRange(start: TimeRange.all.start, end: time + 1)
    }
}
