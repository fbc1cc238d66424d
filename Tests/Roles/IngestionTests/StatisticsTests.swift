import ClusterInterface
import MetricsModel
import TestSupport
import Testing

@testable import Ingestion

@Suite(.timeLimit(.minutes(1))) struct StatisticsTests {
    private let start = Fixture.start

    @Test func `series are active for a while after their newest sample`() async throws {
        let fixture = Fixture()
        let team = try Fixture.tenant("team")
        for number in 0..<5 {
            let time = start + Int64(number) * 60_000
            fixture.clock.setWallClock(time)
            _ = try await fixture.ingester.write(
                WriteBatch(team, Fixture.labels(number), [(time, 1)])
            )
        }
        fixture.clock.setWallClock(start + TenantStatistics.activeTime + 120_000)
        let all = try await fixture.ingester.statistics(of: nil)
        #expect(all.map(\.tenant) == [team])
        #expect(all.map(\.seriesCount) == [5])
        #expect(all.map(\.activeSeriesCount) == [3])
        #expect(all.map(\.ingesterCount) == [1])
        #expect(try await fixture.ingester.statistics(of: team) == all)
        #expect(try await fixture.ingester.statistics(of: .anonymous).isEmpty)
        #expect(fixture.ingester.newestTimes.map(\.time) == [start + 240_000])
    }

    @Test func `an ingester that replays its log has no statistics`() async throws {
        let fixture = Fixture(life: .replaying)
        await #expect(throws: IngesterError.self) {
            try await fixture.ingester.statistics(of: nil)
        }
    }

    @Test func `the rate is that of the last minute, whenever it is asked for`() {
        var samples = RecentSamples()
        #expect(samples.rate(at: start) == 0)
        // Ten samples a second.
        for second in 0..<150 {
            samples.note(10, newest: start, at: start + Int64(second) * 1000)
        }
        #expect(abs(samples.rate(at: start + 150_000) - 10) < 0.5)
        #expect(abs(samples.rate(at: start + 180_000) - 5) < 0.5)
        #expect(samples.rate(at: start + 300_000) == 0)
        // The clock was set back.
        samples.note(60, newest: start, at: start - 1_000_000)
        #expect(samples.rate(at: start - 1_000_000) == 1)
        #expect(samples.newest == start)
    }
}
