package import ClusterInterface
import MetricsModel
import Synchronization

extension SQLStore {
    @discardableResult
    package func publish(_ block: NewBlock) async throws -> Bool {
        try block.requireSoundness()
        return try await putBody(of: block) { insertBody in
            try await write(.tenant(block.record.tenant)) { [self] connection in
                let isNew =
                    if let seen = block.deletionsSeen {
                        try Self.publish(block, seen: seen, connection, insertBody)
                    } else {
                        try Self.publish(block, connection, insertBody)
                    }
                // A block above level 0 comes from an import, because only imports publish such blocks. Record the
                // import, so that its loss in a database rollback can be detected. A block in the bucket needs no such
                // record, because it survives a loss of the database.
                if isNew, block.record.level > 0, block.record.objectKey == nil {
                    try noteImport(connection)
                }
                return isNew
            }
        }
    }

    /// Stores a block's bytes, and runs the transaction that adds the block to the catalog.
    ///
    /// If the block has been uploaded to the bucket, its object key is recorded instead of its bytes.
    func putBody<Value>(
        of block: NewBlock,
        transaction: (_ step: @escaping @Sendable (Connection) throws -> Void) async throws -> Value
    ) async throws -> Value {
        guard let key = block.record.objectKey else {
            return try await bodies.put(block, transaction: transaction)
        }
        return try await transaction { connection in
            guard try SQLObjectCatalog<Self>.nameUpload(key, of: block.record, connection) else {
                throw StoreError.refused(
                    "blocks are moved back, or the upload of \(key) took too long"
                )
            }
        }
    }

    /// Reads byte ranges of one block for background work, such as a merge, an import or a command.
    ///
    /// Queries do not use this method.
    package func read(_ block: BlockRecord, ranges: [Range<Int>]) async throws -> [[UInt8]] {
        try await reader.read([BlockRead(block, ranges: ranges)], isBackground: true)[0]
    }

    package func read(_ wanted: [BlockRead]) async throws -> [[[UInt8]]] {
        try await reader.read(wanted, isBackground: false)
    }

    private var reader: BlockBodyReader {
        BlockBodyReader(catalog: objectCatalog, bucket: memory.bucket.withLock { $0 })
    }

    /// Publishes a block from an ingester that has missed no deletion request.
    ///
    /// A request stays pending until the ingesters have flushed the samples that it covers. This ingester took part in
    /// each of those flushes, so only requests that are still pending can apply to the block.
    private static func publish(
        _ block: NewBlock,
        _ connection: Connection,
        _ insertBody: (Connection) throws -> Void
    ) throws -> Bool {
        let (tenant, id) = (block.record.tenant, block.record.id)
        if try insertRow(block, seen: newestStoredDeletion(of: tenant), connection) {
            try insertBody(connection)
            return true
        }
        let revived = try connection.execute(
            """
            update blocks set state = 'live', remove_after = null
            where tenant_id = \(tenant) and block_id = \(id) and state = 'retired'
                and not \(hasUnseenDeletion(of: tenant))
            """
        )
        if revived == 1 { return true }
        let deletions = try connection.query(
            """
            select \(newestStoredDeletion(of: tenant)) from blocks
            where tenant_id = \(tenant) and block_id = \(id)
                and (state = 'retired' or \(hasUnseenDeletion(of: tenant, if: "phase <> 'ordered'")))
            """
        ) { try $0.integer(0) }
        if let newest = deletions.first { throw StoreError.deleted(id, newest: newest) }
        return false
    }

    static func publish(
        _ block: NewBlock,
        seen: Int64,
        _ connection: Connection,
        _ insertBody: (Connection) throws -> Void
    ) throws -> Bool {
        let record = block.record
        if try insertRow(block, seen: "\(seen)", connection) {
            try insertBody(connection)
        } else {
            let changed = try connection.execute(
                """
                update blocks set state = 'live', remove_after = null,
                    deletions_seen = \(.greatest)(deletions_seen, \(seen))
                where tenant_id = \(record.tenant) and block_id = \(record.id)
                    and (state = 'retired' or deletions_seen < \(seen))
                """
            )
            guard changed == 1 else { return false }
        }
        try reopenDeletions(unseenBy: record, seen: seen, connection)
        return true
    }

    /// Reopens the processed deletion requests that overlap a block but have not been applied to that block.
    static func reopenDeletions(
        unseenBy record: BlockRecord,
        seen: Int64,
        _ connection: Connection
    ) throws {
        // The update also matches requests whose phase is already 'stored' (flushed, but not yet processed), in order
        // to lock their rows. A transaction that is about to mark such a request as processed then waits for this
        // transaction, and sees the new block.
        try connection.execute(
            """
            update deletions set phase = 'stored', finished_at = null
            where tenant_id = \(record.tenant) and number > \(seen) and phase <> 'ordered'
                and end_time > \(record.range.start) and start_time < \(record.range.end)
            """
        )
    }

    /// The SQL condition that a row of `blocks` overlaps a deletion request that has not been applied to it.
    private static func hasUnseenDeletion(
        of tenant: TenantID,
        if condition: SQLStatement = "1 = 1"
    ) -> SQLStatement {
        """
        exists (select 1 from deletions
            where deletions.tenant_id = \(tenant) and number > deletions_seen
                and deletions.end_time > blocks.start_time
                and deletions.start_time < blocks.end_time and \(condition))
        """
    }

    /// The number of the tenant's newest deletion request for which all ingesters have flushed.
    private static func newestStoredDeletion(of tenant: TenantID) -> SQLStatement {
        """
        (select coalesce(max(number), 0) from deletions
            where tenant_id = \(tenant) and phase <> 'ordered')
        """
    }

    /// Inserts the catalog row of a block.
    ///
    /// - Parameters:
    ///   - removal: The time at which to remove the block. If a time is given, the block is inserted as retired; if it
    ///     is nil, the block is inserted as live.
    ///   - seen: The number of the newest deletion request that does not apply to the block's samples; only requests
    ///     with higher numbers apply.
    /// - Returns: false if the block exists already.
    static func insertRow(
        _ block: NewBlock,
        removeAfter removal: SQLStatement? = nil,
        seen: SQLStatement,
        _ connection: Connection
    ) throws -> Bool {
        let record = block.record
        let inserted = try connection.execute(
            """
            insert into blocks (tenant_id, block_id, start_time, end_time, level, series_count,
                sample_count, size, directory_offset, directory_length, metrics, created_at,
                state, remove_after, deletions_seen)
            values (\(record.tenant), \(record.id), \(record.range.start), \(record.range.end),
                \(record.level), \(record.seriesCount), \(record.sampleCount), \(record.size),
                \(record.directory.lowerBound), \(record.directory.count),
                \(.json(MetricsColumn.json(block.metrics))), \(.now),
                \(removal == nil ? "live" : "retired"), \(removal ?? "null"), \(seen))
            on conflict (tenant_id, block_id) do nothing
            """
        )
        return inserted == 1
    }
}
