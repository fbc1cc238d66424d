import ChunkCoding
import ClusterInterface
import MetricsModel
import PromQL
import Scheduling
import Synchronization
import TestSupport
import Testing

@testable import Querying

/// Reads of all samples, for remote read.
@Suite(.timeLimit(.minutes(2))) struct SeriesReadTests {
    private let tenant = TenantID.anonymous

    /// Runs once as a remote read, and once as a read of the newest samples.
    @Test(
        .enabled(if: Effort.isThorough, "needs large data; set ENGRAM_TEST_THOROUGH=1"),
        arguments: [false, true]
    )
    func `series are not all in memory at the same time`(isForNewest: Bool) async throws {
        let count = 10_000
        // Labels of 2 KB make a large answer of few samples.
        let series = (0..<count).map { number in
            SelectedSeries(
                labels: [
                    "__name__": "long", "number": "\(number)",
                    "text": String(repeating: "x", count: 2000),
                ],
                chunks: [.encode([1000, 2000], [1, 2])]
            )
        }
        let pieces = SeriesMergeTests.pieces(series, ofSize: 32 << 10)
        let store = MemoryStore()
        for (number, time) in [0, 500].enumerated() {
            let samples = SampleColumns(timestamps: [Int64(time)], values: [3])
            try store.add(number: UInt64(number), series.map { ($0.labels, samples) })
        }
        var settings = QueryingSettings()
        settings.readPartSize = 256 << 10
        settings.cacheSize = 0
        let querier = Querier(
            settings: settings,
            directory: StreamingDirectory(
                ingesters: ["a", "b", "c"].map { .init($0, pieces) }
            ),
            store: store,
            workers: InlineWorkers()
        )
        let taken = Mutex((series: 0, samples: 0))
        if isForNewest {
            _ = try await querier.seriesReader.newestSamples(
                of: TenantSet(tenant),
                matching: [[]],
                at: 2000
            ) {
                MemoryFile()
            } _: { _ in
                taken.withLock { $0 = ($0.series + 1, $0.samples + 4) }
            }
        } else {
            _ = try await querier.seriesReader.readSeries(
                of: TenantSet(tenant),
                matching: [],
                in: .all
            ) {
                MemoryFile()
            } _: { _, samples, _ in
                taken.withLock { $0 = ($0.series + 1, $0.samples + samples.count) }
            }
        }
        #expect(taken.withLock { $0.series } == count)
        #expect(taken.withLock { $0.samples } == 4 * count)
        try await eventually { querier.chargedSize == 0 }
        // The labels alone have 20 MB, and three ingesters send them.
        #expect(querier.gate.ledger.peak(of: .queries) < 15_000_000)
    }

    @Test func `a series stays charged while its receiver encodes it`() async throws {
        let times = (0..<100_000).map { Int64($0) }
        let store = MemoryStore()
        let samples = SampleColumns(timestamps: times, values: times.map { _ in 1 })
        try store.add(number: 0, [(["__name__": "long"] as Labels, samples)])
        let querier = Querier(
            settings: QueryingSettings(),
            directory: StreamingDirectory(ingesters: ["a", "b", "c"].map { .init($0, []) }),
            store: store,
            workers: InlineWorkers()
        )
        let charged = Mutex(0)
        _ = try await querier.seriesReader.readSeries(of: TenantSet(tenant), matching: [], in: .all)
        {
            MemoryFile()
        } _: { _, _, _ in
            charged.withLock { $0 = querier.chargedSize }
        }
        #expect(charged.withLock { $0 } >= 2 * 16 * times.count)
    }

    /// Each source has some of the samples, and everything is read in small parts.
    @Test(arguments: Effort.seeds(1...60 as ClosedRange<UInt64>))
    func `all samples are read once, in the order of labels`(number: UInt64) async throws {
        var random = SeededGenerator(seed: number)
        let tenants = try Array(["a", "b"].map { try TenantID($0) }[...Int(number % 2)])
        let store = MemoryStore()
        var ingesters = ["1", "2", "3"].map { MemoryIngester(name: $0) }
        var expected: [String] = []
        for (index, tenant) in tenants.enumerated() {
            let series = Set((0..<40).map { _ in Self.labels(using: &random) }).sorted()
            var blocks = [[MemoryIngester.Series]](repeating: [], count: 3)
            for (place, labels) in series.enumerated() {
                let samples = (0..<20).map { (Int64($0), Double(place)) }
                let cut = Int.random(in: 0...20, using: &random)
                let recent = MemoryIngester.Series(
                    labels: labels,
                    samples: Array(samples[cut...])
                )
                // Each series is on two of three ingesters.
                for replica in 0..<2 where cut < 20 {
                    ingesters[(place + replica) % 3].data[tenant, default: []].append(recent)
                }
                for block in 0..<3 where cut > 0 {
                    // Each sample is in one fixed block, and may also be in the other two.
                    let some = samples[..<cut].filter {
                        $0.0 % 3 == Int64(block) || Bool.random(using: &random)
                    }
                    if !some.isEmpty { blocks[block].append(.init(labels: labels, samples: some)) }
                }
                let shown = tenants.count > 1 ? TenantSet.labels(labels, of: tenant) : labels
                // The deletion hides the first samples of some series.
                let kept = samples.filter { $0.0 >= 5 || labels.value(of: "job") != "b" }
                expected.append("\(shown) \(kept.map(\.0)) \(place)")
            }
            for (place, block) in blocks.enumerated() where !block.isEmpty {
                try store.add(tenant, number: UInt64(10 * index + place + 1), block)
            }
        }
        var settings = QueryingSettings()
        settings.readPartSize = Int.random(in: 1...4000, using: &random)
        let querier = Querier(
            settings: settings,
            directory: FixedDirectory(ingesters: ingesters, tolerated: 1),
            store: store,
            deletions: MemoryDeletions(
                tenants.map {
                    let range = TimeRange(start: 0, end: 5)
                    return SeriesDeletion(
                        tenant: $0,
                        number: 1,
                        selectors: ["{job=\"b\"}"],
                        range: range
                    )
                }
            ),
            workers: InlineWorkers()
        )
        let found = Mutex<[(Labels, String)]>([])
        _ = try await querier.seriesReader.readSeries(
            of: try TenantSet(tenants),
            matching: [],
            in: .all
        ) {
            MemoryFile()
        } _: { labels, samples, _ in
            let text = "\(labels) \(samples.timestamps) \(Int(samples.values[0]))"
            found.withLock { $0.append((labels, text)) }
        }
        let all = found.withLock { $0 }
        #expect(all.map(\.1).sorted() == expected.sorted())
        #expect(zip(all, all.dropFirst()).allSatisfy { $0.0 < $1.0 })
    }

    /// Labels whose names are before and after `__name__` and `__tenant_id__`; some series have no name.
    private static func labels(using random: inout SeededGenerator) -> Labels {
        var pairs: [String: String] = [:]
        let isPlain = Bool.random(using: &random)
        if isPlain || Int.random(in: 0..<5, using: &random) > 0 {
            pairs["__name__"] = ["up", "down", "left"].randomElement(using: &random)
        }
        for name in isPlain ? ["job", "zone"] : ["Zone", "__one__", "job"] {
            pairs[name] = ["a", "b", "c", nil].randomElement(using: &random) ?? nil
        }
        if pairs.isEmpty { pairs["job"] = "a" }
        return Labels(pairs.map { ($0.key, $0.value) })
    }

    @Test func `more runs than can be merged at once are merged in several steps`() throws {
        let count = 2 * SeriesSorter.maximumRuns + 10
        let memory = MemoryAccount.unbounded()
        let sorter = SeriesSorter(runSize: 1, memory: memory) { MemoryFile() }
        let numbers = (0..<count).map { ($0 * 7919) % count }
        for time in [2, 1] as [Int64] {
            for number in numbers {
                let samples = SampleColumns(timestamps: [time], values: [Double(number)])
                try sorter.add(["number": "\(number + 1_000_000)"], samples)
            }
        }
        var sorted = try sorter.finish()
        for number in 0..<count {
            let next = try sorted.next()
            let series = try #require(next)
            #expect(series.labels == ["number": "\(number + 1_000_000)"])
            #expect(series.chunks.map(\.minTime) == [1, 2])
        }
        let end = try sorted.next()
        #expect(end == nil)
    }

    @Test func `a file that cannot be written is the reason in the error`() async throws {
        var settings = QueryingSettings()
        settings.readPartSize = 1
        let series = (0..<2000).map { SeriesMergeTests.series($0, chunkCount: 8) }
        let pieces = SeriesMergeTests.pieces(series)
        let querier = Querier(
            settings: settings,
            directory: StreamingDirectory(ingesters: ["a", "b"].map { .init($0, pieces) }),
            store: MemoryStore(),
            workers: InlineWorkers()
        )
        let error = await #expect(throws: QueryError.self) {
            _ = try await querier.seriesReader.readSeries(
                of: TenantSet(tenant),
                matching: [],
                in: .all
            ) {
                throw QueryError.unavailable("the disk is full")
            } _: { _, _, _ in
            }
        }
        #expect(error?.description == "the disk is full")
    }

    @Test func `an ingester may be missing only if others have its samples`() async throws {
        let series = [MemoryIngester.Series(labels: ["__name__": "up"], samples: [(1, 1)])]
        let ingesters = [
            MemoryIngester(name: "1", data: [tenant: series]),
            MemoryIngester(name: "2", mood: .failing),
        ]
        for tolerated in [0, 1] {
            let querier = Querier(FixedDirectory(ingesters: ingesters, tolerated: tolerated))
            let found = Mutex(0)
            var problem = ""
            do {
                _ = try await querier.seriesReader.readSeries(
                    of: TenantSet(tenant),
                    matching: [],
                    in: .all
                ) {
                    MemoryFile()
                } _: { _, _, _ in
                    found.withLock { $0 += 1 }
                }
            } catch QueryError.unavailable(let text) {
                problem = text
            }
            #expect(found.withLock { $0 } == tolerated)
            #expect(problem.contains("2: ") == (tolerated == 0), "\(problem)")
        }
    }
}

/// A file in memory.
private final class MemoryFile: ScratchFile {
    private let bytes = Mutex<[UInt8]>([])

    func append(_ new: [UInt8]) -> Range<Int> {
        bytes.withLock { bytes in
            bytes += new
            return bytes.count - new.count..<bytes.count
        }
    }

    func read(_ range: Range<Int>) -> [UInt8] { bytes.withLock { Array($0[range]) } }
}
