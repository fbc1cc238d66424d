import ClusterInterface
import Compaction
import EmbeddedStorage
import Foundation
import MetricsModel
import PromQL
import Querying
import StorageSchema
import Testing

@testable import Ingestion
@testable import StorageFixtures

/// What is left of deleted series besides their samples.
@Suite(.timeLimit(.minutes(3))) struct DeletedSeriesTests {
    private static let now = StoreFixture.now + 600_000
    private static let untilNow = TimeRange(start: .min, end: now + 1)

    /// What a tenant can see.
    private struct Traces: Equatable {
        var names: [String]
        var exemplars: [String]
        var metadata: [String]
        var seriesInMemory: Int
    }

    private struct Node {
        let place: StoreFixture
        let group: IngesterGroup

        var ingester: Ingester {
            let ingester = group.ingesters[0]
            ingester.readDeletions(from: place.store) { try Parser.parseSelector($0).matchers }
            return ingester
        }

        var querier: Querier {
            Querier(
                settings: QueryingSettings(),
                directory: group,
                store: place.store,
                deletions: place.store,
                workers: InlineWorkers()
            )
        }

        /// Writes a sample and an exemplar for each time, and metadata.
        func write(_ name: String, at times: [Int64]) async throws {
            let labels: Labels = ["__name__": name, "job": name]
            var batch = WriteBatch(tenant: .anonymous)
            batch.fingerprints = [Fingerprint(seed: TenantSeed(.anonymous), labels: labels)]
            batch.keys = labels.key
            batch.keyEnds = [UInt32(labels.key.count)]
            batch.timestamps = times
            batch.values = times.map { _ in 1 }
            batch.sampleEnds = [UInt32(times.count)]
            batch.exemplars = times.map { Exemplar(labels: ["id": "x"], timestamp: $0, value: 1) }
            batch.exemplarEnds = batch.sampleEnds
            batch.metadata = [MetricMetadata(name: name, kind: .gauge)]
            #expect(try await ingester.write(batch) == WriteAnswer())
        }

        func processDeletions() async throws {
            let support = DeletionSupport(
                parse: { try Parser.parseSelector($0).matchers },
                storeSamples: { [ingester] in try await ingester.storeSamples(of: $0) }
            )
            _ = try await place.compactor(deletions: support).runPass()
            #expect(
                try await place.store.deletionsInForce(of: .anonymous, overlapping: .all).isEmpty
            )
        }

        func names() async throws -> [String] {
            try await querier.labelValues(
                "__name__",
                of: TenantSet(.anonymous),
                matching: [],
                in: .all
            )
        }

        func traces() async throws -> Traces {
            let tenants = TenantSet(.anonymous)
            let all = [try Parser.parseSelector(#"{job=~".+"}"#).matchers]
            let exemplars = try await querier.exemplars(of: tenants, matching: all, in: .all)
            return Traces(
                names: try await names(),
                exemplars: exemplars.flatMap { series in
                    series.exemplars.map { "\(series.labels.name) \($0.timestamp - now)" }
                },
                metadata: try await querier.metadata(of: tenants, metric: nil, in: .all).map(
                    \.name
                ),
                seriesInMemory: try await ingester.statistics(of: .anonymous).first?.seriesCount
                    ?? 0
            )
        }
    }

    private func withNode(
        isReplicated: Bool = false,
        _ body: (Node) async throws -> Void
    ) async throws {
        let folder = FileManager.default.temporaryDirectory.appending(
            path: "engram-deleted-\(UUID())"
        )
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        try await StoreFixture.with { place in
            let group = try await IngesterGroup(
                count: 1,
                in: folder.path,
                store: place.store,
                now: Self.now,
                isReplicated: isReplicated
            )
            defer { group.close() }
            let node = Node(place: place, group: group)
            // An unflushed sample of another tenant keeps all segments of the log from being deleted.
            let other = try TenantID("other")
            let labels: Labels = ["__name__": "up"]
            var batch = WriteBatch(tenant: other)
            batch.fingerprints = [Fingerprint(seed: TenantSeed(other), labels: labels)]
            (batch.keys, batch.keyEnds) = (labels.key, [UInt32(labels.key.count)])
            (batch.timestamps, batch.values, batch.sampleEnds) = ([Self.now], [1], [1])
            _ = try await node.ingester.write(batch)
            for name in ["good", "junk"] {
                try await node.write(name, at: [Self.now - 9, Self.now])
            }
            try await body(node)
        }
    }

    @Test(arguments: [["junk"], [#"{job="junk"}"#], []])
    func `nothing is left of a deleted series or tenant, also after a restart`(
        selectors: [String]
    ) async throws {
        try await withNode { node in
            _ = try await node.place.store.order(selectors, of: .anonymous, in: Self.untilNow)
            let expected =
                selectors.isEmpty
                ? Traces(names: [], exemplars: [], metadata: [], seriesInMemory: 0)
                : Traces(
                    names: ["good"],
                    exemplars: ["good -9", "good 0"],
                    metadata: ["good"],
                    seriesInMemory: 1
                )
            #expect(try await node.names() == expected.names)
            try await node.processDeletions()
            #expect(try await node.traces() == expected)
            try await node.group.restart(0)
            // A series whose samples are all stored returns to memory with its next sample.
            var restarted = expected
            restarted.seriesInMemory = 0
            #expect(try await node.traces() == restarted)
            // After the deletion, the same sample can be written again, and is not dropped as a duplicate.
            try await node.write("junk", at: [Self.now])
            try await node.group.restart(0)
            #expect(try await node.names() == expected.names + ["junk"])
        }
    }

    @Test func `nothing comes back if damage takes all records from the deletion on`() async throws
    {
        try await withNode { node in
            let first = node.ingester.log.currentSegment
            _ = try await node.place.store.order(["junk"], of: .anonymous, in: Self.untilNow)
            try await node.processDeletions()
            try await node.group.restart(0) { try Self.zeroSegments(after: first, in: $0) }
            let expected = Traces(
                names: ["good"],
                exemplars: ["good -9", "good 0"],
                metadata: ["good"],
                seriesInMemory: 0
            )
            #expect(try await node.traces() == expected)
        }
    }

    private static func zeroSegments(after first: UInt64, in directory: String) throws {
        for name in try FileManager.default.contentsOfDirectory(atPath: directory)
        where name.hasSuffix(".wal") && UInt64(name.dropLast(4)) ?? 0 > first {
            try Data(count: 4096).write(to: URL(filePath: directory + "/" + name))
        }
    }

    @Test func `a series whose newest sample is not deleted loses only the exemplars of the range`()
        async throws
    {
        try await withNode { node in
            let range = TimeRange(start: .min, end: Self.now - 5)
            _ = try await node.place.store.order(["junk"], of: .anonymous, in: range)
            #expect(try await node.names() == ["good", "junk"])
            try await node.processDeletions()
            let expected = Traces(
                names: ["good", "junk"],
                exemplars: ["good -9", "good 0", "junk 0"],
                metadata: ["good", "junk"],
                seriesInMemory: 2
            )
            #expect(try await node.traces() == expected)
        }
    }

    @Test func `a deleted series is not listed although its block has later samples of others`()
        async throws
    {
        try await withNode { node in
            _ = try await node.place.store.order(["junk"], of: .anonymous, in: Self.untilNow)
            try await node.write("good", at: [Self.now + 5])
            #expect(await node.ingester.flushAll().failures.isEmpty)
            #expect(try await node.names() == ["good"])
            try await node.write("junk", at: [Self.now + 5])
            #expect(try await node.names() == ["good", "junk"])
        }
    }

    @Test func `a trim keeps the exemplars that are in no block yet`() async throws {
        try await withNode { node in
            let before = try await node.traces()
            try await node.ingester.flusher.trimmer.trim(.anonymous)
            try await node.group.restart(0)
            #expect(
                node.ingester.log.earlierTrims[.anonymous] != nil && before.exemplars.count == 4
            )
            #expect(try await node.traces() == before)
        }
    }

    @Test func `a flush stores samples again that only a block before the deletion has`()
        async throws
    {
        try await withNode(isReplicated: true) { node in
            let store = node.place.store
            let deletion = try await store.order(["junk"], of: .anonymous, in: Self.untilNow)
            try await node.ingester.storeSamples(of: .anonymous)
            try await store.advance(deletion, to: .stored)
            try await node.group.write(
                ["__name__": "junk", "job": "junk"],
                [(Self.now - 9, 1), (Self.now, 1)]
            )
            #expect(await node.ingester.flushAll().failures.isEmpty)
            try await node.processDeletions()
            let blocks = try await store.blocks(of: .anonymous, overlapping: .all)
            #expect(blocks.reduce(0) { $0 + $1.sampleCount } == 4)
        }
    }

    @Test func `an ingester that was away trims the log of a tenant whose head is gone`()
        async throws
    {
        try await withNode { node in
            let (ingester, other) = (node.ingester, try TenantID("other"))
            let head = try #require(ingester.heads.existing(other))
            // The first flush stores the sample, and the second one removes the idle series.
            for _ in 0..<2 {
                node.group.advance(by: 86_400_000)
                #expect(
                    await ingester.flusher.flush([head], isUrgent: true) { _, _ in .max }.failures
                        .isEmpty
                )
            }
            try #require(ingester.heads.existing(other) == nil)
            let deletion = try await node.place.store.order(["up"], of: other, in: Self.untilNow)
            ingester.setDeletionsSeen(deletion.number - 1)
            try await ingester.removeMissedDeletions()
            try await node.group.restart(0)
            #expect(Array(node.ingester.log.earlierTrims.keys) == [other])
        }
    }

    @Test func `an ingester that was away removes what was deleted meanwhile`() async throws {
        try await withNode { node in
            let deletion = try await node.place.store.order(
                ["junk"],
                of: .anonymous,
                in: Self.untilNow
            )
            try await node.place.store.advance(deletion, to: .stored)
            node.ingester.setDeletionsSeen(deletion.number - 1)
            #expect(await node.ingester.flushAll().failures.isEmpty)
            try await node.ingester.removeMissedDeletions()
            node.ingester.setDeletionsSeen(nil)
            try await node.processDeletions()
            let expected = Traces(
                names: ["good"],
                exemplars: ["good -9", "good 0"],
                metadata: ["good"],
                seriesInMemory: 1
            )
            #expect(try await node.traces() == expected)
        }
    }
}
