import ClusterInterface
import MetricsModel

extension SQLObjectCatalog {
    func adopt(_ location: String, hasMovedBlocks: Bool) async throws -> Bool {
        try await store.write(.allTenants) { connection in
            guard try Self.lockBucket(if: "location <> \(location)", connection) else {
                return true
            }
            guard try hasMovedBlocks || Self.movedBlocks(after: "", limit: 1, connection).isEmpty
            else { return false }
            return try connection.execute("update bucket set location = \(location)") == 1
        }
    }

    func blocksToMove(endingBy time: Int64, limit: Int) async throws -> [BlockRecord] {
        try await store.read(.allTenants) { connection in
            try Self.records(
                """
                from (
                    select tenant_id as tenant, block_id as block,
                        row_number() over (partition by tenant_id order by end_time, block_id) as turn
                    from blocks where \(Self.isDue(endingBy: time))
                    order by turn, tenant limit \(limit)
                ) due join blocks on blocks.tenant_id = due.tenant and blocks.block_id = due.block
                order by turn, tenant
                """,
                connection
            )
        }
    }

    func beginMove(of block: BlockRecord, to key: String) async throws -> Bool {
        try await store.write(.tenant(block.tenant)) { connection in
            let found = try connection.query(
                """
                select 1 from bucket
                where is_moved_back = 0 and exists (select 1 from blocks where \(Self.isInDatabase(block)))
                """
            ) { _ in true }
            if !found.isEmpty { try Self.announce(key, of: block, connection) }
            return !found.isEmpty
        }
    }

    func beginUpload(of block: BlockRecord, to key: String, isImport: Bool) async throws {
        try await store.write(.cluster) { connection in
            try Self.announce(key, of: block, connection)
            guard isImport else { return }
            let term = try store.identity(connection).term
            try connection.execute(
                "update released_objects set import_term = \(term) where object_key = \(key)"
            )
        }
    }

    func ageOfLateBlocks(of tenant: TenantID, in range: TimeRange) async throws -> Int64? {
        try await store.read(.tenant(tenant)) { connection in
            try connection.query(
                """
                select \(.age(of: "max(created_at)")) from blocks
                where tenant_id = \(tenant) and state = 'live' and level < 2
                    and start_time >= \(range.start) and start_time < \(range.end)
                """
            ) { try $0.optionalInteger(0) }[0]
        }
    }

    func finishMove(of block: BlockRecord, to key: String, in location: String) async throws -> Bool
    {
        let body = StoredBody(
            tenant: block.tenant,
            id: block.id,
            start: block.range.start,
            size: block.size
        )
        do {
            _ = try await store.bodies.delete { deleteBody in
                try await store.write(.tenant(block.tenant)) { connection in
                    let found = try connection.query(
                        "select 1 from blocks where \(Self.isInDatabase(block)) \(.forUpdate)"
                    ) { _ in true }
                    guard !found.isEmpty else { throw MoveRefused() }
                    try deleteBody(body, connection)
                    // Lock the row of the table `bucket` last, so that moves of other blocks do not have to wait while
                    // this block's bytes are deleted.
                    guard try Self.lockBucket(if: "location = \(location)", connection),
                        try Self.nameUpload(key, of: block, connection)
                    else { throw MoveRefused() }
                    return [body]
                }
            }
            return true
        } catch is MoveRefused {
            return false
        }
    }

    func setMovedBack(_ isMovedBack: Bool) async throws {
        try await store.write(.cluster) { connection in
            _ = try connection.execute("update bucket set is_moved_back = \(isMovedBack ? 1 : 0)")
        }
    }

    func movedBlocks(after key: String, limit: Int) async throws -> [BlockRecord] {
        try await store.read(.allTenants) { try Self.movedBlocks(after: key, limit: limit, $0) }
    }

    func moveBack(_ block: BlockRecord, body: [UInt8]) async throws -> Bool {
        guard let key = block.objectKey else { return false }
        let whole = NewBlock(record: block, metrics: [], body: body)
        try whole.requireSoundness()
        return try await store.bodies.put(whole) { insertBody in
            try await store.write(.tenant(block.tenant)) { connection in
                let changed = try connection.execute(
                    """
                    update blocks set object_key = null
                    where tenant_id = \(block.tenant) and block_id = \(block.id) and object_key = \(key)
                    """
                )
                if changed == 1 { try insertBody(connection) }
                return changed == 1
            }
        }
    }

    /// The SQL condition for blocks that are due to move; it begins with the predicate of the index `blocks_to_move`.
    static func isDue(endingBy time: Int64) -> SQLStatement {
        """
        state = 'live' and level >= 2 and object_key is null and end_time <= \(time)
            and not exists (select 1 from deletions
                where deletions.tenant_id = blocks.tenant_id and phase <> 'done'
                    and number > deletions_seen and deletions.end_time > blocks.start_time
                    and deletions.start_time < blocks.end_time)
        """
    }

    private static func isInDatabase(_ block: BlockRecord) -> SQLStatement {
        "tenant_id = \(block.tenant) and block_id = \(block.id) and state = 'live' and object_key is null"
    }

    private static func announce(
        _ key: String,
        of block: BlockRecord,
        _ connection: Store.Connection
    ) throws {
        try connection.execute(
            """
            insert into released_objects (object_key, tenant, start_time, end_time, state, released_at)
            values (\(key), \(block.tenant), \(block.range.start), \(block.range.end), 'uploading', \(.now))
            """
        )
        // Record the object as already seen by the current sweep, so that a running sweep need not check whether the
        // object is missing from the bucket.
        try connection.execute(
            "insert into bucket_objects (object_key, sweep) select \(key), sweep from bucket"
        )
    }

    /// Sets a block's `object_key` to the key of an uploaded object.
    ///
    /// Before the call, the upload must have been recorded in `released_objects` and verified. The object's
    /// `ObjectDescription` must also have been written.
    ///
    /// - Returns: false if blocks are being moved back from the bucket, or if a sweep has treated the upload as
    ///   abandoned.
    static func nameUpload(
        _ key: String,
        of block: BlockRecord,
        _ connection: Store.Connection
    ) throws -> Bool {
        guard try lockBucket(if: "is_moved_back = 0", connection),
            try connection.execute(
                "delete from released_objects where object_key = \(key) and state = 'uploading'"
            ) == 1
        else { return false }
        return try connection.execute(
            """
            update blocks set object_key = \(key), described_seen = \(block.deletionsSeen),
                checked_at = \(.nowMilliseconds), is_damaged = 0
            where tenant_id = \(block.tenant) and block_id = \(block.id)
            """
        ) == 1
    }
}

/// The error that rolls back the transaction of a move.
private struct MoveRefused: Error {}
