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

    /// With 30 ms for each, twenty round trips leave 400 ms of a second.
    @Test(.timeLimit(.minutes(2)), arguments: [0, 1000])
    func `a month of one service takes few round trips in a row`(seriesLimit: Int) async throws {
        try await StoreFixture.with { place async throws in
            let start = DayFixture.day - 30 * ServiceDays.day
            for number in 0..<30 as Range<Int64> {
                try await place.store.publish(
                    try ServiceDays.block(at: start + number * ServiceDays.day)
                )
            }
            let expected = try await ServiceDays.ask(
                ServiceDays.querier(place),
                start..<DayFixture.day
            )
            #expect(expected.first?.count == 30 * 24 - 1)
            #expect(try await place.mover(bucket).moveDueBlocks { _ in }.moved.count == 30)

            let rounds = Rounds()
            bucket.beforeEachRequest { _ in try await rounds.wait() }
            var limits = TenantLimits()
            limits.maxFetchedSeriesPerQuery = seriesLimit
            let limited = ServiceDays.querier(place) { $0.limits = LimitsTable(defaults: limits) }
            #expect(try await ServiceDays.ask(limited, start..<DayFixture.day) == expected)
            let (trips, requests) = rounds.state.withLock { ($0.finished, $0.requests) }
            #expect(trips <= 20)
            #expect(requests <= 300)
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
                try await Task.sleep(for: .seconds(600))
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

    @Test(.timeLimit(.minutes(1)))
    func `a query that times out while it waits for the bucket says so`() async throws {
        try await StoreFixture.with { place async throws in
            try await place.store.publish(try ServiceDays.block(at: DayFixture.day))
            #expect(try await place.mover(bucket).moveDueBlocks { _ in }.moved.count == 1)
            bucket.beforeEachRequest { _ in try await Task.sleep(for: .seconds(600)) }
            let error = await #expect(throws: QueryError.self) {
                let querier = ServiceDays.querier(place) { $0.timeout = 3000 }
                return try await ServiceDays.ask(
                    querier,
                    DayFixture.day..<DayFixture.day + ServiceDays.day / 4
                )
            }
            #expect(error?.description.hasSuffix("while waiting for the bucket") == true)
        }
    }
}

/// Answers all waiting requests together, once no further one has come for a while.
private final class Rounds: Sendable {
    let state = Mutex((finished: 0, requests: 0))

    func wait() async throws {
        var (round, seen) = state.withLock { state in
            state.requests += 1
            return state
        }
        while true {
            try await Task.sleep(for: .milliseconds(150))
            let isOver = state.withLock { state in
                if state.finished == round, state.requests == seen { state.finished += 1 }
                seen = state.requests
                return state.finished > round
            }
            if isOver { return }
        }
    }
}
