import ClusterInterface
import ClusterTransport
import Distribution
import HTTPTypes
import HashRing
import Ingestion
import Logging
import MetricsModel
import Testing

@testable import NetworkFixtures
@testable import PrometheusAPI

/// A flood of new series, through a distributor whose tenants share one connection to the ingester.
@Suite(.timeLimit(.minutes(5))) struct FloodRouteTests {
    private static let limit = 1_500_000

    private struct OneIngester: RingView {
        let targets: WriteTargets

        func current() -> WriteTargets { targets }
    }

    private static func series(_ numbers: Range<Int>, _ step: Int) -> [(Labels, [(Int64, Double)])]
    {
        numbers.map { (["__name__": "m", "id": "\($0)"], [(TestNode.now + Int64(step), 1)]) }
    }

    @Test(arguments: [false, true])
    func `only the flooding tenant is refused, and only until its series are flushed`(
        isStoreAway: Bool
    ) async throws {
        let store = MemoryStore()
        store.setAway(isStoreAway)
        try await Self.serve(store) { client, ingester async throws in
            var (next, refusals) = (0, 0)
            for step in 0..<100 {
                let answer = try await client.push(
                    Self.series(next..<next + 200, 0),
                    tenant: "flood"
                )
                // One series is new, the others are known.
                let other = try await client.push(Self.series(0..<step + 1, step), tenant: "small")
                #expect(other.status == 204, "\(other.body)")
                // While a flush waits for the store, memory use may exceed the limit by up to a third.
                #expect(ingester.memorySize < Self.limit / 3 * 4)
                guard answer.status != 204 else {
                    next += 200
                    continue
                }
                refusals += 1
                #expect(answer.status == 503 && answer.headers[.retryAfter] != nil)
                #expect(answer.body.contains("its share of ingester.maxMemory"), "\(answer.body)")
                _ = await ingester.watchMemory()
            }
            // While the store is down, no flush can free memory. Otherwise each refusal is followed by a success.
            #expect(isStoreAway ? refusals > 50 : (2...10).contains(refusals), "\(refusals)")
            guard !isStoreAway else { return }
            #expect(await ingester.flushAll().failures.isEmpty)
            let blocks = try await store.blocks(of: try TenantID("flood"), overlapping: .all)
            #expect(blocks.reduce(0) { $0 + $1.sampleCount } == next)
        }
    }

    private static func serve(
        _ store: MemoryStore,
        _ body: @Sendable @escaping (Client, Ingester) async throws -> Void
    ) async throws {
        var settings = IngestionSettings()
        settings.maximumMemory = limit
        let ingester = Ingester(
            settings: settings,
            log: MemoryLog(),
            store: store,
            workers: InlineWorkers(),
            now: { TestNode.now }
        )
        ingester.setLife(.active)
        var transport = TransportSettings()
        transport.writeTimeout = .seconds(120)
        transport.slowAfter = .seconds(120)
        let server = try IngesterServer(
            ingester: ingester,
            address: "127.0.0.1:0",
            settings: transport
        )
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await server.run() }
            let remote = try RemoteIngesterClient(
                address: try await server.listeningAddress,
                settings: transport,
                logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
            )
            group.addTask { await remote.run() }
            defer {
                remote.shutdown()
                group.cancelAll()
            }
            try await Client.serve(push(to: remote).routes, authentication: .header) {
                try await body($0, ingester)
            }
        }
    }

    private static func push(to ingester: any IngesterClient) -> PushAPI {
        let member = RingMember(instance: "one", address: "", state: .active, tokens: [.max])
        let targets = WriteTargets(ring: HashRing(members: [member]) { _ in true }) { _ in ingester
        }
        var settings = DistributorSettings()
        settings.replicationFactor = 1
        let distributor = Distributor(settings: settings, ring: OneIngester(targets: targets))
        return PushAPI(
            WriteEndpoint(distributor: distributor, limits: LimitsTable()) { TestNode.now }
        )
    }
}
