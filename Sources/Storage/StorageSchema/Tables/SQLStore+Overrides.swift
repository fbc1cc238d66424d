package import ClusterInterface
package import MetricsModel

extension SQLStore {
    package func tenantOverrides(
        changedAfter version: Int64,
        limit: Int
    ) async throws -> [TenantOverridesRow] {
        try await read(.allTenants) { connection in
            try connection.query(
                """
                select \(TenantOverridesRow.columns) from tenant_overrides
                where version > \(version) and not exists (select 1 from tenant_overrides later
                    where later.tenant_id = tenant_overrides.tenant_id
                        and later.version > tenant_overrides.version)
                order by version limit \(limit)
                """,
                TenantOverridesRow.init
            )
        }
    }

    package func tenantOverrides(
        of tenant: TenantID,
        through version: Int64?,
        limit: Int
    ) async throws -> [TenantOverridesRow] {
        try await read(.tenant(tenant)) { connection in
            try connection.query(
                """
                select \(TenantOverridesRow.columns) from tenant_overrides
                where tenant_id = \(tenant) and version <= \(version ?? .max)
                order by version desc limit \(limit)
                """,
                TenantOverridesRow.init
            )
        }
    }

    package func write(_ change: TenantOverridesChange) async throws -> TenantOverridesRow? {
        try await write(.tenant(change.tenant)) { connection in
            // The lock makes the changes of all tenants commit in the order of their versions. Otherwise a process that
            // has already read one version could miss a change with a lower version that commits later.
            try connection.lock("tenant_overrides")
            let version = try connection.next(.overridesVersions)
            return try connection.query(
                """
                insert into tenant_overrides
                    (tenant_id, version, document, author, comment, changed_at)
                select \(change.tenant), \(version), \(change.document), \(change.author),
                    \(change.comment), \(.now)
                where \(change.expectedVersion) = (select coalesce(max(version), 0)
                    from tenant_overrides where tenant_id = \(change.tenant))
                returning \(TenantOverridesRow.columns)
                """,
                TenantOverridesRow.init
            ).first
        }
    }
}

extension TenantOverridesRow {
    fileprivate static let columns: SQLStatement = """
        tenant_id, version, document, author, comment, \(.milliseconds(of: "changed_at"))
        """

    fileprivate init(_ row: any SQLRow) throws {
        self.init(
            tenant: try row.tenant(0),
            version: try row.integer(1),
            document: try row.text(2),
            author: try row.text(3),
            comment: try row.text(4),
            changedAt: try row.integer(5)
        )
    }
}
