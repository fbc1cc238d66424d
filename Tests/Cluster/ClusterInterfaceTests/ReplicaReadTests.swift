import ClusterInterface
import EmbeddedStorage
import Ingestion
import MetricsModel
import PromQL
import Querying
import StorageSchema
import Synchronization
import TestSupport
import Testing

/// Checks that reads which compare the digests of replicas give the same results as reads of all series from every
/// replica.
///
/// The tests use real ingesters.
@Suite(.timeLimit(.minutes(3))) struct ReplicaReadTests {
    private static let now = SmallCluster.now

    /// A client that counts the series that its ingester sends, and can simulate faults of that ingester.
    private final class Watched: ForwardingIngesterClient {
        enum Way {
            case well
            /// The ingester does not support ``ReplicaRead``, like an ingester of an earlier version.
            case plain
            /// The ingester sends digests, but hangs when it is asked for the samples themselves.
            case hanging
            case failingLater
        }

        let client: any IngesterClient
        let way: Way
        let sent = Mutex(0)

        init(_ client: any IngesterClient, _ way: Way = .well) {
            self.client = client
            self.way = way
        }

        func forward<Answer: Sendable>(
            _ kind: IngesterCallKind,
            _ call: @escaping @Sendable (any IngesterClient) async throws -> Answer
        ) async throws -> Answer { try await call(client) }

        func read(
            _ read: ReplicaRead,
            _ take: @escaping @Sendable (ReplicaPiece) async throws -> Void
        ) async throws -> ReplicaReadEnd {
            switch (way, read.content) {
            case (.plain, _): return .unsupported
            case (.hanging, .samples(let detail)) where detail != .digestsOnly:
                try await hangUntilCancelled()
            case (.failingLater, .samples(.only)):
                throw IngesterError.notAcceptingReads(state: "gone")
            default: break
            }
            return try await client.read(read) { piece in
                if case .series(_, let series) = piece { self.sent.withLock { $0 += series.count } }
                try await take(piece)
            }
        }
    }

    /// Counts the reads of the catalog.
    private final class Catalog: BlockStore {
        let store: EmbeddedStore
        let reads = Mutex(0)

        init(_ store: EmbeddedStore) { self.store = store }

        func blocks(of tenant: TenantID, overlapping range: TimeRange) async throws -> [BlockRecord]
        {
            reads.withLock { $0 += 1 }
            return try await store.blocks(of: tenant, overlapping: range)
        }

        func publish(_ block: NewBlock) async throws -> Bool { try await store.publish(block) }

        func read(_ block: BlockRecord, ranges: [Range<Int>]) async throws -> [[UInt8]] {
            try await store.read(block, ranges: ranges)
        }
    }

    private static func querier(
        _ clients: [any IngesterClient],
        _ store: any BlockStore,
        clock: any Clock<Duration> = ManualClock(),
        _ change: (inout QueryingSettings) -> Void = { _ in }
    ) -> Querier {
        var settings = QueryingSettings()
        change(&settings)
        return Querier(
            settings: settings,
            directory: FixedRing(clients),
            store: store,
            workers: CallersThread(),
            clock: clock
        )
    }

    /// Writes 200 series, a sample every 2 s.
    ///
    /// - Parameters:
    ///   - disagrees: Whether the ingesters get different values for the same series and timestamp.
    ///   - skips: Whether an ingester misses a sample of a series.
    private static func write(
        to cluster: SmallCluster,
        scrapes: Range<Int> = 0..<130,
        disagrees: Bool = false,
        skips: (_ ingester: Int, _ series: Int, _ scrape: Int) -> Bool = { _, _, _ in false }
    ) async throws {
        for (number, ingester) in cluster.ingesters.enumerated() {
            var batch = WriteBatch(tenant: .anonymous)
            // Write the series to each replica in a different order.
            for series in (0..<200).map({ ($0 + 70 * number) % 200 }) {
                let kept = scrapes.filter { !skips(number, series, $0) }
                guard !kept.isEmpty else { continue }
                let labels: Labels = [
                    "__name__": "m", "group": "\(series % 7)", "instance": "\(series)",
                ]
                batch.fingerprints.append(Fingerprint(seed: TenantSeed(.anonymous), labels: labels))
                batch.keys += labels.key
                batch.keyEnds.append(UInt32(batch.keys.count))
                batch.timestamps += kept.map { now - 260_000 + Int64($0) * 2000 }
                batch.values += kept.map {
                    $0 == 129 && series % 5 == 0
                        ? StaleMarker.value : Double($0 * series + (disagrees ? number : 0))
                }
                batch.sampleEnds.append(UInt32(batch.values.count))
            }
            #expect(try await ingester.write(batch) == WriteAnswer())
        }
    }

    private static func answer(
        _ querier: Querier,
        _ text: String,
        at time: Int64 = now
    ) async throws -> String {
        let request = QueryRequest(
            tenants: TenantSet(.anonymous),
            text: text,
            start: time,
            end: time,
            step: 0,
            features: .standard
        )
        let value = try await querier.query(request).value
        // Format a vector by hand, because its default description uses reflection, which is slower than the query.
        guard case .vector(let elements) = value else { return "\(value)" }
        return elements.map { "\($0.labels) \($0.timestamp) \($0.value.float ?? .nan)" }.joined(
            separator: "\n"
        )
    }

    private static func answers(_ querier: Querier) async throws -> [String] {
        var answers: [String] = []
        for text in [
            "sum by (instance) (sum_over_time(m[5m]))", "count by (group) (m)",
            "count(m{group=\"1\"})", "topk(2, count by (instance) (m))",
        ] {
            for time in [now, now - 100_000] {
                answers.append(try await answer(querier, text, at: time))
            }
        }
        let (tenants, all) = (
            TenantSet(.anonymous), [[LabelMatcher(name: "__name__", equals: "m")]]
        )
        return answers + [
            "\(try await querier.series(of: tenants, matching: all, in: TimeRange(start: now - 4000, end: now)))",
            "\(try await querier.labelNames(of: tenants, matching: all, in: .all))",
            "\(try await querier.labelValues("instance", of: tenants, matching: all, in: .all))",
        ]
    }

    @Test(
        arguments: Effort.quick([.overTheNetwork], thorough: SmallCluster.Way.allCases),
        Effort.quick([3], thorough: [1, 3, 40]) as [UInt64]
    )
    func `replicas that differ give the same answers as if all sent everything`(
        way: SmallCluster.Way,
        rarity: UInt64
    ) async throws {
        var settings = IngestionSettings()
        // Use a small piece size, so that the ingesters stream their responses in several pieces.
        settings.pieceSize = rarity == Effort.quick(3, thorough: 40) ? 100 : 8000
        try await SmallCluster.run(way, settings: settings) { cluster in
            try await Self.write(to: cluster) { ingester, series, scrape in
                var random = SeededGenerator(seed: UInt64(series) * 100 + rarity)
                guard random.next() % rarity == 0 else { return false }
                // The replicas of this series differ in one of three ways: each misses a different sample, so that
                // their sample counts are equal; one misses the newest samples; or one misses the whole series.
                return [
                    scrape == 5 + ingester, ingester == series % 3 && scrape > 125,
                    ingester == series % 3,
                ][Int(random.next() % 3)]
            }
            let expected = try await Self.answers(
                Self.querier(cluster.clients.map { Watched($0, .plain) }, cluster.store)
            )
            #expect(
                try await Self.answers(Self.querier(cluster.clients, cluster.store)) == expected
            )
            for way in [Watched.Way.plain, .failingLater] {
                let mixed = [Watched(cluster.clients[0], way)] + cluster.clients.dropFirst()
                #expect(try await Self.answers(Self.querier(mixed, cluster.store)) == expected)
            }
        }
    }

    @Test(arguments: SmallCluster.Way.allCases)
    func `each series is sent once, none for a count, and only what differs again`(
        way: SmallCluster.Way
    ) async throws {
        try await SmallCluster.run(way) { cluster in
            try await Self.write(to: cluster, scrapes: 0..<100)
            let clients = cluster.clients.map { Watched($0) }
            let querier = Self.querier(clients, cluster.store)
            func sent(by body: () async throws -> Any) async throws -> [Int] {
                for client in clients { client.sent.withLock { $0 = 0 } }
                _ = try await body()
                return clients.map { $0.sent.withLock { $0 } }.sorted()
            }
            #expect(try await sent { try await Self.answer(querier, "m") } == [0, 0, 200])
            #expect(try await sent { try await Self.answer(querier, "count(m)") } == [0, 0, 0])
            #expect(
                try await sent {
                    try await querier.series(of: TenantSet(.anonymous), matching: [[]], in: .all)
                } == [0, 0, 200]
            )
            try await Self.write(to: cluster, scrapes: 100..<103) { $1 >= 10 || $2 - 100 != $0 }
            #expect(try await sent { try await Self.answer(querier, "m") } == [10, 10, 200])
        }
    }

    @Test func `a series that is fetched twice counts once for the limit on samples`() async throws
    {
        try await SmallCluster.run(.inProcess) { cluster in
            // Write so few samples that no replica closes a chunk.
            try await Self.write(to: cluster, scrapes: 0..<20) { ingester, _, scrape in
                scrape >= 18 + ingester
            }
            var limits = TenantLimits()
            limits.maxSamplesPerQuery = 200 * 20
            let querier = Self.querier(cluster.clients, cluster.store) {
                $0.limits = LimitsTable(defaults: limits)
            }
            for _ in 0..<3 {
                #expect(
                    try await Self.answer(querier, "sum(count_over_time(m[5m]))").contains("4000")
                )
            }
        }
    }

    @Test func `of different values for one timestamp, the same is used whoever sends`()
        async throws
    {
        try await SmallCluster.run(.inProcess) { cluster in
            try await Self.write(to: cluster, disagrees: true)
            let expected = try await Self.answers(
                Self.querier(cluster.clients.reversed().map { Watched($0, .plain) }, cluster.store)
            )
            let querier = Self.querier(cluster.clients, cluster.store)
            for _ in 0..<3 { #expect(try await Self.answers(querier) == expected) }
        }
    }

    @Test(arguments: [1, 3])
    func `ties among counts are decided as if the series had been read`(ingesters: Int) async throws
    {
        try await SmallCluster.run(.inProcess) { cluster in
            try await Self.write(to: cluster)
            let querier = Self.querier(Array(cluster.clients.prefix(ingesters)), cluster.store)
            for groups in ["count by (instance)", "group by (group)"] {
                let counted = try await Self.answer(querier, "topk(3, \(groups) (m))")
                #expect(try await Self.answer(querier, "topk(3, \(groups) (m * 1))") == counted)
            }
        }
    }

    @Test func `a sender that hangs costs no answer`() async throws {
        try await SmallCluster.run(.inProcess) { cluster in
            try await Self.write(to: cluster)
            let expected = try await Self.answer(
                Self.querier(cluster.clients, cluster.store),
                "sum(m)"
            )
            let clients = [Watched(cluster.clients[0], .hanging)] + cluster.clients.dropFirst()
            let querier = Self.querier(clients, cluster.store, clock: ImpatientClock())
            for _ in 0..<4 { #expect(try await Self.answer(querier, "sum(m)") == expected) }
        }
    }

    @Test(arguments: SmallCluster.Way.allCases)
    func `the catalog is kept only while no ingester has flushed lately`(
        way: SmallCluster.Way
    ) async throws {
        let uptime = Mutex<Int64>(0)
        var settings = IngestionSettings()
        settings.uptime = { uptime.withLock { $0 } }
        try await SmallCluster.run(way, settings: settings) { cluster in
            try await Self.write(to: cluster)
            let catalog = Catalog(cluster.store)
            let querier = Self.querier(cluster.clients, catalog) {
                $0.catalogCacheTime = .seconds(1)
            }
            let expected = try await Self.answer(querier, "sum(m)")
            func reads() async throws -> Int {
                catalog.reads.withLock { $0 = 0 }
                for moved: Int64 in 0..<3 {
                    _ = try await Self.answer(querier, "sum(m)", at: Self.now + moved)
                }
                #expect(try await Self.answer(querier, "sum(m)") == expected)
                return catalog.reads.withLock { $0 }
            }
            // An ingester that has just started reports a recent flush, because it may have flushed just before a
            // restart. A querier does not use its cached catalog after such a report, so each of the four queries reads
            // the catalog.
            #expect(try await reads() == 4)
            uptime.withLock { $0 = ReplicaRead.flushNoticeTime + 1 }
            #expect(try await reads() == 1)
            for client in cluster.clients { try await client.storeSamples(of: .anonymous) }
            #expect(try await reads() == 4)
        }
    }
}

/// A clock on which sleeps of less than a minute end at once, and longer sleeps never end.
///
/// So a querier does not wait for slow ingesters, and a query never times out.
private struct ImpatientClock: Clock {
    private let skipping = ManualClock(sleep: .skips)

    var now: ManualClock.Instant { skipping.now }
    var minimumResolution: Duration { skipping.minimumResolution }

    func sleep(until deadline: ManualClock.Instant, tolerance: Duration?) async throws {
        let clock = now.duration(to: deadline) < .seconds(60) ? skipping : ManualClock()
        try await clock.sleep(until: deadline, tolerance: tolerance)
    }
}
