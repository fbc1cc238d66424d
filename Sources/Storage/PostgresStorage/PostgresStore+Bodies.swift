public import ClusterInterface
public import MetricsModel
import StorageSchema

/// The bytes of blocks, in a table with one partition per week.
extension PostgresStore {
    /// Bytes of a full slab, as `0001_blocks.postgres.sql` requires.
    static let slabSize = 1 << 20

    /// Creates the partition for the block's bytes.
    ///
    /// This is a separate transaction, because its lock makes other flushes wait.
    public func makeRoom(for block: BlockRecord) async throws {
        try await write(.cluster) { connection in
            _ = try connection.execute("select ensure_block_pages_partition(\(block.range.start))")
        }
    }

    public static func insertBody(_ block: NewBlock, _ connection: PostgresConnection) throws {
        let record = block.record
        let slabs = BodySlabs(size: block.body.count, slabSize: slabSize).slabs
        for (number, bytes) in slabs.enumerated() {
            // COPY refuses tables with row-level security, and is not faster for rows of this size.
            try connection.execute(
                """
                insert into block_pages (tenant_id, block_id, start_time, slab, data)
                values (\(record.tenant), \(record.id), \(record.range.start), \(number),
                    \(.bytes(block.body[bytes])))
                """
            )
        }
    }

    public static func deleteBody(
        _ block: BlockID,
        of tenant: TenantID,
        startingAt time: Int64,
        _ connection: PostgresConnection
    ) throws {
        try connection.execute(
            """
            delete from block_pages
            where tenant_id = \(tenant) and block_id = \(block) and start_time = \(time)
            """
        )
    }

    public func read(_ block: BlockRecord, ranges: [Range<Int>]) async throws -> [[UInt8]] {
        try await read([BlockRead(block, ranges: ranges)])[0]
    }

    /// Reads in one transaction, with one statement for each ``PostgresSettings/maximumReadSize`` bytes or
    /// ``BodyReading/maximumSliceCount`` slices, whatever the number of blocks.
    public func read(_ wanted: [BlockRead]) async throws -> [[[UInt8]]] {
        guard let tenant = try wanted.oneTenant() else { return [] }
        let reading = try BodyReading(
            wanted,
            slabSize: Self.slabSize,
            maximumSize: settings.maximumReadSize
        )
        guard !reading.slices.isEmpty else { return reading.emptyAnswer }
        return try await read(.tenant(tenant)) { connection in
            var answer = reading.emptyAnswer
            for batch in reading.batches {
                try reading.read(batch, of: tenant, into: &answer, connection)
            }
            return answer
        }
    }
}
