internal import ClusterInterface
public import MetricsModel

/// An HA cluster: the Prometheus servers of a tenant whose series have the same value of the cluster label.
public struct HAClusterID: Sendable, Hashable, Comparable {
    public var tenant: TenantID
    /// Value of the cluster label.
    public var cluster: String

    public init(tenant: TenantID, cluster: String) {
        self.tenant = tenant
        self.cluster = cluster
    }

    /// Maximum size of the name of an HA cluster or replica, in bytes.
    public static let maximumNameSize = HAElectionChange.maximumNameSize

    /// Whether a text can name an HA cluster or replica: it is not empty, not too long, and has no NUL character.
    public static func isName(_ text: String) -> Bool {
        (1...maximumNameSize).contains(text.utf8.count) && !text.utf8.contains(0)
    }

    public static func == (left: HAClusterID, right: HAClusterID) -> Bool {
        left.tenant == right.tenant && ByteString(left.cluster) == ByteString(right.cluster)
    }

    public static func < (left: HAClusterID, right: HAClusterID) -> Bool {
        (left.tenant.name, ByteString(left.cluster)) < (
            right.tenant.name, ByteString(right.cluster)
        )
    }

    public func hash(into hasher: inout Hasher) {
        hasher.combine(tenant)
        hasher.combine(ByteString(cluster))
    }
}

/// The labels that identify a tenant's HA clusters and replicas.
public struct HALabels: Sendable, Equatable {
    /// Name of the label whose value all replicas of an HA cluster share.
    public var cluster: [UInt8]
    /// Name of the label that is different for each replica; it is not stored.
    public var replica: [UInt8]
    /// The maximum number of HA clusters of the tenant; 0 for no limit.
    public var maximumClusters: Int

    public init(cluster: String, replica: String, maximumClusters: Int = 0) {
        self.cluster = Array(cluster.utf8)
        self.replica = Array(replica.utf8)
        self.maximumClusters = maximumClusters
    }
}

/// The HA replica that a request says it comes from.
struct HAClaim: Sendable, Equatable {
    var cluster: HAClusterID
    var replica: String
    /// The newest timestamp in milliseconds; nil if the request has no samples.
    var newestSample: Int64?
}
