/// Settings of the ring, which must be the same in every process of a cluster.
public struct MembershipSettings: Sendable {
    /// Copies of each series.
    public var replicationFactor = 3
    /// Time between two heartbeats of a member.
    public var heartbeatInterval = Duration.seconds(5)
    /// A member without a heartbeat for longer counts as dead.
    ///
    /// Twelve heartbeats are long enough for a failover of the database. It need not be short: broken connections show
    /// sooner that an ingester has stopped.
    public var heartbeatTimeout = Duration.seconds(60)
    /// Time between two reads of the ring.
    public var pollInterval = Duration.seconds(5)
    /// Time between two reads of the tenants' limits.
    public var limitsInterval = Duration.seconds(10)

    public init() {}
}
