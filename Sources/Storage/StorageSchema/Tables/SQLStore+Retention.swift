package import ClusterInterface
import MetricsModel

extension SQLStore {
    package var retention: any RetentionStore { RetentionTables(store: self) }
}

/// The retention queries of an ``SQLStore``.
private struct RetentionTables<Store: SQLStore>: RetentionStore {
    let store: Store

    func history(of tenant: TenantID) async throws -> RetentionHistory {
        try await store.read(.tenant(tenant)) { try Self.history(of: tenant, $0) }
    }

    func record(_ policy: RetentionPolicy, of tenant: TenantID) async throws -> RetentionHistory {
        try await store.write(.tenant(tenant)) { connection in
            try connection.lock("retention/\(tenant.name)")
            let history = try Self.history(of: tenant, connection).recording(policy)
            try connection.execute("delete from retention_policies where tenant_id = \(tenant)")
            for (number, entry) in history.entries.enumerated() {
                try connection.execute(
                    """
                    insert into retention_policies (tenant_id, number, policy, replaced_at)
                    values (\(tenant), \(number), \(entry.text), \(entry.replacedAt))
                    """
                )
            }
            return history
        }
    }

    private static func history(
        of tenant: TenantID,
        _ connection: Store.Connection
    ) throws -> RetentionHistory {
        let entries = try connection.query(
            """
            select policy, replaced_at from retention_policies where tenant_id = \(tenant)
            order by number
            """
        ) { RetentionHistory.Entry(text: try $0.text(0), replacedAt: try $0.optionalInteger(1)) }
        let now = try connection.query("select \(.nowMilliseconds)") { try $0.integer(0) }
        return RetentionHistory(entries: entries, now: now[0])
    }

    func add(_ applied: AppliedRetention) async throws {
        try await store.write(.tenant(applied.tenant)) { connection in
            _ = try connection.execute(
                """
                insert into applied_retentions (tenant_id, digest, policy, applied_at)
                values (\(applied.tenant), \(applied.digest), \(applied.text), \(applied.time))
                on conflict (tenant_id, digest) do update set applied_at = excluded.applied_at, is_described = 0
                where applied_retentions.applied_at < excluded.applied_at
                """
            )
        }
    }

    func appliedRetentions(of tenant: TenantID) async throws -> [AppliedRetention] {
        try await store.read(.tenant(tenant)) { connection in
            try connection.query(
                "select policy, applied_at from applied_retentions where tenant_id = \(tenant) order by applied_at"
            ) { AppliedRetention(tenant: tenant, text: try $0.text(0), time: try $0.integer(1)) }
        }
    }

    func lastRecovery() async throws -> Int64 {
        try await store.read(.cluster) { connection in
            try connection.query("select recovered_at from bucket") { try $0.integer(0) }.first ?? 0
        }
    }

    func recoveredDeletions(
        of tenant: TenantID,
        overlapping range: TimeRange,
        after name: String,
        limit: Int
    ) async throws -> [SeriesDeletion] {
        try await store.read(.tenant(tenant)) {
            try Store.recoveredDeletions(
                """
                tenant_id = \(tenant) and end_time > \(range.start) and start_time < \(range.end)
                    and name > \(name) order by name limit \(limit)
                """,
                $0
            )
        }
    }

    func blocks(
        of tenant: TenantID,
        endingIn range: TimeRange,
        notMarked digests: [Int64],
        limit: Int
    ) async throws -> [BlockRecord] {
        try await store.read(.tenant(tenant)) { connection in
            try connection.query(
                """
                select \(BlockRecord.columns) from blocks
                where tenant_id = \(tenant) and state = 'live'
                    and end_time > \(range.start) and end_time <= \(range.end)
                    and retention_digest not in (\(.list(digests.map { "\($0)" })))
                order by start_time, block_id limit \(limit)
                """
            ) { try BlockRecord($0, of: tenant) }
        }
    }

    func mark(_ blocks: [BlockID], of tenant: TenantID, with digest: Int64) async throws {
        // Update each row in its own transaction, so that this call holds no locks on other rows while it waits for a
        // row that a merge has locked.
        for id in blocks {
            try await store.write(.tenant(tenant)) { connection in
                _ = try connection.execute(
                    """
                    update blocks set retention_digest = \(digest)
                    where tenant_id = \(tenant) and block_id = \(id)
                    """
                )
            }
        }
    }

    func marks(of tenant: TenantID, overlapping range: TimeRange) async throws -> [BlockID: Int64] {
        let rows = try await store.read(.tenant(tenant)) { connection in
            try connection.query(
                """
                select block_id, retention_digest from blocks
                where tenant_id = \(tenant) and state = 'live' and retention_digest <> 0
                    and end_time > \(range.start) and start_time < \(range.end)
                """
            ) { (try $0.id(0), try $0.integer(1)) }
        }
        return Dictionary(rows) { first, _ in first }
    }

    func usage(
        startingIn range: TimeRange,
        after last: TenantID?,
        limit: Int
    ) async throws -> [StorageUsage] {
        try await store.read(.allTenants) { connection in
            try connection.query(
                """
                select tenant_id, count(*), cast(sum(sample_count) as bigint), cast(sum(size) as bigint)
                from blocks
                where tenant_id > \(last?.name ?? "") and state = 'live'
                    and start_time >= \(range.start) and start_time < \(range.end)
                group by tenant_id order by tenant_id limit \(limit)
                """
            ) { row in
                StorageUsage(
                    tenant: try row.tenant(0),
                    blockCount: try row.count(1),
                    sampleCount: try row.count(2),
                    size: try row.count(3)
                )
            }
        }
    }
}
