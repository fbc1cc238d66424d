import ClusterInterface
import MetricsModel
import StorageSchema

/// The bytes of blocks in the PostgreSQL database of the catalog, in a table with one partition per week.
struct PostgresBodies: BlockBodies {
    typealias Connection = PostgresConnection

    let store: PostgresStore

    /// The size in bytes of a full slab (one row of a block's bytes), as `0001_blocks.postgres.sql` requires.
    private static let slabSize = 1 << 20

    func put<Value>(
        _ block: NewBlock,
        transaction: (@escaping @Sendable (Connection) throws -> Void) async throws -> Value
    ) async throws -> Value {
        let start = block.record.range.start
        // Create the partition in a separate transaction, because creating it takes a lock that blocks other flushes
        // until the transaction ends.
        try await store.write(.cluster) { try Self.ensurePartition(for: start, $0) }
        return try await transaction { connection in
            // Maintenance may have dropped the empty partition in the meantime, so create it again if needed. The lock
            // keeps it from being dropped before the commit.
            try connection.run("lock table only block_pages in row exclusive mode")
            try Self.ensurePartition(for: start, connection)
            try Self.insert(block, connection)
        }
    }

    func delete(
        transaction: (@escaping @Sendable (StoredBody, Connection) throws -> Void) async throws ->
            [StoredBody]
    ) async throws -> [StoredBody] {
        try await transaction { block, connection in
            try connection.execute(
                """
                delete from block_pages
                where tenant_id = \(block.tenant) and block_id = \(block.id)
                    and start_time = \(block.start)
                """
            )
        }
    }

    /// Reads all blocks in one transaction.
    ///
    /// Each statement reads up to ``PostgresSettings/maximumReadSize`` bytes and up to
    /// ``BodyReading/maximumSliceCount`` slices, regardless of how many blocks they belong to.
    func read(_ wanted: [BlockRead]) async throws -> [[[UInt8]]] {
        guard let tenant = try wanted.oneTenant() else { return [] }
        let reading = try BodyReading(
            wanted,
            slabSize: Self.slabSize,
            maximumSize: store.settings.maximumReadSize
        )
        guard !reading.slices.isEmpty else { return reading.emptyAnswer }
        return try await store.read(.tenant(tenant)) { connection in
            var answer = reading.emptyAnswer
            for batch in reading.batches {
                try reading.read(batch, of: tenant, into: &answer, connection)
            }
            return answer
        }
    }

    private static func ensurePartition(for start: Int64, _ connection: PostgresConnection) throws {
        try connection.execute("select ensure_block_pages_partition(\(start))")
    }

    private static func insert(_ block: NewBlock, _ connection: PostgresConnection) throws {
        let record = block.record
        let slabs = BodySlabs(size: block.body.count, slabSize: slabSize).slabs
        for (number, bytes) in slabs.enumerated() {
            // Use INSERT: COPY refuses tables with row-level security, and is not faster for rows of this size.
            try connection.execute(
                """
                insert into block_pages (tenant_id, block_id, start_time, slab, data)
                values (\(record.tenant), \(record.id), \(record.range.start), \(number),
                    \(.bytes(block.body[bytes])))
                """
            )
        }
    }
}
