package import ClusterInterface
package import MetricsModel
package import SchemaMigrations
package import Synchronization

/// A store in an SQL database.
///
/// Extensions of this protocol contain the statements and rows of all tables, written once for PostgreSQL and SQLite. A
/// driver provides transactions and the ``bodies`` of blocks. A driver may also provide its own implementation of other
/// methods, for example to serve them from memory.
///
/// Every call throws ``StoreError``.
package protocol SQLStore: BlockMaintenance, BlockCatalog, RingStore, DistributorStore, LeaseStore,
    DeletionStore, HATrackerStore, OverridesStore, AccessTokenStore, RuleStore, DataLossStore
{
    associatedtype Connection: SQLConnection

    /// The migrations of this database.
    static var migrations: [Migration] { get }

    /// The state that this process caches about its database.
    var memory: StoreMemory { get }

    /// Where the bytes of blocks are, unless they have moved into a bucket.
    var bodies: any BlockBodies<Connection> { get }

    /// Runs `work` in a transaction: commits when it returns, rolls back when it throws.
    ///
    /// - Parameter scope: The rows that `work` may see and change.
    func transaction<Value: Sendable>(
        _ scope: RowScope,
        readOnly: Bool,
        _ work: @escaping @Sendable (Connection) throws -> Value
    ) async throws -> Value

    /// Closes the database after running calls have ended; further calls fail.
    func close() async
}

/// The rows that a transaction may see and change.
///
/// PostgreSQL enforces the scope with row-level security.
package enum RowScope: Sendable {
    case tenant(TenantID)
    case allTenants
    /// Tables that belong to no tenant.
    case cluster
}

/// The state that a process caches about its database.
package final class StoreMemory: Sendable {
    /// Whether the schema is known to be current.
    let isSchemaCurrent = Atomic(false)
    /// Whether this process is going to migrate the schema if it is old.
    let isMigrationExpected = Atomic(false)
    let knownTokens = Mutex(KnownTokens())
    /// The bucket that holds the bytes of moved blocks.
    let bucket = Mutex<(any ObjectStore)?>(nil)

    /// The identity of an SQLite file; nil for PostgreSQL, where it is queried from the server.
    package let fileIdentity = Mutex<DatabaseIdentity?>(nil)

    package init() {}
}

extension SQLStore {
    /// All tables that have a `tenant_id` column.
    static var tenantTables: [String] {
        [
            "blocks", "block_pages", "deletions", "ha_elections", "leases", "retention_policies",
            "recovered_deletions", "rule_groups", "rule_states", "tenant_overrides",
            "applied_retentions",
        ]
    }

    /// Runs `work` in a read-only transaction; throws unless the schema is current.
    ///
    /// SQLite reads one snapshot throughout. PostgreSQL uses `read committed`, so each statement has its own snapshot.
    package func read<Value: Sendable>(
        _ scope: RowScope,
        _ work: @escaping @Sendable (Connection) throws -> Value
    ) async throws -> Value {
        try await transaction(scope, readOnly: true) { [self] connection in
            try requireSchema(connection)
            return try work(connection)
        }
    }

    /// Reads and writes in one transaction; throws unless the schema is current.
    package func write<Value: Sendable>(
        _ scope: RowScope,
        _ work: @escaping @Sendable (Connection) throws -> Value
    ) async throws -> Value {
        try await transaction(scope, readOnly: false) { [self] connection in
            try requireSchema(connection)
            return try work(connection)
        }
    }
}
