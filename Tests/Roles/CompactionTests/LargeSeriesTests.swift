import ClusterInterface
import Compaction
import EmbeddedStorage
import Ingestion
import MetricsModel
import PromQL
import StorageSchema
import TestSupport
import Testing

@testable import Querying
@testable import StorageFixtures

/// A series whose samples do not fit into memory together is flushed, merged and read in parts.
@Suite(.timeLimit(.minutes(5))) struct LargeSeriesTests {
    private static let start = DayFixture.day
    private static let sampleCount = 120
    /// The histograms take about 4 MB together.
    private static let bucketCount = 4000
    private static let labels: Labels = ["__name__": "h"]

    private static func write(to group: IngesterGroup) async throws {
        var histogram = Histogram()
        histogram.positive.indexes = Array(0..<Int32(bucketCount))
        histogram.positive.counts = Array(repeating: 1, count: bucketCount)
        histogram.count = Double(bucketCount)
        var batch = WriteBatch(tenant: .anonymous)
        batch.fingerprints = [Fingerprint(seed: TenantSeed(.anonymous), labels: labels)]
        (batch.keys, batch.keyEnds) = (labels.key, [UInt32(labels.key.count)])
        (batch.sampleEnds, batch.histogramEnds) = ([0], [UInt32(sampleCount)])
        for number in 0..<sampleCount {
            histogram.sum = Double(number)
            batch.histograms.append(
                timestamp: start + Int64(number) * 1000,
                value: histogram,
                start: 0
            )
        }
        #expect(try await group.ingesters[0].write(batch).refusals.isEmpty)
        try await group.write(["__name__": "z"], [(start, 1)])
    }

    /// Returns the number of histograms and the total of their sums.
    ///
    /// Each query reads ten histograms, because all of them together exceed its memory limit.
    private static func totals(
        _ group: IngesterGroup,
        _ store: EmbeddedStore
    ) async throws -> [Double] {
        var settings = QueryingSettings()
        settings.maximumQueryMemory = 2 << 20
        let querier = Querier(
            settings: settings,
            directory: group,
            store: store,
            workers: InlineWorkers()
        )
        func ask(_ text: String, at time: Int64) async throws -> Double {
            let request = QueryRequest(
                tenants: TenantSet(.anonymous),
                text: text,
                start: time,
                end: time,
                step: 0,
                features: QueryFeatures(named: [])
            )
            return try await querier.query(request).elements().flatMap(\.samples.values).reduce(
                0,
                +
            )
        }
        let error = await #expect(throws: QueryError.self) {
            try await ask("count_over_time(h[1h])", at: start + 120_000)
        }
        #expect("\(error as Any)".contains("querier.maxQueryMemory"))
        var totals = [0.0, 0.0]
        for end in stride(from: start + 9000, to: start + Int64(sampleCount) * 1000, by: 10_000) {
            totals[0] += try await ask("count_over_time(h[10s])", at: end)
            totals[1] += try await ask("histogram_sum(sum_over_time(h[10s]))", at: end)
        }
        return totals
    }

    private static func compact(
        _ store: EmbeddedStore,
        inputSize: Int
    ) async throws -> CompactionPassReport {
        var settings = CompactionSettings()
        (settings.maximumSeriesSize, settings.maximumInputSize) = (1 << 20, inputSize)
        return try await Compactor(
            settings: settings,
            store: store,
            workers: InlineWorkers(),
            now: { StoreFixture.now }
        ).runPass()
    }

    @Test(arguments: [2 << 20, 100_000])
    func `no sample is lost, and the merges come to an end`(inputSize: Int) async throws {
        try await StoreFixture.with { place in
            var settings = IngestionSettings()
            settings.maximumSeriesSize = 128 << 10
            let group = try await IngesterGroup(
                count: 1,
                in: place.folder,
                store: place.store,
                now: Self.start + 200_000,
                settings: settings
            )
            defer { group.close() }
            try await Self.write(to: group)
            let expected: [Double] = [120, 119 * 120 / 2]
            #expect(try await Self.totals(group, place.store) == expected)

            let flushed = await group.ingesters[0].flushAll()
            #expect(flushed.blocks >= 15 && flushed.samples == 121 && flushed.failures.isEmpty)
            #expect(try await Self.totals(group, place.store) == expected)

            let fits = inputSize > 1 << 20
            let first = try await Self.compact(place.store, inputSize: inputSize)
            #expect(first.merges == (fits ? 1 : 0))
            #expect(first.failures.map { $0.contains("stay as they are") } == (fits ? [] : [true]))
            let second = try await Self.compact(place.store, inputSize: inputSize)
            #expect(second.merges == 0 && second.failures.isEmpty)
            let blocks = try await place.store.blocks(of: .anonymous, overlapping: .all)
            #expect((fits ? 4...6 : flushed.blocks...flushed.blocks).contains(blocks.count))
            #expect(blocks.reduce(0) { $0 + $1.sampleCount } == 121)
            #expect(try await Self.totals(group, place.store) == expected)
        }
    }
}
