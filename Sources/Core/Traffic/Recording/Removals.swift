package import MetricsModel

/// The times at which a recording may have events that the stored series no longer have.
package struct Removals: Sendable {
    /// Earlier samples may have expired; milliseconds since the Unix epoch.
    package var expiredUntil = Int64.min
    package var deleted: [TimeRange] = []

    package init() {}

    /// Whether a span may lack samples, or its first samples may repeat the events of removed ones.
    func concern(_ span: ClosedRange<Int64>) -> Bool {
        let range = TimeRange(
            after: span.lowerBound - CounterReading.longestPause...span.upperBound
        )
        return expiredUntil > range.start || deleted.contains(where: range.overlaps)
    }
}
