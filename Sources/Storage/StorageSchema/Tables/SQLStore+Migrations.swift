import ClusterInterface
import SchemaMigrations
import Synchronization

extension SQLStore {
    /// Notes that this process will call ``migrate()``.
    ///
    /// After this call, reads and writes fail with ``StoreError/unavailable(_:)`` as long as the schema is old. They do
    /// not throw the usual `schemaMismatch`, because the message of that error would tell operators to migrate the
    /// schema themselves.
    package func expectMigration() { memory.isMigrationExpected.store(true, ordering: .relaxed) }

    /// Applies the missing migrations, each in its own transaction.
    ///
    /// Several processes may call this at the same time: one migrates, the others wait.
    package func migrate() async throws {
        while try await transaction(.cluster, readOnly: false, Self.applyNextMigration) {}
        memory.isSchemaCurrent.store(true, ordering: .relaxed)
    }

    /// The newest migration that was applied; 0 for an empty database.
    package func schemaVersion() async throws -> Int {
        let applied = try await transaction(.cluster, readOnly: true, Self.appliedMigrations)
        return applied.map(\.version).max() ?? 0
    }

    /// Throws unless the database answers and its schema is current.
    package func check() async throws {
        try await transaction(.cluster, readOnly: true) { [self] in try verifySchema($0) }
    }

    /// Throws unless the schema is current.
    ///
    /// After the first success it is not checked again.
    package func requireSchema(_ connection: Connection) throws {
        guard !memory.isSchemaCurrent.load(ordering: .relaxed) else { return }
        do {
            try verifySchema(connection)
        } catch StoreError.schemaMismatch(let found, let needed)
            where found < needed && memory.isMigrationExpected.load(ordering: .relaxed)
        {
            throw StoreError.unavailable("its schema is being migrated to version \(needed)")
        }
    }

    private func verifySchema(_ connection: Connection) throws {
        let applied = try Self.appliedMigrations(connection)
        try MigrationPlan.requireCurrent(applied: applied, shipped: Self.migrations)
        memory.isSchemaCurrent.store(true, ordering: .relaxed)
    }

    /// Applies one migration.
    ///
    /// - Returns: false if none was missing.
    private static func applyNextMigration(_ connection: Connection) throws -> Bool {
        try connection.run(connection.dialect == .postgres ? postgresPreparation : sqliteTable)
        let applied = try appliedMigrations(connection)
        let plan = try MigrationPlan(applied: applied, shipped: migrations)
        guard let migration = plan.pending.first else { return false }
        try connection.run(migration.sql)
        try connection.execute(
            """
            insert into schema_migrations (version, name, checksum, applied_at)
            values (\(migration.version), \(migration.name), \(migration.checksum), \(.now))
            """
        )
        return true
    }

    /// The migrations that were applied; none if there is no schema.
    private static func appliedMigrations(_ connection: Connection) throws -> [AppliedMigration] {
        let tables = try connection.query(.find(table: "schema_migrations")) { _ in true }
        guard !tables.isEmpty else { return [] }
        return try connection.query(
            "select version, checksum from schema_migrations order by version"
        ) { row in
            AppliedMigration(version: try row.count(0), checksum: try row.text(1))
        }
    }

    /// The SQL that creates the table of migrations, and takes the advisory lock for migrations until the transaction
    /// ends.
    ///
    /// The lock's key is "engramig" in ASCII.
    private static var postgresPreparation: String {
        """
        select pg_advisory_xact_lock(\(0x656E_6772_616D_6967));
        create table if not exists schema_migrations (
            version integer primary key,
            name text not null,
            checksum text not null,
            applied_at timestamptz not null default clock_timestamp()
        )
        """
    }

    private static var sqliteTable: String {
        """
        create table if not exists schema_migrations (
            version integer primary key not null,
            name text not null,
            checksum text not null,
            applied_at integer not null
        ) strict
        """
    }
}
