import ClusterInterface
import HashRing
import MetricsModel
import TestSupport
import Testing
import WriteAheadLog

@testable import Ingestion

@Suite struct WithdrawalTests {
    enum Other: CaseIterable { case none, before, after, anotherSample, anotherProcess }

    @Test(arguments: Other.allCases)
    func `a copy on which another request may rely stays`(other: Other) async throws {
        let ingester = Fixture().ingester
        if other == .before { _ = try await ingester.write(Self.batch(99)) }
        var withdrawal = Self.batch(99)
        withdrawal.withdrawnReceipt = try await ingester.write(Self.batch(99)).receipt
        switch other {
        case .none, .before: break
        case .after: _ = try await ingester.write(Self.batch(99))
        case .anotherSample: for _ in 0..<2 { _ = try await ingester.write(Self.batch(99, at: 1)) }
        case .anotherProcess:
            withdrawal.withdrawnReceipt = try await Fixture().ingester.write(Self.batch(99)).receipt
        }
        let isGone = other == .none || other == .anotherSample
        #expect(try await ingester.write(withdrawal).refusals.isEmpty == isGone)
        #expect(try await ingester.write(Self.batch(50)).refusals.isEmpty == isGone)
    }

    @Test(arguments: 0..<20 as Range<UInt64>)
    func `a copy goes with the last of the requests that have sent it`(seed: UInt64) async throws {
        var random = SeededGenerator(seed: seed)
        let ingester = Fixture().ingester
        var relying: [WriteBatch] = []
        for _ in 0..<100 {
            if !relying.isEmpty, Int.random(in: 0..<5, using: &random) < 3 {
                let withdrawal = relying.remove(at: .random(in: relying.indices, using: &random))
                #expect(try await ingester.write(withdrawal).refusals.isEmpty == relying.isEmpty)
                continue
            }
            let value = Double(Int.random(in: 1...2, using: &random))
            let samples = Array(
                repeating: (Fixture.start, value),
                count: .random(in: 1...2, using: &random)
            )
            var batch = WriteBatch(.anonymous, Fixture.labels(1), samples)
            let answer = try await ingester.write(batch)
            #expect(answer.refusals.isEmpty == relying.allSatisfy { $0.values[0] == value })
            batch.withdrawnReceipt = answer.receipt
            if answer.refusals.isEmpty { relying.append(batch) }
        }
    }

    @Test(arguments: [IngesterState.active, .leaving])
    func `a value that a flush has cut is withdrawn before it is in a block`(
        life: IngesterState
    ) async throws {
        let (pauses, paused) = AsyncStream<CheckedContinuation<Void, Never>>.makeStream()
        let fixture = Fixture(share: Self.share) {
            $0.ingestion.uptime = { 0 }
            $0.ingestion.pause = { _ in await withCheckedContinuation { paused.yield($0) } }
        }
        let ingester = fixture.ingester
        _ = try await ingester.write(Self.batch(50, at: 1))
        var withdrawal = Self.batch(99)
        withdrawal.withdrawnReceipt = try await ingester.write(withdrawal).receipt
        ingester.setLife(life)
        let flush = Task {
            defer { paused.finish() }
            return await ingester.flushAll()
        }
        for await pause in pauses {
            #expect(try await ingester.write(withdrawal).refusals.isEmpty)
            pause.resume()
        }
        #expect(await flush.value.samples == 1)
    }

    @Test func `many tenants share the wait for withdrawals`() async throws {
        let pauses = Counter()
        let fixture = Fixture(share: Self.share) {
            $0.ingestion.withdrawalTime = 6000
            $0.ingestion.uptime = { Int64(6000 * pauses.count) }
            $0.ingestion.pause = {
                #expect($0 == .seconds(6))
                pauses.increment()
            }
        }
        for number in 0..<20 {
            let batch = WriteBatch(
                try TenantID("t\(number)"),
                Fixture.labels(1),
                [(Fixture.start, 1)]
            )
            _ = try await fixture.ingester.write(batch)
        }
        #expect(await fixture.ingester.flushAll().samples == 20)
        #expect(pauses.count == 2)
    }

    @Test(arguments: [false, true], [false, true])
    func `a write during a replay takes back its own copy, and no older one`(
        hadCopy: Bool,
        isLate: Bool
    ) async throws {
        let old = Fixture()
        _ = try await old.ingester.write(Self.batch(99, at: hadCopy ? 0 : 1))
        let new = Fixture(
            log: MemoryLog(firstSegment: old.log.currentSegment + 1),
            life: .replaying
        )
        new.ingester.beginReplay()
        var withdrawal = Self.batch(99)
        withdrawal.withdrawnReceipt = try await new.ingester.write(withdrawal).receipt
        if !isLate { _ = try await new.ingester.write(withdrawal) }
        #expect(await new.ingester.endArrivals().isLast)
        for (segment, bytes) in old.log.records + new.log.records {
            new.ingester.replay(
                try bytes.withUnsafeBytes { try LogRecord(decoding: $0) },
                segment: segment
            )
        }
        new.ingester.finishReplay(ReplayOutcome())
        new.ingester.setLife(.active)
        if isLate { _ = try await new.ingester.write(withdrawal) }
        #expect(try await new.ingester.write(Self.batch(50)).refusals.isEmpty == !hadCopy)
    }

    private static let share = FlushShare(ring: HashRing(members: []) { _ in true }, instance: "a")

    private static func batch(_ value: Double, at offset: Int64 = 0) -> WriteBatch {
        WriteBatch(.anonymous, Fixture.labels(1), [(Fixture.start + offset, value)])
    }
}
