internal import MetricsModel

/// The deletions and retention cutoffs that may have removed samples of some selectors.
///
/// For the affected times, a recording may contain events that are no longer in the stored series.
package struct Removals: Sendable {
    /// The times before which a current or former retention removes samples, in milliseconds since the Unix epoch.
    package var cutoffs: [Int64] = []
    /// The time before which all samples of the selectors have expired, whatever other labels their series have.
    package var keptFrom = Int64.min
    /// The time before which a former retention policy has removed whole blocks.
    ///
    /// Unlike ``cutoffs``, this time only causes a warning, and does not prevent the correction of recorded hours. An
    /// import of samples from before this time therefore still corrects the recordings as it proceeds.
    package var formerlyKeptFrom = Int64.min
    /// A hash of the retention policy, which changes whenever the policy does.
    package var retentionDigest: Int64 = 0
    package var deletions: [DeletedSamples] = []
    /// For how many milliseconds after its timestamp a removed sample affects the counts; see ``Recording/lookback``.
    var lookback: Int64 = 0

    package init() {}

    var deleted: [TimeRange] { deletions.map(\.range) }

    /// The time before which a count may need samples that have expired.
    var expiredUntil: Int64 { (cutoffs.max() ?? .min) + lookback }

    /// Whether the removals can affect the counts of `span`.
    ///
    /// The counts are affected if samples may have been removed within `span`, or shortly before it. In the second
    /// case, the first samples in `span` may include the events of the removed samples.
    ///
    /// - Parameter hasAllSeries: Whether all series of the span are known to be present. If so, retention affects the
    ///   span only if a cutoff is near it.
    func concern(_ span: ClosedRange<Int64>, hasAllSeries: Bool = false) -> Bool {
        let range = TimeRange(
            after: span.lowerBound - lookback - CounterReading.longestPause...span.upperBound
        )
        let mayBeExpired =
            cutoffs.contains { $0 > range.start } && (!hasAllSeries || hasCutoff(near: span))
        return mayBeExpired || deleted.contains(where: range.overlaps)
    }

    /// Whether a retention cutoff lies near `hour`.
    ///
    /// Near a cutoff, old series look new because their earlier samples have expired.
    func hasCutoff(near hour: ClosedRange<Int64>) -> Bool {
        cutoffs.contains {
            hour.lowerBound - lookback - Slots.hour...hour.upperBound + Recording.interval ~= $0
        }
    }
}
