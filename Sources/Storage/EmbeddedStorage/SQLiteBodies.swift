import ClusterInterface
import MetricsModel
import StorageSchema

/// The bytes of blocks in the SQLite file of the catalog, in rows of 64 KiB.
struct SQLiteBodies: BlockBodies {
    typealias Connection = SQLiteConnection

    let store: EmbeddedStore

    /// The size in bytes of a full slab (one row of a block's bytes), as `0001_blocks.sqlite.sql` requires.
    private static let slabSize = 1 << 16

    func put<Value>(
        _ block: NewBlock,
        transaction: (@escaping @Sendable (Connection) throws -> Void) async throws -> Value
    ) async throws -> Value {
        try await transaction { try Self.insert(block, $0) }
    }

    func delete(
        transaction: (@escaping @Sendable (StoredBody, Connection) throws -> Void) async throws ->
            [StoredBody]
    ) async throws -> [StoredBody] {
        try await transaction { block, connection in
            try connection.execute(
                "delete from block_pages where tenant_id = \(block.tenant) and block_id = \(block.id)"
            )
        }
    }

    /// Reads all blocks in one transaction.
    func read(_ wanted: [BlockRead]) async throws -> [[[UInt8]]] {
        guard let tenant = try wanted.oneTenant() else { return [] }
        let slices = try wanted.map { one in
            try BodySlabs(size: one.block.size, slabSize: Self.slabSize).slices(of: one.ranges)
        }
        guard slices.contains(where: { !$0.isEmpty }) else {
            return wanted.map { $0.ranges.map { _ in [] } }
        }
        return try await store.read(.tenant(tenant)) { connection in
            try zip(wanted, slices).map { try Self.read($0, $1, connection) }
        }
    }

    /// - Parameter slices: The parts of slabs that hold the wanted bytes, in the order of `wanted.ranges`.
    private static func read(
        _ wanted: BlockRead,
        _ slices: [SlabSlice],
        _ connection: SQLiteConnection
    ) throws -> [[UInt8]] {
        var slabs = SlabReader(block: wanted.block, connection: connection)
        var rest = slices[...]
        return try wanted.ranges.enumerated().map { index, range in
            try [UInt8](unsafeUninitializedCapacity: range.count) { part, count in
                while let slice = rest.first, slice.rangeIndex == index {
                    let target = UnsafeMutableRawBufferPointer(part)[count...].prefix(slice.length)
                    try slabs.read(slice, into: UnsafeMutableRawBufferPointer(rebasing: target))
                    count += slice.length
                    rest.removeFirst()
                }
            }
        }
    }

    private static func insert(_ block: NewBlock, _ connection: SQLiteConnection) throws {
        let slabs = BodySlabs(size: block.body.count, slabSize: slabSize).slabs
        for (number, bytes) in slabs.enumerated() {
            try connection.execute(
                """
                insert into block_pages (tenant_id, block_id, slab, data)
                values (\(block.record.tenant), \(block.record.id), \(number),
                    \(.bytes(block.body[bytes])))
                """
            )
        }
    }
}
