internal import ClusterInterface
internal import MetricsModel

extension SQLObjectCatalog {
    func deletions(
        of tenant: TenantID?,
        overlapping range: TimeRange
    ) async throws -> [SeriesDeletion] {
        try await store.read(tenant.map { .tenant($0) } ?? .allTenants) { connection in
            let owner: SQLStatement = tenant.map { "and tenant_id = \($0)" } ?? ""
            let condition: SQLStatement =
                "end_time > \(range.start) and start_time < \(range.end) \(owner)"
            let recovered = try Store.recoveredDeletions(
                "\(condition) order by requested_at, name",
                connection
            )
            return try recovered + Self.deletions("\(condition) order by number", connection)
        }
    }

    func undescribedDeletions(limit: Int) async throws -> [SeriesDeletion] {
        try await store.read(.allTenants) {
            try Self.deletions("is_described = 0 order by number limit \(limit)", $0)
        }
    }

    func noteDescribed(_ deletion: SeriesDeletion) async throws {
        try await store.write(.tenant(deletion.tenant)) { connection in
            _ = try connection.execute(
                """
                update deletions set is_described = 1
                where tenant_id = \(deletion.tenant) and number = \(deletion.number)
                """
            )
        }
    }

    func appliedRetentions(onlyUndescribed: Bool) async throws -> [AppliedRetention] {
        try await store.read(.allTenants) { connection in
            // Group the rows, because a migration may have added a second row for the same tenant and policy.
            try connection.query(
                """
                select tenant_id, policy, max(applied_at) from applied_retentions
                where is_described <= \(onlyUndescribed ? 0 : 1) group by 1, 2 order by 1, 3
                """
            ) {
                try AppliedRetention(tenant: $0.tenant(0), text: $0.text(1), time: $0.integer(2))
            }
        }
    }

    func addDescribed(_ applied: AppliedRetention) async throws {
        try await store.retention.add(applied)
        try await store.write(.tenant(applied.tenant)) { connection in
            _ = try connection.execute(
                """
                update applied_retentions set is_described = 1
                where tenant_id = \(applied.tenant) and policy = \(applied.text) and applied_at <= \(applied.time)
                """
            )
        }
    }

    func undescribedBlocks(limit: Int) async throws -> [BlockRecord] {
        try await store.read(.allTenants) { connection in
            try Self.records(
                """
                from blocks where state = 'live' and object_key is not null and described_seen <> deletions_seen
                order by object_key limit \(limit)
                """,
                connection
            )
        }
    }

    func noteDescribed(_ block: BlockRecord) async throws {
        try await store.write(.tenant(block.tenant)) { connection in
            _ = try connection.execute(
                "update blocks set described_seen = \(block.deletionsSeen) where \(Self.names(block))"
            )
        }
    }

    func unmarkedObjects(limit: Int) async throws -> [RetiredObject] {
        let isOfSameTime: SQLStatement = """
            blocks.tenant_id = released.tenant and blocks.state = 'live'
                and blocks.end_time > released.start_time and blocks.start_time < released.end_time
            """
        return try await store.read(.allTenants) { connection in
            let keys = try connection.query(
                """
                select object_key from released_objects released where released.state = 'retired'
                    and not exists (select 1 from blocks where \(isOfSameTime) and blocks.object_key is null)
                    and not exists (select 1 from blocks where blocks.object_key = released.object_key)
                order by released_at limit \(limit)
                """
            ) { try $0.text(0) }
            return try keys.map { key in
                let successors = try connection.query(
                    """
                    select blocks.object_key from released_objects released join blocks on \(isOfSameTime)
                    where released.object_key = \(key) order by 1 limit \(RetiredObject.maximumSuccessors)
                    """
                ) { try $0.text(0) }
                return RetiredObject(key: key, successors: successors)
            }
        }
    }

    func noteMarked(_ keys: [String]) async throws {
        guard !keys.isEmpty else { return }
        try await store.write(.cluster) { connection in
            _ = try connection.execute(
                "update released_objects set state = 'marked' where object_key in (\(Self.list(keys)))"
            )
        }
    }

    private static func deletions(
        _ condition: SQLStatement,
        _ connection: Store.Connection
    ) throws -> [SeriesDeletion] {
        try connection.query(
            "select \(SeriesDeletion.columns), tenant_id from deletions where \(condition)"
        ) { try SeriesDeletion($0, of: try $0.tenant(8)) }
    }
}
