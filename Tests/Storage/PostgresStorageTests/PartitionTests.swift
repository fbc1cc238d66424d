import ClusterInterface
import MetricsModel
import PostgresStorage
import StorageSchema
import Testing

@testable import StorageFixtures

@Suite(.disabled(if: TestDatabase.isMissing, TestDatabase.skipReason))
struct PartitionTests {
    private static let partitions = """
        select string_agg(relname, ' ' order by relname)
        from pg_inherits join pg_class on pg_class.oid = inhrelid
        where inhparent = 'block_pages'::regclass and relname ~ '[0-9]$'
        """

    private func block(start: Int64) -> NewBlock {
        let record = BlockRecord(
            tenant: .anonymous,
            id: BlockID(high: 1, low: UInt64(start)),
            range: TimeRange(start: start, end: start + 10),
            level: 0,
            seriesCount: 1,
            sampleCount: 1,
            size: 4,
            directory: 0..<4
        )
        return NewBlock(record: record, metrics: [], body: [1, 2, 3, 4])
    }

    @Test func `partitions are created ahead, and dropped when all their blocks are removed`()
        async throws
    {
        try await TestDatabase.withStore { database, store in
            let weeks = try database.query(
                """
                select string_agg('block_pages_' || to_char(to_timestamp((
                    extract(epoch from now())::bigint / 604800 + week) * 604800)
                    at time zone 'UTC', 'YYYYMMDD'), ' ' order by week)
                from generate_series(0, 1) as week
                """
            )
            try await store.maintain()
            #expect(try database.query(Self.partitions) == weeks)
            let old: [Int64] = [1_420_070_400_000, 1_451_606_400_000]
            for start in old { try await store.publish(block(start: start)) }
            try await store.maintain()
            let both = "block_pages_20150101 block_pages_20151231 " + weeks
            #expect(try database.query(Self.partitions) == both)

            let lease = try #require(
                try await store.acquireLease(
                    "l",
                    of: .anonymous,
                    holder: "h",
                    lasting: .seconds(60)
                )
            )
            let cut = old[0] + 10
            #expect(try await store.retireBlocks(endingBy: cut, under: lease, grace: .zero) == 1)
            for _ in 0..<1000 {
                let removed = try await store.removeRetiredBlocks(of: .anonymous, limit: 10)
                if removed.count == 1 { break }
            }
            try await store.maintain()
            #expect(try database.query(Self.partitions) == "block_pages_20151231 " + weeks)
            // A block of a dropped week creates the partition again.
            try await store.publish(block(start: old[0]))
            #expect(try database.query(Self.partitions) == both)
        }
    }

    @Test func `the space of deleted blocks is given back while the others are read and written`()
        async throws
    {
        try await TestDatabase.withStore { database, store in
            @Sendable func large(_ number: Int64) -> NewBlock {
                var block = block(start: 1_420_070_400_000 + number)
                block.body = [UInt8](repeating: UInt8(number), count: 300_000)
                block.record.size = block.body.count
                return block
            }
            for number in 0..<40 as Range<Int64> { try await store.publish(large(number)) }
            let lease = try #require(
                try await store.acquireLease(
                    "l",
                    of: .anonymous,
                    holder: "h",
                    lasting: .seconds(60)
                )
            )
            func remove(_ numbers: Range<Int64>) async throws {
                try await store.replace(
                    numbers.map { large($0).record },
                    with: [],
                    under: lease,
                    grace: .seconds(-1)
                )
                #expect(
                    try await store.removeRetiredBlocks(of: .anonymous, limit: 99).count
                        == numbers.count
                )
            }
            try await remove(10..<40)
            // These two steps begin to copy the partition. Before the copy ends, the test changes rows both before and
            // after the last row that was copied.
            for _ in 0..<2 {
                #expect(try database.query("select shrink_block_pages(false)") == "t")
            }
            #expect(throws: (any Error).self) {
                try database.query(
                    "set application_name = pg_dump; select shrink_block_pages(false)"
                )
            }
            try await remove(0..<3)
            for number: Int64 in [1, 41] { try await store.publish(large(number)) }
            try await store.maintain()

            let space = try #require(try await store.space())
            #expect(space.blockSize == 9 * 300_000 && space.tableSize < space.blockSize * 3 / 2)
            for block in ([1, 41] + (3..<10)).map(large) {
                #expect(try await store.read(block.record, ranges: [0..<300_000]) == [block.body])
            }
            try await store.publish(large(42))
            #expect(try database.query("select count(*) from block_pages_20150101") == "0")
            #expect(try database.query("select shrink_block_pages(false)") == "f")
        }
    }

    @Test func `a block is stored although its empty partition is dropped just before`()
        async throws
    {
        try await TestDatabase.withStore { database, store in
            try await store.bodies.put(block(start: 1_420_070_400_000)) { insertBody in
                try await store.maintain()
                #expect(try !database.query(Self.partitions).contains("block_pages_20150101"))
                try await store.write(.tenant(.anonymous), insertBody)
            }
            try await store.maintain()
            #expect(try database.query(Self.partitions).contains("block_pages_20150101"))
        }
    }

    @Test func `a partition that is being read is dropped later`() async throws {
        try await TestDatabase.withStore { database, store in
            try await store.maintain()
            try await store.publish(block(start: 1_420_070_400_000))
            let lease = try #require(
                try await store.acquireLease(
                    "l",
                    of: .anonymous,
                    holder: "h",
                    lasting: .seconds(60)
                )
            )
            _ = try await store.retireBlocks(endingBy: .max, under: lease, grace: .zero)
            for _ in 0..<1000 {
                let removed = try await store.removeRetiredBlocks(of: .anonymous, limit: 10)
                if removed.count == 1 { break }
            }
            let locker = try PostgresLocker(url: database.url)
            try locker.lock("block_pages")
            try await store.maintain()
            #expect(try database.query(Self.partitions).contains("block_pages_20150101"))
            locker.unlock()
            try await store.maintain()
            #expect(try !database.query(Self.partitions).contains("block_pages_20150101"))
        }
    }
}
