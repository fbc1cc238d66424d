internal import MetricsModel

/// Describes the end of a series, for a comparison with the series that continue.
extension Lifetime {
    /// The shortest time in milliseconds for which a series must have been idle to be considered expired.
    ///
    /// The idle time runs from the series' last event to its last sample. If a series ends after a shorter idle time,
    /// ``isBusyAtEnd(interval:_:)`` assumes that the sender did not remove it for being idle.
    private static let shortestExpiry = 4 * Slots.minute

    /// The tolerance for the time of a scrape, in milliseconds.
    var margin: Int64 { (interval ?? Slots.minute) / 2 }

    /// The milliseconds by which the timestamps of one scrape may differ.
    ///
    /// Some OpenTelemetry SDKs read the clock again for each metric of an export.
    var timeTolerance: Int64 { min(1000, margin / 2) }

    /// Whether the last event is so close to the last sample that the sender cannot have removed the series for being
    /// idle.
    ///
    /// - Parameter interval: The scrape interval of the target in milliseconds.
    func isBusyAtEnd(interval: Int64, _ times: CountingTimes) -> Bool {
        // The first sample that was read counts as an event only if the series is new. It does not count if the series
        // already existed before the range that was read.
        let isNew = start - times.samples.start > 2 * interval
        return max(isNew ? start : .min, lastChange) > span.upperBound - Self.shortestExpiry
    }

    /// Returns the part of `span` that should get a warning about missing samples.
    ///
    /// `span` must start at the last scrape before a gap. The result starts later, shortly before the first missing
    /// scrape, so that the warning does not reach back into the hour before the missing samples. That hour is not
    /// recorded again when the samples arrive, so a warning in that hour would never be removed.
    func scrapes(in span: ClosedRange<Int64>) -> ClosedRange<Int64> {
        min(span.lowerBound + (interval ?? 0) * 9 / 10, span.upperBound - 1)...span.upperBound
    }
}
