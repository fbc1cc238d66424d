internal import MetricsModel

/// Checks, while a recording is read, whether the hours being read are outdated and still have to be corrected by the
/// recorder.
struct RecordingCheck {
    let reader: RecordingReader

    /// The maximum number of unchecked days whose sample counts are compared.
    ///
    /// If there are more unchecked days, the check assumes that their samples have changed.
    private static let maximumDays = 10
    /// The maximum number of samples to compare; once it is reached, the check assumes that the remaining days have
    /// changed.
    ///
    /// The first two days are always compared.
    private static let maximumSamples = 5e7

    /// Whether the source samples may have changed in or between the `recorded` spans, or in the month before them.
    ///
    /// Times outside the spans matter because the events of a gap in a series are recorded in the hour after the gap.
    func mayBeOutdated(_ recorded: [ClosedRange<Int64>]) async throws -> Bool {
        guard let first = recorded.first?.lowerBound, let last = recorded.last?.upperBound,
            first < last
        else { return false }
        let earlier = first - CountingTimes.longestEffect
        let start = min(
            last,
            max(earlier, try await reader.earliestTime(inStepsOf: Slots.hour, near: earlier...last))
        )
        let hours =
            start.roundedDown(to: Slots.hour)...(last - 1).roundedDown(to: Slots.hour) + Slots.hour
        let spans = try await UncheckedDays(in: hours, inMemoryUntil: hours.upperBound, reader)
            .spans
            .map { $0.clamped(to: hours) }.filter { $0.length > 0 }
        guard spans.count <= Self.maximumDays else { return true }
        var sampleCount = 0.0
        for (index, span) in spans.enumerated() {
            guard index < 2 || sampleCount < Self.maximumSamples else { return true }
            let removals = try await reader.removals(around: span)
            guard try await reader.deletedCounts(in: span, besides: removals).isEmpty else {
                return true
            }
            for hour in try await SourceHour.all(in: span, reader)
            where hour.sampleCount > 0 && !removals.hasCutoff(near: hour.span) {
                if hour.hasGrown || hour.hasLostSamples { return true }
                sampleCount += hour.sampleCount
            }
        }
        return false
    }
}
