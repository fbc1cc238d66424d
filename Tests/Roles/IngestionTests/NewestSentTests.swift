import ClusterInterface
import MetricsModel
import TestSupport
import Testing

@testable import Ingestion

@Suite(.timeLimit(.minutes(1))) struct NewestSentTests {
    @Test func `only samples of clients count, and none for later than its arrival`() async throws {
        let (fixture, start) = (Fixture(), Fixture.start)
        fixture.clock.advance(by: .milliseconds(9000))
        var found: [Int64?] = []
        let writes: [(time: Int64, isFromClient: Bool)] = [
            (1000, false), (2000, true), (3000, false), (1500, true), (60_000, true),
        ]
        for (number, write) in writes.enumerated() {
            var batch = WriteBatch(.anonymous, Fixture.labels(number), [(start + write.time, 1)])
            batch.isFromClient = write.isFromClient
            _ = try await fixture.ingester.write(batch)
            found.append(try await fixture.ingester.newestSent(by: .anonymous).map { $0 - start })
        }
        #expect(found == [nil, 2000, 2000, 2000, 9000])
        #expect(fixture.ingester.newestSentTimes.map(\.time) == [start + 9000])
    }

    @Test func `an ingester without samples tells when it last began to accept writes`()
        async throws
    {
        let fixture = Fixture()
        fixture.ingester.setLife(IngesterState(takesReads: true, takesWrites: false))
        fixture.clock.advance(by: .milliseconds(9000))
        fixture.ingester.setLife(.active)
        fixture.clock.advance(by: .milliseconds(1000))
        fixture.ingester.setLife(.active)
        let sent = try await fixture.ingester.sentSamples(of: .anonymous)
        #expect(sent == .nothing(servingSince: Fixture.start + 9000))
    }
}
