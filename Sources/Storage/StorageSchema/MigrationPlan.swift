package import ClusterInterface
package import SchemaMigrations

/// A migration that was applied to a database.
package struct AppliedMigration: Sendable, Equatable {
    package var version: Int
    package var checksum: String

    package init(version: Int, checksum: String) {
        self.version = version
        self.checksum = checksum
    }
}

/// The migrations that a database still needs.
package struct MigrationPlan: Sendable, Equatable {
    /// The migrations to apply, in order; empty if the schema is current.
    package var pending: [Migration]

    /// - Throws: ``StoreError/schemaMismatch(found:needed:)`` if the database has more migrations than `shipped`.
    ///   ``StoreError/corrupt(_:)`` if the applied migrations have a gap, or if the checksum of an applied migration
    ///   differs from that of the shipped one.
    package init(applied: [AppliedMigration], shipped: [Migration]) throws(StoreError) {
        for (index, record) in applied.sorted(by: { $0.version < $1.version }).enumerated() {
            guard record.version == index + 1 else {
                throw .corrupt("schema_migrations lacks version \(index + 1)")
            }
            guard index < shipped.count else {
                let newest = applied.map(\.version).max() ?? 0
                throw .schemaMismatch(found: newest, needed: shipped.count)
            }
            guard record.checksum == shipped[index].checksum else {
                throw .corrupt(
                    "migration \(record.version) was applied with the checksum \(record.checksum), "
                        + "but this version has \(shipped[index].checksum)"
                )
            }
        }
        pending = Array(shipped.dropFirst(applied.count))
    }

    /// Throws unless the schema is current.
    ///
    /// - Throws: The errors of ``init(applied:shipped:)``, and ``StoreError/schemaMismatch(found:needed:)`` if
    ///   migrations are missing.
    package static func requireCurrent(
        applied: [AppliedMigration],
        shipped: [Migration]
    ) throws(StoreError) {
        let plan = try MigrationPlan(applied: applied, shipped: shipped)
        guard plan.pending.isEmpty else {
            throw .schemaMismatch(found: applied.count, needed: shipped.count)
        }
    }
}
