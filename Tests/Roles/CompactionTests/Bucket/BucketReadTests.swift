import BlockFormat
import ClusterInterface
import Compaction
import EmbeddedStorage
import MetricsModel
import PromQL
import Querying
import StorageSchema
import Synchronization
import TestSupport
import Testing

@testable import StorageFixtures

@Suite struct BucketReadTests {
    private let bucket = MemoryBucket()

    @Test func `any ranges of an object are read as they are`() async throws {
        var random = SeededGenerator(seed: 1)
        var body = [UInt8](repeating: 0, count: 20 << 20)
        for index in stride(from: 0, to: body.count, by: 997) {
            body[index] = UInt8(truncatingIfNeeded: random.next())
        }
        var block = try ServiceDays.block(at: 0).record
        (block.size, block.objectKey) = (body.count, "k")
        try await bucket.put(body, as: "k")
        for _ in 0..<10 {
            let ranges = (0..<12).map { _ in
                let start = Int.random(in: 0...body.count, using: &random)
                let length = Int.random(
                    in: 0..<1 << Int.random(in: 0...25, using: &random),
                    using: &random
                )
                return start..<min(body.count, start + length)
            }
            let reads = [ranges[..<4], ranges[4...]].map { BlockRead(block, ranges: Array($0)) }
            for (bytes, range) in zip(try await bucket.read(reads, for: nil).joined(), ranges) {
                let isSame =
                    BlockID(of: bytes, tenant: .anonymous)
                    == BlockID(of: Array(body[range]), tenant: .anonymous)
                #expect(isSame, "\(range)")
            }
        }
        await #expect(throws: StoreError.self) {
            try await bucket.read([BlockRead(block, ranges: [0..<body.count + 1])], for: nil)
        }
    }

    @Test(.timeLimit(.minutes(1)))
    func `queries that wait for the bucket do not hold up one of recent data`() async throws {
        try await StoreFixture.with { place async throws in
            let (old, recent) = (DayFixture.day, StoreFixture.now - ServiceDays.day)
            for start in [old, recent] {
                try await place.store.publish(try ServiceDays.block(at: start))
            }
            #expect(try await place.mover(bucket).moveDueBlocks { _ in }.moved.count == 1)
            let (requests, arrival) = AsyncStream.makeStream(of: Void.self)
            bucket.beforeEachRequest { _ in
                arrival.yield()
                try await hangUntilCancelled()
            }
            let querier = ServiceDays.querier(place)
            try await withThrowingTaskGroup(of: [[Double]].self) { group in
                for _ in 0..<8 {
                    group.addTask {
                        try await ServiceDays.ask(querier, old..<old + ServiceDays.day / 2)
                    }
                }
                for await _ in requests.prefix(8) {}
                let found = try await ServiceDays.ask(
                    querier,
                    StoreFixture.now - ServiceDays.day / 2..<StoreFixture.now
                )
                #expect(found.count == 1)
                group.cancelAll()
            }
        }
    }
}
