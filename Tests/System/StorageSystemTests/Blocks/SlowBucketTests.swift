import ClusterInterface
import Compaction
import EmbeddedStorage
import MetricsModel
import Querying
import StorageSchema
import SuiteScheduling
import Synchronization
import Testing

@testable import StorageFixtures

/// Queries of blocks in a bucket whose requests take real time.
@Suite(.sideBySide, .timeLimit(.minutes(3)))
struct SlowBucketTests {
    private let bucket = MemoryBucket()

    /// Twenty round trips of 30 ms each leave 400 ms of a one-second budget for other work.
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
