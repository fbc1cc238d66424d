package import ClusterInterface
package import MetricsModel

extension SQLStore {
    package func stage(_ block: NewBlock, under lease: Lease) async throws {
        try block.requireSoundness()
        try await putBody(of: block) { insertBody in
            try await write(.tenant(block.record.tenant)) { connection in
                try Self.require(lease, connection)
                if try Self.stageRow(block, connection) { try insertBody(connection) }
            }
        }
    }

    /// Stages a new block by inserting it as retired, so that queries do not see it yet.
    ///
    /// If the block is already in the catalog as retired, its removal is postponed instead.
    ///
    /// - Returns: Whether the block is new.
    private static func stageRow(_ block: NewBlock, _ connection: Connection) throws -> Bool {
        let (tenant, id) = (block.record.tenant, block.record.id)
        let removal = SQLStatement.fromNow(.seconds(86_400))
        let seen: SQLStatement = "\(block.record.deletionsSeen)"
        if try insertRow(block, removeAfter: removal, seen: seen, connection) { return true }
        try connection.execute(
            """
            update blocks set remove_after = \(removal)
            where tenant_id = \(tenant) and block_id = \(id) and state = 'retired'
            """
        )
        return false
    }

    package func replace(
        _ parents: [BlockRecord],
        with children: [BlockRecord],
        under lease: Lease,
        grace: Duration
    ) async throws {
        try await write(.tenant(lease.tenant)) { connection in
            try Self.require(lease, connection)
            try Self.retire(parents, of: lease.tenant, grace, connection)
            for child in children {
                try Self.show(child, seen: child.deletionsSeen, of: lease.tenant, connection)
            }
        }
    }

    /// Makes a staged block live, and sets the level in its catalog row to `block.level`.
    static func show(
        _ block: BlockRecord,
        seen: Int64,
        of tenant: TenantID,
        _ connection: Connection
    ) throws {
        let changed = try connection.execute(
            """
            update blocks set state = 'live', remove_after = null, level = \(block.level),
                deletions_seen = \(.greatest)(deletions_seen, \(seen))
            where tenant_id = \(tenant) and block_id = \(block.id)
            """
        )
        guard changed == 1 else { throw StoreError.missing("block \(block.id)") }
    }

    /// Retires blocks; throws if one of them is not live, or if its `deletions_seen` has changed since its record was
    /// read.
    static func retire(
        _ blocks: [BlockRecord],
        of tenant: TenantID,
        _ grace: Duration,
        _ connection: Connection
    ) throws {
        guard !blocks.isEmpty else { return }
        let keys = SQLStatement.list(blocks.map { "(\($0.id), \($0.deletionsSeen))" })
        let retired = try connection.query(
            """
            update blocks set state = 'retired', remove_after = \(.fromNow(grace))
            where tenant_id = \(tenant) and state = 'live'
                and (block_id, deletions_seen) in (values \(keys))
            returning block_id
            """
        ) { try $0.id(0) }
        guard retired.count < blocks.count else { return }
        let found = Set(retired)
        for block in blocks where !found.contains(block.id) { throw StoreError.notLive(block.id) }
    }

    package func retireBlocks(
        endingBy time: Int64,
        under lease: Lease,
        grace: Duration
    ) async throws -> Int {
        try await write(.tenant(lease.tenant)) { connection in
            try Self.require(lease, connection)
            return try connection.execute(
                """
                update blocks set state = 'retired', remove_after = \(.fromNow(grace))
                where tenant_id = \(lease.tenant) and state = 'live' and end_time <= \(time)
                """
            )
        }
    }

    package func removeRetiredBlocks(of tenant: TenantID, limit: Int) async throws -> RemovedBlocks
    {
        let condition: SQLStatement = """
            tenant_id = \(tenant) and state = 'retired' and remove_after < \(.now)
            """
        // Check with a read first: most tenants have nothing to remove, and in SQLite a write waits for other writes.
        let found = try await read(.tenant(tenant)) { connection in
            try connection.query("select 1 from blocks where \(condition) limit 1") { _ in true }
        }
        guard !found.isEmpty else { return RemovedBlocks() }
        let removed = try await bodies.delete { deleteBody in
            try await write(.tenant(tenant)) { connection in
                let blocks = try connection.query(
                    """
                    select block_id, start_time, size from blocks where \(condition)
                    order by remove_after limit \(limit) \(.forUpdateSkipLocked)
                    """
                ) { row in
                    StoredBody(
                        tenant: tenant,
                        id: try row.id(0),
                        start: try row.integer(1),
                        size: try row.count(2)
                    )
                }
                for block in blocks {
                    try deleteBody(block, connection)
                    try connection.execute(
                        "delete from blocks where tenant_id = \(tenant) and block_id = \(block.id)"
                    )
                }
                return blocks
            }
        }
        return RemovedBlocks(count: removed.count, size: removed.reduce(0) { $0 + $1.size })
    }
}
