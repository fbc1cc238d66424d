package import ClusterInterface

/// When blocks move into the bucket, and when objects are removed from it.
package struct MovingSettings: Sendable, Equatable {
    /// A merged block moves when its last sample is this old.
    package var age = Duration.seconds(3 * 86_400)
    /// How long an object is kept after the catalog releases it.
    ///
    /// This is also the maximum age of a database backup that can be restored, because an older backup may refer to
    /// removed objects.
    package var keepingTime = Duration.seconds(35 * 86_400)
    /// Each object is read and compared with its hash about this often; never if it is zero.
    package var checkingTime = Duration.seconds(30 * 86_400)
    /// How long late samples wait in the database before they are merged into a day whose blocks are already in the
    /// bucket.
    ///
    /// The wait starts again whenever another block with late samples of that day is stored.
    package var quietTime = Duration.seconds(6 * 3600)
    package var movesBlocks = true
    package var removesObjects = true

    /// How long a block may wait for its move before that is reported.
    package static let patience = Duration.seconds(6 * 3600)

    package init() {}

    /// Whether the bucket is only read, for example by a copy of the database that must not change the bucket.
    package var isReadOnly: Bool { !movesBlocks && !removesObjects }

    /// The time between two sweeps, each of which lists the whole bucket.
    package var sweepInterval: Duration { min(.seconds(86_400), keepingTime / 4) }

    /// The latest end time of a block that is due to move at `now`; both are milliseconds since the Unix epoch.
    package func dueEnd(at now: Int64) -> Int64 { now - Int64(age / .milliseconds(1)) }

    /// Whether a sweep is due.
    ///
    /// If the last sweep did not finish, the next one is due sooner. A sweep is due at once when the database starts a
    /// new term (after a restart or a failover). The database may then have lost commits, so the catalog may differ
    /// from the bucket.
    package func isSweepDue(_ state: BucketState) -> Bool {
        guard let began = state.sweepBeganAge, state.isSweptInTerm else { return true }
        let hasFinished = state.sweepFinishedAge.map { $0 <= began } ?? false
        // Use the absolute value, because the age of the sweep is negative if the clock was set back.
        return .milliseconds(abs(began)) >= (hasFinished ? sweepInterval : sweepInterval / 24)
    }
}
