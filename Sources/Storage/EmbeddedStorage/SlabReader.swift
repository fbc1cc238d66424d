import ClusterInterface
import StorageSchema

/// Reads one block's slabs within a transaction; a slab is a table row that holds a part of the block's bytes.
struct SlabReader {
    let block: BlockRecord
    let connection: SQLiteConnection
    /// The slab that was read last, and its bytes.
    private var current: (slab: Int, data: SQLiteBlob)?

    init(block: BlockRecord, connection: SQLiteConnection) {
        self.block = block
        self.connection = connection
    }

    /// Fills `target` with the bytes of a slice.
    ///
    /// - Throws: ``StoreError/missing(_:)`` if the slab does not have them.
    mutating func read(_ slice: SlabSlice, into target: UnsafeMutableRawBufferPointer) throws {
        let data = try data(of: slice.slab)
        let lacking = slice.length - max(0, min(slice.length, data.size - slice.offset))
        guard lacking == 0 else {
            throw StoreError.missing("\(lacking) bytes of slab \(slice.slab) of block \(block.id)")
        }
        try data.read(from: slice.offset, into: target)
    }

    private mutating func data(of slab: Int) throws -> SQLiteBlob {
        if let current, current.slab == slab { return current.data }
        let rows = try connection.query(
            """
            select rowid from block_pages
            where tenant_id = \(block.tenant) and block_id = \(block.id) and slab = \(slab)
            """
        ) { try $0.integer(0) }
        guard let row = rows.first else {
            throw StoreError.missing("slab \(slab) of block \(block.id)")
        }
        let data: SQLiteBlob
        if let current {
            data = current.data
            try data.move(toRow: row)
        } else {
            data = try connection.blob(in: "data", of: "block_pages", row: row)
        }
        current = (slab, data)
        return data
    }
}
