internal import ClusterInterface
internal import MetricsModel

/// Decides which replica of an HA cluster has its samples stored, from one distributor's view and without I/O.
///
/// One replica is elected at a time. Another one replaces it only if both conditions hold:
///
/// - *Silence*: nothing was received from the elected replica for longer than the failover timeout.
/// - *Sample time*: the other replica's newest sample is ahead of the elected replica's by more than the sample
///   failover timeout.
///
/// Silence alone would not be enough, for three reasons:
///
/// - A replica that lags behind could be elected, and its samples would be older than those already stored.
/// - If two servers scrape a counter at nearly the same time, the value that is stored second may be smaller. `rate`
///   would treat that as a counter reset.
/// - Every jump of this machine's clock would trigger an election, and so would every pause after which a client sends
///   its backlog.
///
/// Sample times are capped at the time of receipt, because a sample from the future must not keep its replica elected.
///
/// The store has the final say in an election. If several distributors write a change, only a change that is based on
/// the newest version can win, and only one such change does. This type says what to write, and adopts what was
/// written. The time of the elected replica's last request is written whenever the store's record is older than the
/// update timeout. That way, other distributors learn that the replica is alive before the failover timeout ends.
///
/// Times are milliseconds by the caller's clock, which may jump; ages in rows are by the store's clock.
struct HAElection: Sendable, Equatable {
    /// The decision on how to handle a request.
    enum Decision: Sendable, Equatable {
        /// The request comes from the elected replica. Samples up to the time `after` are dropped; nil stores all.
        case accept(after: Int64?)
        /// The request comes from a replica that is not elected.
        case deduplicate
        /// The request's replica has to be elected first; see ``change(electing:)``.
        case elect
    }

    /// The elected replica.
    struct Elected: Sendable, Equatable {
        var replica: String
        /// Version of the election in the store; 0 if the store has lost it.
        var version: Int64
        /// Samples up to this time come from the previously elected replica; `Int64.min` if there was none.
        var startTime: Int64
        /// Time of the newest stored sample of any replica; `Int64.min` if there is none.
        var newestSample: Int64
        var receivedAt: Int64
        var electedAt: Int64
        /// The value of ``receivedAt`` that the store has.
        var storedReceivedAt: Int64
        /// The value of ``newestSample`` that the store has.
        var storedNewestSample: Int64
    }

    /// A replica that has sent requests.
    struct Seen: Sendable, Equatable {
        var replica: String
        var receivedAt: Int64
    }

    /// The maximum number of replicas that are remembered for status pages.
    static let maximumSeen = 16
    /// How many milliseconds a sample time may be ahead of the clock before it counts as the result of a clock jump.
    private static let maximumLead: Int64 = 600_000

    let tenantCluster: HAClusterID
    private(set) var elected: Elected?
    /// The replicas that have sent requests, the most recent sender last.
    private(set) var seen: [Seen] = []

    init(_ cluster: HAClusterID) { tenantCluster = cluster }

    /// Records a request, and decides how to handle it.
    ///
    /// - Parameter newestSample: The timestamp of the request's newest sample; nil if it has no samples.
    mutating func receive(
        from replica: String,
        newestSample: Int64?,
        at now: Int64,
        by settings: HATrackerSettings
    ) -> Decision {
        note(replica, at: now)
        followClock(to: now, by: settings)
        forgetFutureSampleTimes(at: now)
        let decision = decision(for: replica, newestSample: newestSample, at: now, by: settings)
        if case .accept = decision, let current = elected {
            elected?.receivedAt = max(current.receivedAt, now)
        }
        return decision
    }

    /// Records that samples of a replica are stored.
    ///
    /// Call it only after the samples are stored. Otherwise, if storing failed and this replica went away, the other
    /// replica would not be allowed to deliver them.
    mutating func noteStored(from replica: String, newestSample: Int64) {
        guard let current = elected, ByteString(current.replica) == ByteString(replica) else {
            return
        }
        elected?.newestSample = max(current.newestSample, newestSample)
    }

    /// The decision that ``receive(from:newestSample:at:by:)`` would make.
    func decision(
        for replica: String,
        newestSample: Int64?,
        at now: Int64,
        by settings: HATrackerSettings
    ) -> Decision {
        guard let elected else { return .elect }
        if ByteString(elected.replica) == ByteString(replica) {
            return .accept(after: elected.startTime == .min ? nil : elected.startTime)
        }
        guard let newestSample,
            Self.isMore(
                now,
                than: elected.receivedAt,
                by: settings.failoverTimeoutMilliseconds
            ),
            settings.sampleFailoverTimeoutMilliseconds == 0
                || Self.isMore(
                    min(newestSample, now),
                    than: elected.newestSample,
                    by: settings.sampleFailoverTimeoutMilliseconds
                )
        else { return .deduplicate }
        return .elect
    }

    /// The change that elects a replica in the store.
    func change(electing replica: String) -> HAElectionChange {
        HAElectionChange(
            tenant: tenantCluster.tenant,
            cluster: tenantCluster.cluster,
            replica: replica,
            startTime: elected?.newestSample ?? .min,
            newestSample: elected?.newestSample ?? .min,
            receivedAge: 0,
            expectedVersion: expectedVersion
        )
    }

    /// The change that updates the stored time of the elected replica's last request; nil if the stored time is recent
    /// enough.
    func refresh(
        at now: Int64,
        jitter: Int64,
        by settings: HATrackerSettings
    ) -> HAElectionChange? {
        // Ignore small differences between the two receive times. The stored time is slightly inexact, because it is
        // sent to and from the store as an age rather than as a timestamp.
        guard let elected,
            elected.newestSample > elected.storedNewestSample
                || Self.isMore(
                    elected.receivedAt,
                    than: elected.storedReceivedAt,
                    by: settings.updateTimeoutMilliseconds / 5
                ),
            Self.isMore(
                now,
                than: elected.storedReceivedAt,
                by: settings.updateTimeoutMilliseconds + jitter
            )
        else { return nil }
        return HAElectionChange(
            tenant: tenantCluster.tenant,
            cluster: tenantCluster.cluster,
            replica: elected.replica,
            startTime: elected.startTime,
            newestSample: elected.newestSample,
            receivedAge: Self.age(of: elected.receivedAt, at: now),
            expectedVersion: expectedVersion
        )
    }

    /// Adopts the row that the store has, unless this distributor knows a newer version.
    ///
    /// - Parameter expected: The version that a change expected to replace, if `row` is the store's answer to that
    ///   change. A row that is older than `expected` is adopted too, because it shows that the store was restored from
    ///   a backup.
    /// - Returns: Whether the elected replica has changed.
    mutating func adopt(
        _ row: HAElectionRow,
        insteadOf expected: Int64? = nil,
        at now: Int64
    ) -> Bool {
        forgetFutureSampleTimes(at: now)
        guard row.version > elected?.version ?? .min || row.version < expected ?? .min else {
            return false
        }
        let receivedAt = Self.time(row.receivedAge, before: now)
        var new = Elected(
            replica: row.replica,
            version: row.version,
            startTime: Self.plausible(row.startTime, at: now),
            newestSample: Self.plausible(row.newestSample, at: now),
            receivedAt: receivedAt,
            electedAt: Self.time(row.electedAge, before: now),
            storedReceivedAt: receivedAt,
            storedNewestSample: row.newestSample
        )
        guard let old = elected else {
            elected = new
            return true
        }
        let isSame = ByteString(old.replica) == ByteString(row.replica)
        if isSame {
            new.receivedAt = max(new.receivedAt, old.receivedAt)
            new.newestSample = max(new.newestSample, old.newestSample)
            new.startTime = max(new.startTime, old.startTime)
        } else {
            // Move `startTime` forward, because the distributor that wrote the row may not know the newest samples that
            // this distributor has stored from the old replica.
            new.startTime = max(new.startTime, old.newestSample)
        }
        elected = new
        return !isSame
    }

    /// Notes that the store has lost the election's row, so that the next ``refresh(at:jitter:by:)`` returns a change
    /// that writes the row again.
    mutating func forgetRow() {
        elected?.version = 0
        elected?.storedReceivedAt = .min
        elected?.storedNewestSample = .min
    }

    /// Whether no replica has sent anything for longer than `time` milliseconds.
    func isSilent(for time: Int64, at now: Int64) -> Bool {
        let last = max(elected?.receivedAt ?? .min, seen.last?.receivedAt ?? .min)
        return Self.isMore(now, than: last, by: time)
    }

    private var expectedVersion: Int64? {
        guard let elected, elected.version > 0 else { return nil }
        return elected.version
    }

    /// Adjusts the times after the clock was set back, because future times would keep a silent replica elected.
    ///
    /// Only a step back by more than the failover timeout counts, because concurrent requests may have slightly
    /// different times.
    private mutating func followClock(to now: Int64, by settings: HATrackerSettings) {
        guard let current = elected,
            Self.isMore(current.receivedAt, than: now, by: settings.failoverTimeoutMilliseconds)
        else { return }
        elected?.receivedAt = now
        elected?.newestSample = min(current.newestSample, now)
        elected?.storedReceivedAt = min(current.storedReceivedAt, now)
        elected?.electedAt = min(current.electedAt, now)
    }

    /// Forgets sample times that were recorded while a clock was far ahead.
    ///
    /// Such a time would drop all samples of the elected replica, or prevent a failover, until the clock reaches it.
    private mutating func forgetFutureSampleTimes(at now: Int64) {
        guard let current = elected else { return }
        elected?.startTime = Self.plausible(current.startTime, at: now)
        elected?.newestSample = Self.plausible(current.newestSample, at: now)
    }

    /// The sample time, or `Int64.min` if it is far ahead of the clock.
    ///
    /// Clamping the time to `now` would lose samples, because later rows from the store may repeat the same future
    /// time. Each such row would move ``Elected/startTime`` up to the present, and samples up to `startTime` are
    /// dropped.
    private static func plausible(_ time: Int64, at now: Int64) -> Int64 {
        isMore(time, than: now, by: maximumLead) ? .min : time
    }

    private mutating func note(_ replica: String, at now: Int64) {
        if let index = seen.firstIndex(where: { ByteString($0.replica) == ByteString(replica) }) {
            seen.remove(at: index)
        } else if seen.count == Self.maximumSeen {
            seen.removeFirst()
        }
        seen.append(Seen(replica: replica, receivedAt: now))
    }

    /// Whether `later - earlier > distance`, without overflow.
    private static func isMore(_ later: Int64, than earlier: Int64, by distance: Int64) -> Bool {
        let (difference, overflow) = later.subtractingReportingOverflow(earlier)
        return overflow ? later > earlier : difference > distance
    }

    private static func age(of time: Int64, at now: Int64) -> Int64 {
        let (age, overflow) = now.subtractingReportingOverflow(time)
        return overflow ? (time < now ? .max : 0) : max(0, age)
    }

    private static func time(_ age: Int64, before now: Int64) -> Int64 {
        let (time, overflow) = now.subtractingReportingOverflow(max(0, age))
        return overflow ? .min : time
    }
}
