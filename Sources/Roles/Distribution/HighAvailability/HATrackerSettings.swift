/// Settings of HA deduplication.
public struct HATrackerSettings: Sendable, Equatable {
    /// How long the elected replica must be silent before another one is elected.
    public var failoverTimeoutMilliseconds: Int64 = 30_000
    /// How far another replica's newest sample must be ahead of the elected replica's before the other replica is
    /// elected.
    ///
    /// If it is 0, an election requires only that the elected replica is silent.
    public var sampleFailoverTimeoutMilliseconds: Int64 = 30_000
    /// The maximum age of the store's record of the elected replica's last request.
    public var updateTimeoutMilliseconds: Int64 = 15_000
    /// The maximum jitter that is added to the update timeout; the amount differs for each HA cluster.
    public var updateJitterMilliseconds: Int64 = 5_000
    /// How often the elections of other distributors are read from the store.
    public var pollMilliseconds: Int64 = 5_000
    /// Makes the jitter of this process different from that of others.
    public var jitterSeed: UInt64 = 0
    /// Maximum size of the failover buffer in bytes; 0 for no buffer.
    public var maximumKeptBytes = 64 << 20
    /// The maximum number of HA clusters across all tenants; requests of further clusters are refused.
    public var maximumClusters = 100_000
    /// HA clusters that have been silent for this time are forgotten.
    public var forgetMilliseconds: Int64 = 1_800_000

    public init() {}

    /// How long a request stays in the failover buffer, which is long enough for any distributor to decide on an
    /// election.
    var keptMilliseconds: Int64 {
        failoverTimeoutMilliseconds + sampleFailoverTimeoutMilliseconds
            + updateTimeoutMilliseconds + updateJitterMilliseconds
    }
}
