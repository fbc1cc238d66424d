import ClusterInterface
import Distribution
import HTTPTypes
import HashRing
import Hummingbird
import HummingbirdTesting
import Ingestion
import Limits
import Logging
import MetricsModel
import NIOCore
import PromQL
import Querying
import RemoteWrite
import Synchronization

@testable import NetworkFixtures
@testable import PrometheusAPI

/// All roles in one process with a log and a store in memory, behind the router of the HTTP server.
struct TestNode: RingView, IngesterDirectory {
    /// The time of all clocks.
    static let now: Int64 = 1_700_000_000_000

    let ingester: Ingester
    let store: MemoryStore
    let limits: LimitsTable
    var distribution = DistributorSettings()
    private let targets: WriteTargets
    private let tracker: HATracker

    init(
        life: IngesterState = .active,
        limits: LimitsTable = LimitsTable(),
        elections: any HATrackerStore = MemoryElectionStore(),
        ingestion: IngestionSettings = IngestionSettings()
    ) {
        tracker = HATracker(store: elections)
        let store = MemoryStore()
        let ingester = Ingester(
            settings: ingestion,
            limits: limits,
            log: MemoryLog(),
            store: store,
            workers: InlineWorkers(),
            now: { Self.now }
        )
        ingester.setLife(life)
        self.limits = limits
        self.ingester = ingester
        self.store = store
        let member = RingMember(
            instance: "one",
            address: "",
            state: .active,
            tokens: [UInt32.max]
        )
        targets = WriteTargets(ring: HashRing(members: [member]) { _ in true }) { _ in ingester }
    }

    /// - Parameter maximumExemplars: The exemplars that are stored for each tenant.
    init(maximumExemplars: Int) {
        var limits = TenantLimits()
        limits.maxExemplars = maximumExemplars
        self.init(limits: LimitsTable(defaults: limits))
    }

    func current() -> WriteTargets { targets }

    func readers() -> ReadSet {
        ReadSet(only: "one", client: ingester)
    }

    /// Runs the body with a client of the node's HTTP interface.
    func serve(
        authentication: Authentication = .none(.anonymous),
        maximumBodySize: Int = 1 << 20,
        change: (inout QueryingSettings) -> Void = { _ in },
        _ body: @Sendable @escaping (Client) async throws -> Void
    ) async throws {
        let parts = parts(maximumBodySize: maximumBodySize, change: change)
        let known = parts.statistics.map { KnownTenants(catalog: store, statistics: $0) }
        try await Client.serve(
            parts.routes,
            authentication: authentication,
            knownTenants: known,
            body
        )
    }

    /// What the node serves.
    func parts(
        deletions: (any DeletionStore)? = nil,
        maximumBodySize: Int = 1 << 20,
        change: (inout QueryingSettings) -> Void = { _ in }
    ) -> HTTPServer.Parts {
        var settings = distribution
        settings.replicationFactor = 1
        settings.maximumRequestSize = maximumBodySize
        var querying = QueryingSettings()
        querying.limits = limits
        querying.retentionStore = UncompactedStore(store: store)
        change(&querying)
        var parts = HTTPServer.Parts(operations: Self.operations)
        let distributor = Distributor(settings: settings, ring: self, tracker: tracker)
        parts.discards = DiscardsAPI(distributor: distributor)
        parts.haTracker = HATrackerAPI(distributor: distributor, now: { Self.now })
        parts.push = PushAPI(WriteEndpoint(distributor: distributor, limits: limits) { Self.now })
        parts.query = QueryAPI(
            querier: Querier(
                settings: querying,
                directory: self,
                store: store,
                deletions: deletions,
                workers: InlineWorkers()
            ),
            limits: limits,
            version: "1.2.3",
            now: { Self.now }
        )
        parts.rules = RulesAPI { _ in [] }
        parts.catalog = CatalogAPI(
            catalog: store,
            now: { Self.now }
        )
        parts.ingester = IngesterAPI(ingester: ingester, control: nil)
        parts.statistics = TenantStatisticsAPI(replicationFactor: 1) { [ingester] in
            ClusterStatistics(tenants: (try? await ingester.statistics(of: $0)) ?? [])
        }
        let members = {
            let member = RingMember(
                instance: "one",
                address: "h:1",
                httpAddress: "http://h:2",
                zone: "z\"",
                state: .active,
                tokens: [1, 2],
                heartbeatAge: 5,
                unstoredAge: 7
            )
            return [false, true].map { ShownMember(member, isSilent: $0) }
        }()
        parts.ring = RingAPI(members: { members }, forget: nil, now: { Self.now })
        parts.limits = LimitsAPI { tenant, onlyOverrides in
            let own = [LimitsAPI.Limit("of", .text(tenant.name), source: "api")]
            guard !onlyOverrides else { return LimitsAPI.Shown(own, version: 7) }
            return LimitsAPI.Shown(
                own + [.init("a_number", .number(7)), .init("a_list", .list(["x", "y\""]))]
            )
        }
        return parts
    }

    private static let operations = OperationsAPI(
        title: "A test",
        sources: .init(
            metrics: { "a_metric 1\n" },
            readiness: { (false, "not yet\n") },
            configuration: { "key: value  # \($0), names of Cortex: \($1)\n" },
            overrides: { "overrides:  # \($0), names of Cortex: \($1)\n" }
        )
    )
}

/// A log that stores nothing.
final class MemoryLog: SampleLog {
    private let sequence = Mutex<UInt64>(0)

    var currentSegment: UInt64 { 1 }

    var hasRoom: Bool { true }

    var failureReason: String? { nil }

    func append(
        _ record: [UInt8],
        definitionsSize: Int,
        encodedFor segment: UInt64
    ) -> LogTicket? {
        sequence.withLock { sequence in
            sequence += 1
            return LogTicket(sequence: sequence)
        }
    }

    func waitUntilDurable(_ ticket: LogTicket) async throws {}

    @discardableResult
    func rotate() -> LogTicket { LogTicket(sequence: sequence.withLock { $0 }) }

    func removeSegments(below segment: UInt64) {}

    func restart() throws {}
}
