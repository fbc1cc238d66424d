internal import MetricsModel

extension TrafficCounts {
    static let partlyExpired: ByteString =
        "Retention may have removed some of the series of this time. Their events count only if they had already been recorded."

    /// Adds warnings for the times in which deletions or retention may have removed some series of `sources`.
    ///
    /// At those times, an error ratio computed from the remaining series would be wrong. The warnings are derived from
    /// the selectors, not from the stored series, because a series that was removed entirely leaves no trace.
    ///
    /// - Parameter lookback: See ``Recording/lookback``.
    mutating func noteRemovals(
        of sources: [[LabelMatcher]],
        lookback: Int64 = 0,
        in storage: any TrafficStorage
    ) async {
        let (span, effect) = (slots.range, lookback + CounterReading.longestPause)
        let read = span.lowerBound - effect...span.upperBound
        do {
            let removals = try await storage.removals(of: sources, in: TimeRange(after: read))
            for range in removals.deleted where range.overlaps(TimeRange(after: read)) {
                let start = max(range.start, read.lowerBound) - 1
                let end = min(range.end, read.upperBound) - 1 + effect
                addDoubt(DeletedSamples.warning, in: (start...end).clamped(to: span))
            }
            // Warn only if some samples from before the retention cutoff still exist. Otherwise all series have expired
            // together, and the coverage of the counts already shows which times are missing.
            let cutoff = removals.cutoffs.reduce(removals.formerlyKeptFrom, max)
            guard cutoff > read.lowerBound + 1 else { return }
            let expired = read.lowerBound...min(cutoff - 1, read.upperBound)
            guard try await storage.hasSamples(sources, in: expired) else { return }
            let affected = expired.lowerBound...expired.upperBound + effect
            addDoubt(Self.partlyExpired, in: affected.clamped(to: span))
        } catch {
            addDoubt(Self.unreadPast)
        }
    }
}
