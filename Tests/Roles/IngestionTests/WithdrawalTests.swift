import ClusterInterface
import MetricsModel
import Testing

@testable import Ingestion

@Suite struct WithdrawalTests {
    enum Other: CaseIterable { case none, before, after, anotherSample, anotherProcess }

    @Test(arguments: Other.allCases)
    func `a copy on which another request may rely stays`(other: Other) async throws {
        let ingester = Fixture().ingester
        func batch(_ value: Double, at offset: Int64 = 0) -> WriteBatch {
            WriteBatch(.anonymous, Fixture.labels(1), [(Fixture.start + offset, value)])
        }
        if other == .before { _ = try await ingester.write(batch(99)) }
        var withdrawal = batch(99)
        withdrawal.withdrawnReceipt = try await ingester.write(batch(99)).receipt
        switch other {
        case .none, .before: break
        case .after: _ = try await ingester.write(batch(99))
        case .anotherSample: for _ in 0..<2 { _ = try await ingester.write(batch(99, at: 1)) }
        case .anotherProcess:
            withdrawal.withdrawnReceipt = try await Fixture().ingester.write(batch(99)).receipt
        }
        let isGone = other == .none || other == .anotherSample
        #expect(try await ingester.write(withdrawal).refusals.isEmpty == isGone)
        #expect(try await ingester.write(batch(50)).refusals.isEmpty == isGone)
    }
}
