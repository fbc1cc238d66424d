internal import MetricsModel

/// The recorded hours that a ``RecordingRound`` has to count again because earlier samples have changed.
///
/// If a series has a gap, the events during the gap are recorded in the hour of the first sample after the gap. New
/// samples within the gap therefore change the counts of that later hour.
///
/// A round handles these later hours first, and only then the hours whose own samples have changed. The hours with
/// changed samples thus stay marked as unchecked until all work is done. If the process restarts in between, the next
/// round still finds the unchecked hours, and derives the later hours from them again.
struct AffectedHours: Sendable {
    /// The hours whose recorded counts must be corrected, because samples were added before them.
    var toCorrect: ClosedRange<Int64> = 0...0
    /// The hours to compare with a new count, because samples may have been both added and removed before them.
    ///
    /// The new count may be less accurate than the recorded one, so a difference only adds a warning.
    var toCompare: ClosedRange<Int64> = 0...0

    /// Sets ``toCorrect`` to the next hours that new samples in `span` can affect; returns false if none are left.
    ///
    /// The new samples can change counts only up to ``CountingTimes/longestEffect`` after `span`. Beyond that time,
    /// they can only add a warning to an hour in which a series reappears.
    mutating func findCorrections(
        after span: ClosedRange<Int64>,
        within bounds: ClosedRange<Int64>,
        _ reader: RecordingReader
    ) async throws -> Bool {
        let open = (max(span.upperBound, toCorrect.upperBound)...Int64.max).clamped(to: bounds)
        let end = span.upperBound + CountingTimes.longestEffect
        var hours = try await Self.recorded(in: open, until: end, reader)
        if hours == nil {
            hours = try await Self.untilReturns(of: span, after: span.upperBound, in: open, reader)
        }
        toCorrect = hours ?? toCorrect
        return hours != nil
    }

    /// Sets ``toCompare`` to the next hours to compare with a new count; returns false if none are left.
    ///
    /// The hours to compare end once every series with samples in `span` has had its first sample after `start`. If
    /// a series has a gap before that sample, the events during the gap are recorded in the hour of that sample.
    ///
    /// - Parameter start: The time at which the search begins. The round compares the hours between `span` and this
    ///   time anyway.
    mutating func findComparisons(
        after span: ClosedRange<Int64>,
        from start: Int64,
        within bounds: ClosedRange<Int64>,
        _ reader: RecordingReader
    ) async throws -> Bool {
        let open = (max(start, toCompare.upperBound)...Int64.max).clamped(to: bounds)
        let hours = try await Self.untilReturns(of: span, after: start, in: open, reader)
        toCompare = hours ?? toCompare
        return hours != nil
    }

    /// Returns the part of `open` that runs from its first recorded hour until all series with samples in `span` have
    /// reappeared.
    ///
    /// A series reappears with its first sample after `start`.
    private static func untilReturns(
        of span: ClosedRange<Int64>,
        after start: Int64,
        in open: ClosedRange<Int64>,
        _ reader: RecordingReader
    ) async throws -> ClosedRange<Int64>? {
        guard let hours = try await recorded(in: open, until: .max, reader) else { return nil }
        let end = try await reader.storage.latestReturn(
            of: reader.recording.sources,
            from: span,
            in: start...hours.upperBound
        )
        return end > hours.lowerBound ? hours.clamped(to: .min...end) : nil
    }

    /// Returns the part of `open` from its first recorded hour to `end`; nil if `open` has no recorded hour before
    /// `end`.
    private static func recorded(
        in open: ClosedRange<Int64>,
        until end: Int64,
        _ reader: RecordingReader
    ) async throws -> ClosedRange<Int64>? {
        let (span, marks) = (
            open.clamped(to: .min...end), reader.recording.selector(Recording.hoursName)
        )
        return try await reader.storage.firstHour(of: [marks], in: span).map {
            $0...span.upperBound
        }
    }
}
