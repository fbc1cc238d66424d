import Foundation
import Glibc
import MetricsModel
import RemoteWrite
package import TestSupport

/// Distributors, ingesters in three zones with replication factor 3, and queriers, on a database of their own.
package final class LocalCluster {
    private let server: ThrowawayPostgres
    private let ownsPostgres: Bool
    package let storeURL: String
    private let bouncer: ThrowawayPgBouncer?
    /// Arguments of all ingesters.
    private let ingesterArguments: [String]
    package let distributors: [EngramProcess]
    package let ingesters: [EngramProcess]
    package let queriers: [EngramProcess]

    package var all: [EngramProcess] { ingesters + distributors + queriers }

    /// The database server, for a test that stops it.
    package var postgres: ThrowawayPostgres {
        precondition(ownsPostgres, "other tests use this server too; pass ownsPostgres: true")
        return server
    }

    /// Starts all processes and waits until they are ready.
    ///
    /// - Parameters:
    ///   - queriers: Extra arguments for the queriers; `extra` is for the distributors.
    ///   - ingesters: Extra arguments for the ingesters.
    ///   - isPooled: Whether processes reach the database through a pgbouncer in transaction mode.
    ///   - dataDirectories: Maps a zone to the data directory that its first ingester uses instead of the default.
    ///   - ingestersPerZone: The number of ingesters in each zone. ``ingesters`` lists those of zone a first.
    ///   - databaseHost: The host of the PostgreSQL server if `ownsPostgres` is true; nil for this machine.
    ///   - heartbeatTimeout: The setting `ring.heartbeatTimeout`.
    ///   - pollInterval: The setting `ring.pollInterval`.
    ///   - frontCount: The number of distributors, and of queriers.
    ///   - ownsPostgres: Whether it starts a PostgreSQL instead of using the shared one.
    package init(
        _ extra: [String] = [],
        queriers querierExtra: [String] = [],
        ingesters ingesterExtra: [String] = [],
        isPooled: Bool = false,
        dataDirectories: [String: String] = [:],
        ingestersPerZone: Int = 1,
        databaseHost: IsolatedHost? = nil,
        heartbeatTimeout: String = "30s",
        pollInterval: String = "300ms",
        frontCount: Int = 2,
        ownsPostgres: Bool = false,
        releasedFolder: String? = nil
    ) throws {
        let postgres =
            try ownsPostgres
            ? ThrowawayPostgres.start(on: databaseHost) : ThrowawayPostgres.shared.get()
        let databaseURL = try postgres.freshDatabase()
        bouncer = isPooled ? try ThrowawayPgBouncer(databaseURL: databaseURL) : nil
        let storeURL = bouncer?.url(insteadOf: databaseURL) ?? databaseURL
        let common = [
            "--store-url", storeURL, "--ring-poll-interval", pollInterval,
            "--ring-heartbeat-timeout", heartbeatTimeout, "--telemetry-log-format", "text",
        ]
        server = postgres
        self.ownsPostgres = ownsPostgres
        self.storeURL = storeURL
        let places = ["a", "b", "c"].flatMap { zone in
            (1...ingestersPerZone).map { (zone, $0 == 1 ? zone : "\(zone)\($0)") }
        }
        ingesterArguments = common + ["--ring-heartbeat-interval", "500ms"] + ingesterExtra
        ingesters = try places.map { [ingesterArguments] zone, name in
            try Self.ingester(
                "ingester-\(name)",
                zone: zone,
                ingesterArguments,
                dataDirectory: dataDirectories[name]
            )
        }
        distributors = try (0..<frontCount).map { _ in
            try EngramProcess(.distributor, common + Self.serving + extra)
        }
        queriers = try (0..<frontCount).map { _ in
            try EngramProcess(.querier, common + Self.serving + querierExtra)
        }
        for process in all { process.releasedFolder = releasedFolder }
        try start()
    }

    /// Arguments of distributors and queriers, which need no drain delay because no load balancer is in front of them.
    private static let serving = ["--auth-mode", "header", "--http-drain-delay", "0"]

    /// Returns another ingester that is not started and not in ``ingesters``.
    package func ingester(_ instance: String, zone: String) throws -> EngramProcess {
        try Self.ingester(instance, zone: zone, ingesterArguments, dataDirectory: nil)
    }

    private static func ingester(
        _ instance: String,
        zone: String,
        _ arguments: [String],
        dataDirectory: String?
    ) throws -> EngramProcess {
        let rpc = "127.0.0.1:\(try LoopbackPort.free())"
        let own = [
            "--rpc-listen", rpc, "--ring-advertise", rpc, "--ring-zone", zone,
            "--ring-instance-id", instance,
        ]
        return try EngramProcess(.ingester, arguments + own, dataDirectory: dataDirectory)
    }

    /// Starts the processes that do not run, and waits until all are ready and know each other.
    package func start() throws {
        for process in all where !process.isRunning { try process.launch() }
        for process in all { try process.waitUntilReady() }
        try awaitRing()
    }

    /// Waits until distributors and queriers know that all ingesters are active, and reach them.
    package func awaitRing() throws {
        try awaitRing(Double(ingesters.count), "ACTIVE")
        // The ring state alone is not enough. A killed ingester stays active on the ring, and after its restart the
        // other processes take a while to reconnect to it.
        for process in distributors + queriers {
            try eventually(within: 60, "connections to ingesters in \(process.log)") {
                try process.reachesActiveIngesters()
            }
        }
    }

    /// Waits until every distributor and querier sees exactly `count` ingesters in the ring state `state`.
    package func awaitRing(_ count: Double, _ state: String) throws {
        for process in distributors + queriers {
            try eventually(within: 60, "\(count) \(state) in \(process.log)") {
                (try? process.metric("engram_ring_members", where: "\"\(state)\"")) == count
            }
        }
    }

    /// Sends test writes to each distributor until a write succeeds without any failed replica write.
    package func awaitConnections(tenant: String) throws {
        var body = WriteRequestEncoder()
        body.add(["__name__": "probe"], timestamp: Moment.now, value: 1)
        for distributor in distributors {
            try eventually(within: 60, "all ingesters reached in \(distributor.log)") {
                let before = try distributor.failedReplicaWrites
                let answer = try distributor.send(HTTPRequest.push(body).tenant(tenant))
                let after = try distributor.failedReplicaWrites
                return answer.status == 204 && after == before
            }
        }
    }

    /// - Returns: The exit statuses after SIGTERM: distributors first, then queriers, then ingesters.
    package func stop() throws -> [Int32] {
        try (distributors + queriers + ingesters).map { try $0.stop() }
    }

    /// Runs SQL in its database.
    @discardableResult
    package func sql(_ statement: String) throws -> String {
        try server.query(statement, url: storeURL)
    }

    package func flush() throws {
        for ingester in ingesters { try ingester.flush() }
    }

    package func send(_ request: HTTPRequest) throws -> HTTPAnswer {
        try distributors[0].send(request)
    }
}

/// The response of `/ingester/ring`, as far as tests need it.
private struct RingPage: Decodable {
    struct Member: Decodable {
        var state: String
        /// Why the process has no connection to it; nil if it has one.
        var unreachable: String?
    }

    var members: [Member]
}

extension EngramProcess {
    fileprivate func reachesActiveIngesters() throws -> Bool {
        let answer = try send(.get("/ingester/ring"))
        let page = try JSONDecoder().decode(RingPage.self, from: Data(answer.body))
        return page.members.allSatisfy { $0.state != "ACTIVE" || $0.unreachable == nil }
    }

    /// The number of replica writes that have failed.
    fileprivate var failedReplicaWrites: Double {
        get throws {
            (try? metric("engram_distributor_replica_writes_total", where: "\"failed\"")) ?? 0
        }
    }
}
