internal import MetricsModel
internal import PromQL

extension TrafficCounts {
    /// The memory in bytes below which a part of the range counts as small, so that the next part covers more days.
    private static let smallPartSize = 24 << 20

    /// Counts a span in parts of a few days, so that the samples of only one part are in memory at a time.
    ///
    /// - Parameter sources: The selectors of the counted series. If they are given, the count skips times without data.
    ///   A time has data if a matching series has a sample in the `lookback` milliseconds before it.
    mutating func addInParts(
        _ span: ClosedRange<Int64>,
        from storage: any TrafficStorage,
        sources: [[LabelMatcher]]? = nil,
        lookback: Int64 = 0,
        _ count: (Slots, MemoryAccount) async throws -> TrafficCounts
    ) async throws {
        var (start, days) = (span.lowerBound, Int64(1))
        while start < span.upperBound {
            let isLast = span.upperBound - start <= TrafficCounter.shortRange
            let end =
                isLast
                ? span.upperBound
                : min(span.upperBound, start.roundedDown(to: Slots.day) + days * Slots.day)
            let memory = storage.memory.part()
            let part = try await count(slots.cut(to: start...end), memory)
            try add(part)
            // Make the next part longer only if this part was small but not empty. An empty part says nothing about how
            // much memory the next part needs.
            days =
                memory.peak < Self.smallPartSize && !part.flows.isEmpty
                ? min(2 * days, 16) : max(1, days / 2)
            start = end
            if part.flows.isEmpty, let sources {
                guard
                    let next = try await storage.firstHour(
                        of: sources,
                        in: end...span.upperBound,
                        lookback: lookback
                    )
                else { return }
                start = max(end, next.roundedDown(to: Slots.day))
            }
        }
    }
}
