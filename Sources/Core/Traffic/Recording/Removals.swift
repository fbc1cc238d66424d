internal import MetricsModel

/// The times at which a recording may have events that the stored series no longer have.
package struct Removals: Sendable {
    /// The times before which a current or former retention removes samples, in milliseconds since the Unix epoch.
    package var cutoffs: [Int64] = []
    /// The time before which all samples of the selectors have expired, whatever other labels their series have.
    package var keptFrom = Int64.min
    /// The time before which a former retention policy has removed whole blocks.
    ///
    /// Unlike ``cutoffs``, it only causes a warning and does not protect recorded hours from correction. So recordings
    /// are still corrected step by step while samples of that time are imported.
    package var formerlyKeptFrom = Int64.min
    /// Changes whenever the retention policy does.
    package var retentionDigest: Int64 = 0
    package var deletions: [DeletedSamples] = []
    /// A removed sample also affects the counts of this many milliseconds after it; see ``Recording/lookback``.
    var lookback: Int64 = 0

    package init() {}

    var deleted: [TimeRange] { deletions.map(\.range) }

    /// Counts of earlier times may need samples that have expired.
    var expiredUntil: Int64 { (cutoffs.max() ?? .min) + lookback }

    /// Whether a span may lack samples, or its first samples may repeat the events of removed ones.
    ///
    /// - Parameter hasAllSeries: Whether no series is missing; a retention then matters only near its cutoff.
    func concern(_ span: ClosedRange<Int64>, hasAllSeries: Bool = false) -> Bool {
        let range = TimeRange(
            after: span.lowerBound - lookback - CounterReading.longestPause...span.upperBound
        )
        let mayBeExpired =
            cutoffs.contains { $0 > range.start } && (!hasAllSeries || hasCutoff(near: span))
        return mayBeExpired || deleted.contains(where: range.overlaps)
    }

    /// Whether a retention cutoff lies near an hour, where old series look new because their earlier samples have expired.
    func hasCutoff(near hour: ClosedRange<Int64>) -> Bool {
        cutoffs.contains {
            hour.lowerBound - lookback - Slots.hour...hour.upperBound + Recording.interval ~= $0
        }
    }
}
