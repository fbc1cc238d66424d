/// Delays a group's evaluations after an outage or after late samples, until the data that the group reads is complete.
///
/// The group waits for two things. The tenant's senders have to deliver their backlog, and other groups have to catch
/// up on missed evaluations of their recording rules. Without the wait, this group would see only the samples from
/// before the outage, or none.
///
/// Times are milliseconds since the Unix epoch.
struct BacklogWait: Sendable {
    /// A source of samples that has to catch up.
    private struct Source {
        private var last: (position: Int64, time: Int64)?

        mutating func renewPatience(at now: Int64) { last = (last?.position ?? .min, now) }

        /// - Parameters:
        ///   - position: The time up to which the source has caught up.
        ///   - patience: The maximum wait in milliseconds while the source makes no progress.
        /// - Returns: `position`, or nil if the group no longer waits for the source.
        mutating func limit(
            _ position: Int64,
            patience: Int64,
            since start: Int64,
            at now: Int64
        ) -> Int64? {
            var last = last ?? (position, start)
            guard now - last.time < patience else { return nil }
            if position > last.position { last = (position, now) }
            self.last = last
            return position
        }
    }

    /// The maximum wait in milliseconds while no samples arrive; senders retry within this time.
    static let patience: Int64 = 60_000
    /// The maximum total wait in milliseconds.
    static let maximumWait: Int64 = 600_000
    /// How many milliseconds more than usual a source may lag and still count as having caught up.
    static let slack: Int64 = 5000

    /// The time at which the wait began, which is when the cluster answered again after an outage; nil until then.
    private var start: Int64?
    private var senders = Source()
    private var recordings = Source()

    init(start: Int64? = nil) { self.start = start }

    /// Records that the cluster currently accepts no writes, so that this period does not count as silence of the
    /// senders.
    mutating func noteWritesFail(at now: Int64) {
        senders.renewPatience(at: now)
        recordings.renewPatience(at: now)
    }

    /// Records the progress of the senders and recording groups, and returns how far the group may be evaluated.
    ///
    /// - Parameters:
    ///   - recordedUntil: The earliest next evaluation time of the groups whose recordings this group reads; nil if
    ///     there are none.
    ///   - offset: The query offset of the group.
    /// - Returns: The latest evaluation time that may run now; nil if the wait is over.
    mutating func limit(
        _ arrival: SampleArrival?,
        recordedUntil: Int64?,
        offset: Int64,
        at now: Int64
    ) -> Int64? {
        let start = min(start ?? now, now)
        self.start = start
        guard now - start < Self.maximumWait else { return nil }
        var limits: [Int64?] = []
        // Wait for senders that lag more than usual, unless they have been silent for very long. There are two
        // estimates of the usual lag: the lag at the last evaluation, and the lag that `LagHistory` has learned. Use
        // the smaller one, because a large lag may stem from an earlier outage.
        if let arrival, arrival.lag < RuleEvaluation.maximumSilence,
            arrival.newest < now - min(arrival.lag, arrival.usualLag ?? .max) - Self.slack
        {
            limits.append(
                senders.limit(
                    arrival.newest + offset,
                    patience: Self.patience,
                    since: start,
                    at: now
                )
            )
        }
        if let recordedUntil, recordedUntil < now - Self.slack {
            // Wait twice as long, because the recording groups may be waiting for the senders themselves.
            limits.append(
                recordings.limit(recordedUntil, patience: 2 * Self.patience, since: start, at: now)
            )
        }
        return limits.compactMap(\.self).min()
    }
}
