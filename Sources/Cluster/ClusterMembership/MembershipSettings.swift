internal import ClusterInterface
package import HashRing

/// Settings of the ring, which must be the same in every process of a cluster.
package struct MembershipSettings: Sendable {
    /// The number of ingesters that get a copy of each series.
    package var replicationFactor = 3
    /// Time between two heartbeats of a member.
    package var heartbeatInterval = Duration.seconds(5)
    /// The time without a heartbeat after which a member counts as dead.
    ///
    /// The default of twelve heartbeat intervals outlasts a failover of the database. The timeout need not be short,
    /// because other processes notice a stopped ingester earlier, when their connections to it break.
    package var heartbeatTimeout = Duration.seconds(60)
    /// Time between two reads of the ring.
    package var pollInterval = Duration.seconds(5)
    /// Time between two reads of the tenants' limits.
    package var limitsInterval = Duration.seconds(10)
    /// The longest time that a stopping ingester waits in the ``LeaveGate``; zero if it leaves at once.
    package var leaveTimeout = Duration.zero

    package init() {}

    /// The time after which every process has read a change of the ring or a newly recorded data loss.
    package var propagationDelay: Duration { pollInterval * 2 }

    /// The age in milliseconds beyond which a copy of the ring counts as outdated.
    ///
    /// It is 30 s, because writes to a dead ingester must stop within a minute. It is three poll intervals if that is
    /// longer.
    var outdatedRingAge: Int64 { max(.seconds(30), pollInterval * 3).milliseconds }

    var shared: SharedSettings {
        SharedSettings(
            replicationFactor: replicationFactor,
            pollInterval: pollInterval.milliseconds,
            heartbeatInterval: heartbeatInterval.milliseconds
        )
    }

    /// The intervals at which an ingester calls the store, and how long it waits for other processes to read the ring.
    package var timing: RingMembership.Timing {
        var timing = RingMembership.Timing()
        timing.heartbeatMilliseconds = heartbeatInterval.milliseconds
        timing.joinMilliseconds = propagationDelay.milliseconds
        if leaveTimeout > .zero { timing.drainMilliseconds = propagationDelay.milliseconds }
        return timing
    }
}
