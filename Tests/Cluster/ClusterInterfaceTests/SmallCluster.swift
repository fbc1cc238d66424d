import ClusterInterface
import ClusterTransport
import Distribution
import EmbeddedStorage
import Foundation
import HashRing
import Ingestion
import LocalFiles
import Logging
import MetricsModel
import Querying
import StorageSchema
import TestSupport

/// A test cluster of three ingesters, a distributor and a querier.
///
/// The logs and the store are on disk. The distributor and the querier call the ingesters directly or over TLS.
struct SmallCluster: Sendable {
    enum Way: CaseIterable, Sendable {
        case inProcess
        case overTheNetwork
    }

    /// The time of all clocks.
    static let now: Int64 = 1_700_000_000_000

    let ingesters: [Ingester]
    /// One client for each ingester, in the same order.
    let clients: [any IngesterClient]
    let store: EmbeddedStore
    let writer: any SampleWriter
    let evaluator: any ExpressionEvaluator

    /// Creates a cluster, runs `body` with it, and then deletes the files of the cluster.
    ///
    /// - Parameter settings: The settings of the ingesters.
    static func run(
        _ way: Way,
        settings: IngestionSettings = IngestionSettings(),
        _ body: (SmallCluster) async throws -> Void
    ) async throws {
        let folder = FileManager.default.temporaryDirectory
            .appendingPathComponent("engram-cluster-\(UUID().uuidString.prefix(13))").path
        defer { try? FileManager.default.removeItem(atPath: folder) }
        let store = try EmbeddedStore(path: folder + "/engram.db")
        try await store.migrate()
        let logs = try (0..<3).map { try FileLog(directory: folder + "/wal-\($0)") }
        defer { for log in logs { log.close() } }
        let ingesters = logs.map { log in
            let ingester = Ingester(
                settings: settings,
                log: log,
                store: store,
                workers: CallersThread(),
                now: { now }
            )
            ingester.setLife(.active)
            return ingester
        }
        switch way {
        case .inProcess: try await body(SmallCluster(ingesters, through: ingesters, store))
        case .overTheNetwork:
            try await withClients(of: ingesters) { clients in
                try await body(SmallCluster(ingesters, through: clients, store))
            }
        }
        await store.close()
    }

    private init(
        _ ingesters: [Ingester],
        through clients: [any IngesterClient],
        _ store: EmbeddedStore
    ) {
        let ring = FixedRing(clients)
        self.ingesters = ingesters
        self.clients = clients
        self.store = store
        writer = TenantWriter(
            distributor: Distributor(settings: DistributorSettings(), ring: ring),
            limits: LimitsTable(),
            now: { Self.now }
        )
        evaluator = TenantQuerier(
            querier: Querier(
                settings: QueryingSettings(),
                directory: ring,
                store: store,
                workers: CallersThread(),
                clock: ManualClock()
            ),
            limits: LimitsTable()
        )
    }

    /// Evaluates `expression` at `time`, and returns the float values of all series in the result.
    @discardableResult
    func values(_ expression: String, at time: Int64 = now) async throws -> [Double] {
        try await evaluator.evaluate(expression, of: .anonymous, at: time)
            .flatMap(\.samples.values)
    }

    /// Serves each ingester on loopback, with TLS and certificates on both sides.
    private static func withClients(
        of ingesters: [Ingester],
        _ body: ([any IngesterClient]) async throws -> Void
    ) async throws {
        let authority = try TestAuthority()
        let issued = try authority.issue("member")
        let identity = try TransportIdentity(
            IdentityFiles(
                certificate: issued.certificate,
                key: issued.key,
                trustRoots: authority.trustRoots
            ),
            now: now
        )
        var settings = TransportSettings()
        settings.security = .mutual(identity)
        settings.writeTimeout = .seconds(60)
        settings.slowAfter = .seconds(60)
        settings.keepaliveTime = .seconds(60)
        let pool = IngesterClientPool(
            settings: settings,
            logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        )
        try await withThrowingTaskGroup(of: Void.self) { group in
            var clients: [any IngesterClient] = []
            for ingester in ingesters {
                let server = try IngesterServer(
                    ingester: ingester,
                    address: "127.0.0.1:0",
                    settings: settings
                )
                group.addTask { try await server.run() }
                clients.append(try pool.client(for: .init(try await server.listeningAddress)))
            }
            group.addTask { await pool.run() }
            try await body(clients)
            group.cancelAll()
        }
    }
}

/// A ring that never changes, for writes and for queries.
struct FixedRing: RingView, IngesterDirectory {
    private let targets: WriteTargets
    private let readSet: ReadSet

    init(_ clients: [any IngesterClient]) {
        let members = clients.indices.map { number in
            RingMember(
                instance: "ingester-\(number)",
                address: "",
                state: .active,
                tokens: (0..<8).map { UInt32(3 * $0 + number) << 27 }
            )
        }
        let byName = Dictionary(uniqueKeysWithValues: zip(members.map(\.instance), clients))
        let ring = HashRing(members: members) { _ in true }
        targets = WriteTargets(ring: ring) { member in
            guard let client = byName[member.instance] else {
                preconditionFailure("no client of \(member.instance)")
            }
            return client
        }
        readSet = ReadSet(
            members: clients.enumerated().map {
                ReadSet.Member(instance: "ingester-\($0)", domain: UInt32($0), client: $1)
            },
            missing: [],
            tolerated: 1
        )
    }

    func current() -> WriteTargets { targets }

    func readers() -> ReadSet { readSet }
}

/// Runs work on the calling task.
struct CallersThread: WorkerPool {
    func run<Value: Sendable>(
        _ work: @escaping @Sendable () throws -> Value
    ) async throws -> Value {
        try work()
    }
}
