import ClusterInterface
import MetricsModel
import StorageSchema

/// Works out which slices of slabs (rows of block bytes) hold the wanted ranges, and reads them in batches.
struct BodyReading: Sendable {
    /// The maximum number of slices in one statement; each slice adds 56 bytes to the statement's parameters.
    static let maximumSliceCount = 16_384

    let wanted: [BlockRead]
    /// The slices in the order of the blocks and their ranges, each with the index of its block in `wanted`.
    let slices: [(read: Int, slice: SlabSlice)]
    /// The index ranges of `slices` that are each read with one statement.
    let batches: [Range<Int>]

    /// - Parameters:
    ///   - slabSize: The size in bytes of a full slab.
    ///   - maximumSize: The maximum number of bytes that one statement returns, unless a single slice is larger.
    /// - Throws: ``StoreError/missing(_:)`` for a range outside of its block.
    init(_ wanted: [BlockRead], slabSize: Int, maximumSize: Int) throws(StoreError) {
        var slices: [(read: Int, slice: SlabSlice)] = []
        for (index, one) in wanted.enumerated() {
            let slabs = BodySlabs(size: one.block.size, slabSize: slabSize)
            for slice in try slabs.slices(of: one.ranges) { slices.append((index, slice)) }
        }
        var batches: [Range<Int>] = []
        var start = 0
        var size = 0
        for (index, (_, slice)) in slices.enumerated() {
            let isFull =
                size + slice.length > maximumSize || index - start == Self.maximumSliceCount
            if index > start, isFull {
                batches.append(start..<index)
                start = index
                size = 0
            }
            size += slice.length
        }
        if start < slices.count { batches.append(start..<slices.count) }
        self.wanted = wanted
        self.slices = slices
        self.batches = batches
    }

    /// A result with an empty byte array for each requested range of each block.
    var emptyAnswer: [[[UInt8]]] { wanted.map { $0.ranges.map { _ in [] } } }

    /// Reads a batch with one statement.
    ///
    /// The statement gets the block IDs and start times twice. The `unnest` arrays are for the join; the `any` lists
    /// let the planner skip partitions and use the primary key.
    func read(
        _ batch: Range<Int>,
        of tenant: TenantID,
        into answer: inout [[[UInt8]]],
        _ connection: PostgresConnection
    ) throws {
        let wantedSlices = slices[batch]
        let reads = Set(wantedSlices.map(\.read)).sorted()
        let result = try connection.query(
            """
            select slice.number, substring(page.data from slice.first for slice.size)
            from unnest($4::uuid[], $5::int8[], $6::int4[], $7::int4[], $8::int4[])
                with ordinality as slice (block, start, slab, first, size, number)
            join block_pages page on page.tenant_id = $1 and page.block_id = any($2)
                and page.start_time = any($3) and page.block_id = slice.block
                and page.start_time = slice.start and page.slab = slice.slab
            """,
            [
                .value(.text(tenant.name)),
                .uuids(reads.map { wanted[$0].block.id }),
                .integers(Set(reads.map { wanted[$0].block.range.start }).sorted()),
                .uuids(wantedSlices.map { wanted[$0.read].block.id }),
                .integers(wantedSlices.map { wanted[$0.read].block.range.start }),
                .smallIntegers(wantedSlices.map { Int32($0.slice.slab) }),
                .smallIntegers(wantedSlices.map { Int32($0.slice.offset + 1) }),
                .smallIntegers(wantedSlices.map { Int32($0.slice.length) }),
            ]
        )
        // The database may return rows in any order.
        var rowOfSlice = [Int](repeating: -1, count: batch.count)
        for row in 0..<result.rowCount {
            let number = try PostgresRow(result: result, row: row).count(0) - 1
            guard rowOfSlice.indices.contains(number), rowOfSlice[number] < 0 else {
                throw StoreError.corrupt(
                    "the database returned slice \(number) of \"\(tenant)\" twice"
                )
            }
            rowOfSlice[number] = row
        }
        for ((read, slice), row) in zip(wantedSlices, rowOfSlice) {
            let name = "slab \(slice.slab) of block \(wanted[read].block.id)"
            guard row >= 0 else { throw StoreError.missing(name) }
            let bytes = try PostgresRow(result: result, row: row).bytes(1)
            guard bytes.count == slice.length else {
                throw StoreError.missing("\(slice.length - bytes.count) bytes of \(name)")
            }
            if answer[read][slice.rangeIndex].isEmpty {
                answer[read][slice.rangeIndex] = bytes
            } else {
                answer[read][slice.rangeIndex] += bytes
            }
        }
    }
}
