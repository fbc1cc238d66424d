package import MetricsModel

/// The times at which a recording may have events that the stored series no longer have.
package struct Removals: Sendable {
    /// The times before which the retention or one of its rules removes samples, in milliseconds since the Unix epoch.
    package var cutoffs: [Int64] = []
    /// All earlier samples of a single selector have expired, whatever their other labels are.
    package var keptFrom = Int64.min
    package var deleted: [TimeRange] = []

    package init() {}

    /// Earlier samples may have expired.
    var expiredUntil: Int64 { cutoffs.max() ?? .min }

    /// Whether a span may lack samples, or its first samples may repeat the events of removed ones.
    func concern(_ span: ClosedRange<Int64>) -> Bool {
        let range = TimeRange(
            after: span.lowerBound - CounterReading.longestPause...span.upperBound
        )
        return expiredUntil > range.start || deleted.contains(where: range.overlaps)
    }

    /// Whether a retention cutoff lies near an hour, where old series look new because their earlier samples have expired.
    func hasCutoff(near hour: ClosedRange<Int64>) -> Bool {
        cutoffs.contains {
            hour.lowerBound - Slots.hour...hour.upperBound + Recording.interval ~= $0
        }
    }
}
