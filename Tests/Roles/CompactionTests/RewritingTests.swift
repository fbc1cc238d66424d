import BlockFormat
import ClusterInterface
import EmbeddedStorage
import MetricsModel
import StorageSchema
import TestSupport
import Testing

@testable import Compaction
@testable import StorageFixtures

/// Blocks of earlier versions get summaries.
@Suite struct RewritingTests {
    @Test(arguments: [false, true])
    func `an old block gets summaries once, and keeps its samples`(isInBucket: Bool) async throws {
        try await StoreFixture.with { place in
            let expected = try await Self.publishOldDay(place)
            if isInBucket {
                #expect(
                    try await place.mover(MemoryBucket()).moveDueBlocks { _ in }.moved.count == 1
                )
            }
            let report = try await place.compactor().rewriteBlocks()
            #expect(report.count == 1 && report.failures == [])
            #expect(
                (report.sizeBefore + 1...report.sizeBefore * 11 / 10).contains(report.sizeAfter)
            )
            let block = try #require(
                try await place.store.blocks(of: .anonymous, overlapping: .all).first
            )
            let bytes = try await place.store.read(block, ranges: [block.directory])
            #expect(try BlockDirectory(decoding: bytes[0]).hasSummaries)
            #expect(try await place.faults(expected, place.querier()) == [])
            #expect(try await place.compactor().rewriteBlocks() == Compactor.RewriteReport())
        }
    }

    @Test func `a block without room for summaries is not counted as rewritten`() async throws {
        try await StoreFixture.with { place in
            var fixture = DayFixture()
            for start in [DayFixture.day, DayFixture.day + 4 * DayFixture.hour] {
                try fixture.add(
                    from: start,
                    [(DayFixture.labels(1), DayFixture.samples(1, from: start, count: 9))]
                )
            }
            for block in fixture.blocks { try await place.store.publish(block) }
            #expect(try await place.compactor().runPass().merges == 1)
            #expect(
                try await place.compactor().rewriteBlocks() == Compactor.RewriteReport(unchanged: 1)
            )
        }
    }

    @Test func `a day that another process works on is reported`() async throws {
        try await StoreFixture.with { place in
            _ = try await Self.publishOldDay(place)
            let day = CompactionDay(tenant: .anonymous, containing: DayFixture.day)
            _ = try await place.store.acquireLease(
                day.leaseName,
                of: .anonymous,
                holder: "other",
                lasting: .seconds(600)
            )
            #expect(
                try await place.compactor().rewriteBlocks()
                    == Compactor.RewriteReport(takenByOthers: 1)
            )
        }
    }

    private static func publishOldDay(_ place: StoreFixture) async throws -> [Labels: SampleColumns]
    {
        let range = TimeRange(start: DayFixture.day, end: DayFixture.day + 24 * DayFixture.hour)
        var (builder, random) = (BlockBuilder(range: range), SeededGenerator(seed: 1))
        var all: [Labels: SampleColumns] = [:]
        for labels in (0..<3).map(DayFixture.labels) {
            let times = Array(stride(from: range.start, to: range.end, by: 15_000))
            let samples = SampleColumns(
                timestamps: times,
                values: times.map { _ in .random(in: 0...1, using: &random) }
            )
            builder.add(
                labels: labels,
                fingerprint: Fingerprint(seed: TenantSeed(.anonymous), labels: labels),
                samples: samples
            )
            all[labels] = samples
        }
        try await place.store.publish(
            NewBlock(try builder.finish(), of: .anonymous, level: CompactionPlan.dayLevel)
        )
        return all
    }
}
