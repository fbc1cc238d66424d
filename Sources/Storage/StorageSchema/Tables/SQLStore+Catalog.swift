package import ClusterInterface
package import MetricsModel

extension SQLStore {
    package func blocks(
        of tenant: TenantID,
        overlapping range: TimeRange
    ) async throws -> [BlockRecord] {
        guard !range.isEmpty else { return [] }
        return try await read(.tenant(tenant)) { connection in
            try Self.liveBlocks(of: tenant, overlapping: range, connection)
        }
    }

    package static func liveBlocks(
        of tenant: TenantID,
        overlapping range: TimeRange,
        _ connection: Connection
    ) throws -> [BlockRecord] {
        try connection.query(
            """
            select \(BlockRecord.columns) from blocks
            where tenant_id = \(tenant) and state = 'live'
                and end_time > \(range.start) and start_time < \(range.end)
            order by start_time, block_id
            """
        ) { try BlockRecord($0, of: tenant) }
    }

    package func blocks(
        of tenant: TenantID,
        overlapping range: TimeRange,
        notSeen deletion: Int64,
        limit: Int
    ) async throws -> [BlockRecord] {
        try await read(.tenant(tenant)) { connection in
            try connection.query(
                """
                select \(BlockRecord.columns) from blocks
                where tenant_id = \(tenant) and state = 'live' and deletions_seen < \(deletion)
                    and end_time > \(range.start) and start_time < \(range.end)
                order by start_time, block_id limit \(limit)
                """
            ) { try BlockRecord($0, of: tenant) }
        }
    }

    package func liveBlocks(
        belowLevel level: Int,
        after last: BlockRecord?,
        limit: Int
    ) async throws -> [BlockRecord] {
        try await read(.allTenants) { connection in
            // `level < 2` repeats the predicate of the partial index, so that the index can be used.
            try connection.query(
                """
                select \(BlockRecord.columns), tenant_id from blocks
                where state = 'live' and level < 2 and level < \(level)
                    and (tenant_id, start_time, block_id) > (\(last?.tenant.name ?? ""),
                        \(last?.range.start ?? .min), \(last?.id ?? BlockID(high: 0, low: 0)))
                order by tenant_id, start_time, block_id limit \(limit)
                """
            ) { try BlockRecord($0, of: try $0.tenant(11)) }
        }
    }

    package func tenantsWithBlocks(after last: TenantID?, limit: Int) async throws -> [TenantID] {
        try await read(.allTenants) { connection in
            // The recursive query makes one index lookup per tenant, no matter how many blocks the tenant has.
            try connection.query(
                """
                with recursive found (tenant_id, number) as (
                    select (select tenant_id from blocks where tenant_id > \(last?.name ?? "")
                        order by tenant_id limit 1), 1
                    union all
                    select (select tenant_id from blocks where blocks.tenant_id > found.tenant_id
                        order by tenant_id limit 1), number + 1
                    from found where found.tenant_id is not null and number < \(limit)
                )
                select tenant_id from found where tenant_id is not null
                """
            ) { try $0.tenant(0) }
        }
    }

    package func metrics(
        of tenant: TenantID,
        overlapping range: TimeRange
    ) async throws -> [BlockMetrics] {
        guard !range.isEmpty else { return [] }
        return try await read(.tenant(tenant)) { connection in
            try connection.query(
                """
                select start_time, end_time, cast(metrics as text) from blocks
                where tenant_id = \(tenant) and state = 'live'
                    and end_time > \(range.start) and start_time < \(range.end)
                order by start_time, block_id
                """
            ) { row in
                BlockMetrics(
                    range: try row.range(0, 1),
                    metrics: try MetricsColumn.metrics(try row.text(2))
                )
            }
        }
    }
}

extension BlockRecord {
    static let columns: SQLStatement = """
        block_id, start_time, end_time, level, series_count, sample_count, size, directory_offset,
        directory_length, deletions_seen, coalesce(blocks.object_key, '')
        """

    init(_ row: any SQLRow, of tenant: TenantID) throws {
        let offset = try row.count(7)
        let length = try row.count(8)
        let (end, overflows) = offset.addingReportingOverflow(length)
        guard offset >= 0, length >= 0, !overflows else {
            throw StoreError.corrupt("a directory of \(length) bytes at \(offset)")
        }
        self.init(
            tenant: tenant,
            id: try row.id(0),
            range: try row.range(1, 2),
            level: try row.count(3),
            seriesCount: try row.count(4),
            sampleCount: try row.count(5),
            size: try row.count(6),
            directory: offset..<end,
            deletionsSeen: try row.integer(9)
        )
        let key = try row.text(10)
        objectKey = key.isEmpty ? nil : key
    }
}
