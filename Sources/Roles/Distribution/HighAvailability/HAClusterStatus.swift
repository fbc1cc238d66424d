/// The state of one HA cluster as this distributor knows it, for status pages.
///
/// Times are milliseconds since the Unix epoch by this machine's clock.
public struct HAClusterStatus: Sendable, Equatable {
    /// A replica that has sent requests to this distributor.
    public struct Replica: Sendable, Equatable {
        public var name: String
        public var receivedAt: Int64
    }

    public var cluster: HAClusterID
    /// Name of the elected replica.
    public var replica: String
    public var electedAt: Int64
    /// When any distributor last received a request of the elected replica, as far as this distributor knows.
    public var receivedAt: Int64
    /// The time of the elected replica's newest sample; nil if it has sent none.
    public var newestSample: Int64?
    /// The time up to which the cluster's samples come from the previously elected replica; nil if no replica was
    /// elected before.
    public var startTime: Int64?
    /// Version of the election in the store; 0 if it is not known.
    public var version: Int64
    /// Replicas that have sent requests to this distributor, the most recent sender first.
    public var replicas: [Replica]
    /// Bytes of the cluster's requests in the failover buffer.
    public var keptSize: Int

    init?(_ election: HAElection, keptSize: Int) {
        guard let elected = election.elected else { return nil }
        cluster = election.tenantCluster
        replica = elected.replica
        electedAt = elected.electedAt
        receivedAt = elected.receivedAt
        newestSample = elected.newestSample == .min ? nil : elected.newestSample
        startTime = elected.startTime == .min ? nil : elected.startTime
        version = elected.version
        replicas = election.seen.reversed().map {
            Replica(name: $0.replica, receivedAt: $0.receivedAt)
        }
        self.keptSize = keptSize
    }
}
