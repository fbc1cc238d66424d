internal import MetricsModel

/// Describes the end of a series, for a comparison with the series that continue.
extension Lifetime {
    /// Senders remove an idle series after five minutes or more, so it has no event in this time before its end.
    private static let shortestExpiry = 4 * Slots.minute

    /// The tolerance for the time of a scrape, in milliseconds.
    var margin: Int64 { (interval ?? Slots.minute) / 2 }

    /// The milliseconds by which the timestamps of one scrape may differ.
    ///
    /// Some OpenTelemetry SDKs read the clock again for each metric of an export.
    var timeTolerance: Int64 { min(1000, margin / 2) }

    /// Whether the last event is too close to the last sample for the series to have expired.
    ///
    /// - Parameter interval: The scrape interval of the target.
    func isBusyAtEnd(interval: Int64, _ times: CountingTimes) -> Bool {
        // The first sample that was read is an event only if the series began with it.
        let isNew = start - times.samples.start > 2 * interval
        return max(isNew ? start : .min, lastChange) > span.upperBound - Self.shortestExpiry
    }

    /// Shortens a span that begins with a scrape to the times of its later scrapes.
    ///
    /// When missing samples arrive, the hour before them is not recorded again, so it would keep their warning.
    func scrapes(in span: ClosedRange<Int64>) -> ClosedRange<Int64> {
        min(span.lowerBound + (interval ?? 0) * 9 / 10, span.upperBound - 1)...span.upperBound
    }
}
