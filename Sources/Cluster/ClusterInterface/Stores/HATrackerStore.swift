public import MetricsModel

/// The elected HA replicas, on which all distributors agree: one row for each cluster of a tenant.
///
/// Ages are measured by the store's clock, so the distributors' clocks need not agree. Every call throws
/// ``StoreError``.
public protocol HATrackerStore: Sendable {
    /// The rows of all tenants, sorted by tenant and cluster.
    ///
    /// - Parameter span: How recently a row must have been written to be included; nil for all rows.
    func haElections(changedWithin span: Duration?) async throws -> [HAElectionRow]

    /// Writes a row if its version is still the expected one.
    ///
    /// - Returns: The row as it is now, and whether it was written.
    func compareAndSet(_ change: HAElectionChange) async throws -> HAElectionAnswer

    /// Deletes the rows of clusters whose elected replica has sent nothing for a time.
    ///
    /// - Returns: The number of deleted rows.
    func removeHAElections(silentFor time: Duration) async throws -> Int
}

/// The elected replica of one cluster, as stored.
public struct HAElectionRow: Sendable, Equatable, Codable {
    public var tenant: TenantID
    /// Value of the tenant's cluster label.
    public var cluster: String
    /// Value of the replica label of the elected replica.
    public var replica: String
    /// The row's version, greater than the version of every row written before.
    public var version: Int64
    /// The boundary between the samples of the previously elected replica and those of this replica, in milliseconds.
    ///
    /// Only samples after this timestamp are accepted from this replica. It is `Int64.min` if no replica was elected
    /// before.
    public var startTime: Int64
    /// The timestamp of the replica's newest sample, in milliseconds.
    ///
    /// For a sample with a timestamp in the future, the time of its arrival is used instead.
    public var newestSample: Int64
    /// The time from the replica's last write until the row was read, in milliseconds; not negative.
    public var receivedAge: Int64
    /// The time from the replica's election until the row was read, in milliseconds; not negative.
    public var electedAge: Int64

    public init(
        tenant: TenantID,
        cluster: String,
        replica: String,
        version: Int64,
        startTime: Int64,
        newestSample: Int64,
        receivedAge: Int64,
        electedAge: Int64
    ) {
        self.tenant = tenant
        self.cluster = cluster
        self.replica = replica
        self.version = version
        self.startTime = startTime
        self.newestSample = newestSample
        self.receivedAge = receivedAge
        self.electedAge = electedAge
    }
}

/// A change of a row, which either elects another replica or records that the elected replica is still sending.
public struct HAElectionChange: Sendable, Equatable {
    public var tenant: TenantID
    /// The name of the HA cluster: not empty, without the character NUL, at most ``maximumNameSize`` bytes.
    public var cluster: String
    /// The name of the HA replica, with the same restrictions as ``cluster``.
    public var replica: String
    public var startTime: Int64
    public var newestSample: Int64
    /// Time since the replica last sent something, in milliseconds.
    public var receivedAge: Int64
    /// The version of the row that the change is based on; nil if there was no row.
    public var expectedVersion: Int64?

    /// The maximum size of a cluster's or replica's name, in bytes; PostgreSQL indexes cannot hold much longer keys.
    public static let maximumNameSize = 1024

    public init(
        tenant: TenantID,
        cluster: String,
        replica: String,
        startTime: Int64,
        newestSample: Int64,
        receivedAge: Int64,
        expectedVersion: Int64?
    ) {
        self.tenant = tenant
        self.cluster = cluster
        self.replica = replica
        self.startTime = startTime
        self.newestSample = newestSample
        self.receivedAge = receivedAge
        self.expectedVersion = expectedVersion
    }
}

/// The result of a change.
public struct HAElectionAnswer: Sendable, Equatable {
    public var isWritten: Bool
    /// The row as it is now; nil if it no longer exists.
    public var row: HAElectionRow?

    public init(isWritten: Bool, row: HAElectionRow?) {
        self.isWritten = isWritten
        self.row = row
    }
}
