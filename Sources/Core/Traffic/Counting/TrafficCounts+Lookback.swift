internal import MetricsModel

extension TrafficCounts {
    /// The warning for a failed read of the past; it is no error, so that alerts work while the store is unavailable.
    static let unreadPast: ByteString =
        "Earlier samples could not be read when this time was counted, so the counts may be too high or too low."

    /// Checks whether the targets and series that seem to be new have only paused, and corrects the counts or warns.
    ///
    /// - Parameters:
    ///   - unscraped: The warning for a target that returns.
    ///   - recount: Counts with a lookback of at least a day; nil if that would take too long.
    func checkingBirths(
        of sources: [[LabelMatcher]],
        in storage: any TrafficStorage,
        unscraped: ByteString,
        recount: (() async throws -> TrafficCounts)?
    ) async throws -> TrafficCounts {
        var counts = self
        if let recount {
            guard let isNeeded = try? await needsLongerLookback(of: sources, in: storage) else {
                counts.doubts.insert(Self.unreadPast)
                return counts
            }
            if isNeeded { counts = try await recount() }
        }
        let start = slots.range.lowerBound
        do {
            for time in try await counts.newTargets.returns(of: sources, before: start, in: storage)
            {
                counts.addDoubt(unscraped, at: time)
            }
            var returns = try await counts.newSeries.returns(inMonthBefore: start, storage)
            if recount == nil {
                returns += try await newSeries.returns(inDayBefore: start, storage)
            }
            for time in returns { counts.addDoubt(HiddenResets.warning, at: time) }
        } catch {
            counts.doubts.insert(Self.unreadPast)
        }
        return counts
    }

    private func needsLongerLookback(
        of sources: [[LabelMatcher]],
        in storage: any TrafficStorage
    ) async throws -> Bool {
        let start = slots.range.lowerBound
        if hasUnexplainedBirths { return true }
        if try await !newSeries.returns(inDayBefore: start, storage).isEmpty { return true }
        return try await newTargets.hasRecentSamples(of: sources, before: start, in: storage)
    }
}
