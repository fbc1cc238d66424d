import BlockFormat
import ClusterInterface
import EmbeddedStorage
import MetricsModel
import Querying
import StorageSchema
import Synchronization
import TestSupport
import Testing

@testable import StorageFixtures

/// The bytes of each metric.
@Suite(.timeLimit(.minutes(3))) struct UsageTests {
    /// Counts the bytes that are read.
    private final class CountingStore: BlockStore {
        let store: EmbeddedStore
        let readSize = Atomic(0)

        init(_ store: EmbeddedStore) { self.store = store }

        func publish(_ block: NewBlock) async throws -> Bool { try await store.publish(block) }

        func blocks(of tenant: TenantID, overlapping range: TimeRange) async throws -> [BlockRecord]
        {
            try await store.blocks(of: tenant, overlapping: range)
        }

        func read(_ block: BlockRecord, ranges: [Range<Int>]) async throws -> [[UInt8]] {
            readSize.add(ranges.reduce(0) { $0 + $1.count }, ordering: .relaxed)
            return try await store.read(block, ranges: ranges)
        }
    }

    /// Each metric with its numbers of series and of distinct values; all series have the same number of samples.
    private static let metrics: [(name: String, series: Int, values: UInt64)] = [
        ("a_noise", 300, .max), ("b_constant", 600, 1), ("c_small", 600, 16), ("d_rare", 1, 4),
        ("e_noise", 150, .max),
    ]

    private static func block(_ names: [String]) throws -> NewBlock {
        let times = (0..<720).map { DayFixture.day + Int64($0) * 10_000 }
        var builder = BlockBuilder(range: TimeRange(start: times[0], end: times[719] + 1))
        for metric in metrics where names.contains(metric.name) {
            var random = SeededGenerator(seed: UInt64(metric.series))
            for number in 0..<metric.series {
                let labels: Labels = ["__name__": metric.name, "pod": "pod-\(number)"]
                builder.add(
                    labels: labels,
                    fingerprint: Fingerprint(seed: TenantSeed(.anonymous), labels: labels),
                    timestamps: times,
                    values: times.map { _ in Double(random.next() % metric.values) }
                )
            }
        }
        return NewBlock(try builder.finish(), of: .anonymous, level: 0)
    }

    @Test func `a metric has about the bytes that it takes alone, and few are read for that`()
        async throws
    {
        try await StoreFixture.with { place in
            let block = try Self.block(Self.metrics.map(\.name))
            let store = CountingStore(place.store)
            _ = try await store.publish(block)
            let querier = Querier(
                settings: QueryingSettings(),
                directory: NoIngesters(),
                store: store,
                workers: InlineWorkers()
            )
            let usage = try await querier.storage.usage(of: TenantSet(.anonymous), in: .all)
            #expect(usage.metrics.reduce(0) { $0 + $1.size } == block.record.size)
            #expect(usage.metrics.prefix(3).map(\.name) == ["a_noise", "e_noise", "c_small"])
            for metric in usage.metrics {
                let alone = try Self.block([metric.name]).record.size
                #expect(
                    abs(metric.size - alone) < BlockLayout.pageTargetSize,
                    "\(metric): \(alone)"
                )
            }
            #expect(store.readSize.load(ordering: .relaxed) < block.record.size / 100)
        }
    }

    @Test func `metrics add up to the tenant, and a block counts at its first sample`() async throws
    {
        // This fixture has histograms, start timestamps and overlapping blocks.
        let fixture = try DayFixture.replicated()
        try await StoreFixture.with { place in
            for block in fixture.blocks { try await place.store.publish(block) }
            let cut = DayFixture.day + 4 * DayFixture.hour + 1
            for range in [TimeRange(start: .min, end: cut), TimeRange(start: cut, end: .max)] {
                let usage = try await place.querier().storage.usage(
                    of: TenantSet(.anonymous),
                    in: range
                )
                let blocks = fixture.blocks.map(\.record).filter { range.contains($0.range.start) }
                #expect(usage.metrics.count == 7 && usage.metrics.allSatisfy { $0.size > 0 })
                #expect(
                    usage.metrics.reduce(0) { $0 + $1.size } == blocks.reduce(0) { $0 + $1.size }
                )
                #expect(
                    usage.metrics.reduce(0) { $0 + $1.sampleCount } == usage.tenants[0].sampleCount
                )
                #expect(
                    try await place.store.retention.usage(startingIn: range, after: nil, limit: 9)
                        == usage.tenants
                )
            }
        }
    }
}
