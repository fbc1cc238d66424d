internal import ClusterInterface
internal import MetricsModel

extension DatabaseClient: OverridesStore {
    func tenantOverrides(
        changedAfter version: Int64,
        limit: Int
    ) async throws -> [TenantOverridesRow] {
        try await perform { database in
            let newest = database.overrides.filter {
                $0.version > version && $0.version == database.overridesVersion(of: $0.tenant)
            }
            return Array(newest.prefix(limit))
        }
    }

    func tenantOverrides(
        of tenant: TenantID,
        through version: Int64?,
        limit: Int
    ) async throws -> [TenantOverridesRow] {
        try await perform { database in
            let rows = database.overrides.filter {
                $0.tenant == tenant && $0.version <= version ?? .max
            }
            return Array(rows.reversed().prefix(limit))
        }
    }

    func write(_ change: TenantOverridesChange) async throws -> TenantOverridesRow? {
        try await perform { database in
            guard database.overridesVersion(of: change.tenant) == change.expectedVersion else {
                return nil
            }
            database.setLimits(change.document, of: change.tenant)
            return database.overrides.last
        }
    }
}

extension SimulatedDatabase {
    /// Replaces the limits of a tenant with a JSON object, as the overrides API does.
    func setLimits(_ document: String, of tenant: TenantID) {
        overrides.append(
            TenantOverridesRow(
                tenant: tenant,
                version: Int64(overrides.count + 1),
                document: document,
                author: "",
                comment: "",
                changedAt: now
            )
        )
    }

    func setShardSize(_ size: Int, of tenant: TenantID) {
        setLimits(#"{"ingestion_tenant_shard_size": \#(size)}"#, of: tenant)
    }

    fileprivate func overridesVersion(of tenant: TenantID) -> Int64 {
        overrides.last { $0.tenant == tenant }?.version ?? 0
    }
}
