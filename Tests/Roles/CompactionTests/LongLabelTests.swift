import ClusterInterface
import Ingestion
import MetricsModel
import PromQL
import Synchronization
import TestSupport
import Testing

@testable import Querying
@testable import StorageFixtures

/// Reads of a tenant whose labels take more memory than a query may have.
@Suite(.timeLimit(.minutes(5))) struct LongLabelTests {
    private static let now: Int64 = 500_000 * 3_600_000 + 1
    private static let range = TimeRange(start: now - 1, end: now + 1)
    private static let metric = [LabelMatcher(name: "__name__", equals: "m")]
    private static let tenants = TenantSet(.anonymous)
    private static let (count, length) = (6000, 2000)

    /// The values of the label `v`, which differ only after a long beginning.
    private let values: [String]

    init() {
        var random = SeededGenerator(seed: 54)
        values = (0..<Self.count).shuffled(using: &random).map {
            String(repeating: "x", count: 200) + "\($0)"
                + String(repeating: "y", count: Self.length - 200)
        }
    }

    @Test func `an ingester charges for each kind of answer in small pieces`() async throws {
        try await withGroup { group, _ in
            let ingester = group.ingesters[0]
            let request = SelectRequest(
                tenant: .anonymous,
                matchers: Self.metric,
                range: Self.range
            )
            let calls: [() async throws -> Void] = [
                { _ = try await ingester.series(request) },
                { _ = try await ingester.labelValues("v", request) },
                { _ = try await ingester.countedSeries(request) },
                { _ = try await ingester.groupCounts(request, by: ["v"]) },
                {
                    _ = try await ingester.read(ReplicaRead(request, .newestSamples(by: ["v"]))) {
                        _ in
                    }
                },
            ]
            for (number, call) in calls.enumerated() {
                let charges = Mutex<[Int]>([])
                try await AnswerMemory.charging(
                    { size in charges.withLock { $0.append(size) } },
                    call
                )
                let sizes = charges.withLock { $0 }
                #expect(sizes.reduce(0, +) / (Self.count * Self.length) == 1, "call \(number)")
                #expect(sizes.allSatisfy { $0 < 2 << 20 }, "call \(number)")
            }
        }
    }

    @Test(arguments: [false, true])
    func `small answers need little memory, and large ones are refused`(
        isFlushed: Bool
    ) async throws {
        try await withGroup { group, place in
            if isFlushed { #expect(await group.ingesters[0].flushAll().failures.isEmpty) }
            func querier(memory: Int) -> Querier {
                var settings = QueryingSettings()
                settings.maximumQueryMemory = memory
                return Querier(
                    settings: settings,
                    directory: group,
                    store: place.store,
                    workers: InlineWorkers()
                )
            }
            func list(_ limit: Int?) -> ListRequest {
                ListRequest(of: Self.tenants, matching: [Self.metric], in: Self.range, limit: limit)
            }
            let (small, large) = (querier(memory: 12 << 20), querier(memory: 96 << 20))
            let sorted = values.sorted()
            for querier in [small, large] {
                #expect(
                    try await querier.lists.labelValues("v", list(3)).value == Array(sorted[..<3])
                )
            }
            // An answer that was cut off must not have been cached.
            let isWhole = try await large.lists.labelValues("v", list(nil)).value == sorted
            #expect(isWhole)
            let query = QueryRequest(
                tenants: Self.tenants,
                text: #"m{i=~"7|5000"}"#,
                start: Self.now,
                end: Self.now,
                step: 0,
                features: QueryFeatures(named: [])
            )
            let found = try await small.query(query).elements().map { $0.labels.value(of: "v") }
            #expect(Set(found) == [values[7], values[5000]])
            let error = await #expect(throws: QueryError.self) {
                try await small.lists.labelValues("v", list(nil)).value.count
            }
            guard case .evaluation(.outOfMemory) = error else {
                throw try #require(error)
            }
        }
    }

    @Test func `series that share a long value are read in parts`() async throws {
        try await withGroup(sharing: values[0]) { group, place in
            #expect(await group.ingesters[0].flushAll().failures.isEmpty)
            var settings = QueryingSettings()
            settings.maximumQueryMemory = 8 << 20
            let querier = Querier(
                settings: settings,
                directory: group,
                store: place.store,
                workers: InlineWorkers()
            )
            let found = Mutex<[Labels]>([])
            let noFile: @Sendable () throws -> any ScratchFile = { throw QueryError.cancelled }
            _ = try await querier.seriesReader.readSeries(
                of: Self.tenants,
                matching: Self.metric,
                in: Self.range,
                newFile: noFile
            ) { labels, _, _ in
                found.withLock { $0.append(labels) }
            }
            let isWhole = found.withLock { $0.count == Self.count && $0 == Set($0).sorted() }
            #expect(isWhole)
        }
    }

    private func withGroup(
        sharing value: String? = nil,
        _ body: (IngesterGroup, StoreFixture) async throws -> Void
    ) async throws {
        try await StoreFixture.with { place in
            let group = try await IngesterGroup(
                count: 1,
                in: place.folder,
                store: place.store,
                now: Self.now
            )
            defer { group.close() }
            for first in stride(from: 0, to: Self.count, by: 1000) {
                var batch = WriteBatch(tenant: .anonymous)
                for number in first..<first + 1000 {
                    let labels = Labels([
                        ("__name__", "m"), ("i", "\(number)"), ("v", value ?? values[number]),
                    ])
                    batch.fingerprints.append(
                        Fingerprint(seed: TenantSeed(.anonymous), labels: labels)
                    )
                    batch.keys += labels.key
                    batch.keyEnds.append(UInt32(batch.keys.count))
                    batch.timestamps.append(Self.now)
                    batch.values.append(1)
                    batch.sampleEnds.append(UInt32(batch.values.count))
                }
                #expect(try await group.ingesters[0].write(batch).refusals.isEmpty)
            }
            try await body(group, place)
        }
    }
}
