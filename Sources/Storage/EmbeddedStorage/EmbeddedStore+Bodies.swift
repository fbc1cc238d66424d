public import ClusterInterface
public import MetricsModel
import StorageSchema

/// The bytes of blocks, in rows of 64 KiB.
extension EmbeddedStore {
    /// Bytes of a full slab, as `0001_blocks.sqlite.sql` requires.
    private static let slabSize = 1 << 16

    public func makeRoom(for block: BlockRecord) {}

    public static func insertBody(_ block: NewBlock, _ connection: SQLiteConnection) throws {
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

    public static func deleteBody(
        _ block: BlockID,
        of tenant: TenantID,
        startingAt _: Int64,
        _ connection: SQLiteConnection
    ) throws {
        try connection.execute(
            "delete from block_pages where tenant_id = \(tenant) and block_id = \(block)"
        )
    }

    public func read(_ block: BlockRecord, ranges: [Range<Int>]) async throws -> [[UInt8]] {
        try await read([BlockRead(block, ranges: ranges)])[0]
    }

    /// Reads all blocks in one transaction.
    public func read(_ wanted: [BlockRead]) async throws -> [[[UInt8]]] {
        guard let tenant = try wanted.oneTenant() else { return [] }
        let slices = try wanted.map { one in
            try BodySlabs(size: one.block.size, slabSize: Self.slabSize).slices(of: one.ranges)
        }
        guard slices.contains(where: { !$0.isEmpty }) else {
            return wanted.map { $0.ranges.map { _ in [] } }
        }
        return try await read(.tenant(tenant)) { connection in
            try zip(wanted, slices).map { try Self.read($0, $1, connection) }
        }
    }

    /// - Parameter slices: In the order of the ranges.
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
}
