public import MetricsModel

/// The storage of the limits that the overrides API sets, with their history.
///
/// Each change adds a row, and a tenant's newest row is in force. Every call throws ``StoreError``.
public protocol OverridesStore: Sendable {
    /// The newest row of each tenant, sorted by version.
    ///
    /// Versions ascend in the order in which changes are committed. So a caller misses no change if it asks for the
    /// rows after the last version that it has seen.
    ///
    /// - Parameters:
    ///   - version: Only rows with a greater version are returned; 0 for all rows.
    ///   - limit: Largest number of rows in the result.
    func tenantOverrides(
        changedAfter version: Int64,
        limit: Int
    ) async throws
        -> [TenantOverridesRow]

    /// A tenant's rows, newest first.
    ///
    /// - Parameters:
    ///   - version: The highest version to return; nil for all rows.
    ///   - limit: Largest number of rows in the result.
    func tenantOverrides(
        of tenant: TenantID,
        through version: Int64?,
        limit: Int
    ) async throws
        -> [TenantOverridesRow]

    /// Adds a row if the tenant's newest row still has the ``TenantOverridesChange/expectedVersion``.
    ///
    /// - Returns: The row as written; nil if another change came first.
    func write(_ change: TenantOverridesChange) async throws -> TenantOverridesRow?
}

/// One change of a tenant's limits, as stored.
public struct TenantOverridesRow: Sendable, Equatable, Codable {
    public var tenant: TenantID
    /// The row's version, which is positive and greater than that of every earlier row of any tenant.
    public var version: Int64
    /// A JSON object with all limits that the tenant has from this version on, by name.
    public var document: String
    /// The author of the change, as given by the client; empty if unknown.
    public var author: String
    /// The reason for the change, as given by the client.
    public var comment: String
    /// The time of the change by the store's clock, in milliseconds since the Unix epoch.
    public var changedAt: Int64

    public init(
        tenant: TenantID,
        version: Int64,
        document: String,
        author: String,
        comment: String,
        changedAt: Int64
    ) {
        self.tenant = tenant
        self.version = version
        self.document = document
        self.author = author
        self.comment = comment
        self.changedAt = changedAt
    }
}

/// A change of a tenant's limits to be written.
public struct TenantOverridesChange: Sendable, Equatable {
    public var tenant: TenantID
    /// The limits as a JSON object; like the author and the comment, it must not contain NUL.
    public var document: String
    public var author: String
    public var comment: String
    /// The version of the row that the change is based on; 0 if there was none.
    public var expectedVersion: Int64

    public init(
        tenant: TenantID,
        document: String,
        author: String = "",
        comment: String = "",
        expectedVersion: Int64
    ) {
        self.tenant = tenant
        self.document = document
        self.author = author
        self.comment = comment
        self.expectedVersion = expectedVersion
    }
}
