import Foundation
import ProcessSupport
import TestSupport

/// Real processes that are stopped and started: two distributors, ingesters in three zones, two queriers, and a
/// PostgreSQL.
final class ChaosCluster {
    /// The block duration of the ingesters, in seconds.
    static let blockSeconds = 60
    /// The longest time that a querier may take to use the database again after an outage.
    static let reconnectSeconds = 20.0

    /// The server that accepts writes.
    private(set) var postgres: ThrowawayPostgres
    /// An asynchronous standby; nil if there is none, or if it has taken over.
    private(set) var standby: ThrowawayPostgres?
    let storeURL: String
    let distributors: [EngramProcess]
    private(set) var ingesters: [EngramProcess]
    let queriers: [EngramProcess]
    /// The separate host of the third ingester; nil if the machine allows no network namespaces.
    let host: IsolatedHost?
    private let common: [String]
    private var addedCount = 0

    /// Starts all processes and waits until they are ready.
    ///
    /// - Parameter host: Runs one of the three ingesters; nil if all run on this host.
    init(host: IsolatedHost? = nil, hasStandby: Bool = false) throws {
        self.host = host
        // An ingester on the separate host cannot use loopback, so PostgreSQL also listens on `outerAddress`.
        let addresses = ["127.0.0.1"] + [host?.outerAddress].compactMap(\.self)
        let settings = ["listen_addresses=\(addresses.joined(separator: ","))"]
        let primary = try ThrowawayPostgres.start(settings: settings)
        let database = try primary.freshDatabase()
        let standby = hasStandby ? try primary.startStandby(settings: settings) : nil
        (postgres, self.standby) = (primary, standby)
        storeURL = standby.map { ThrowawayPostgres.url(database, on: [primary, $0]) } ?? database
        common = [
            "--ring-replication-factor", "3", "--ring-poll-interval", "300ms",
            "--ring-heartbeat-timeout", "15s", "--telemetry-log-format", "text",
            // Allow plaintext explicitly, because the calls to an ingester on a separate host do not use loopback.
            "--rpc-plaintext", "true",
        ]
        let grace = ["--limits-creation-grace-period", "1s"]
        let distributed = ["--store-url", storeURL] + common
        distributors = try (0..<2).map { _ in
            try EngramProcess(.distributor, distributed + grace + ["--auth-mode", "header"])
        }
        queriers = try (0..<2).map { _ in
            try EngramProcess(.querier, distributed + ["--auth-mode", "header"])
        }
        ingesters = []
        for zone in ["a", "b", "c"] {
            ingesters.append(
                try ingester("ingester-\(zone)", zone: zone, on: zone == "c" ? host : nil)
            )
        }
        for process in all { try process.launch() }
        try awaitReady()
    }

    var all: [EngramProcess] { ingesters + distributors + queriers }

    /// Returns an ingester that is not started.
    private func ingester(
        _ name: String,
        zone: String,
        on host: IsolatedHost?
    ) throws -> EngramProcess {
        let rpc = "\(host?.address ?? "127.0.0.1"):\(try LoopbackPort.free())"
        let url = storeURL.replacingOccurrences(
            of: "127.0.0.1:",
            with: "\(host?.outerAddress ?? "127.0.0.1"):"
        )
        return try EngramProcess(
            .ingester,
            ["--store-url", url] + common + [
                "--rpc-listen", rpc, "--ring-advertise", rpc, "--ring-zone", zone,
                "--ring-instance-id", name, "--ring-heartbeat-interval", "500ms",
                "--ingester-block-duration", "\(Self.blockSeconds)s", "--ingester-flush-delay",
                "2s",
                "--limits-creation-grace-period", "1s",
            ],
            prefix: host?.prefix ?? []
        )
    }

    /// Starts one more ingester.
    func addIngester() throws -> String {
        addedCount += 1
        let name = "added-\(addedCount)"
        let zone = ["a", "b", "c"][addedCount % 3]
        let process = try ingester(name, zone: zone, on: nil)
        try process.launch()
        ingesters.append(process)
        return "\(name) in zone \(zone)"
    }

    /// Whether there is an additional ingester, which can be removed.
    var hasAdded: Bool { ingesters.count > 3 }

    /// Stops the most recently added ingester, and returns its exit status.
    func removeIngester() throws -> Int32 {
        try ingesters.removeLast().stop(within: 120)
    }

    /// Whether this host can reach a process over HTTP.
    func isReachable(_ process: EngramProcess) -> Bool { host == nil || process !== ingesters[2] }

    /// Waits until all processes are ready and know each other.
    func awaitReady(within seconds: Double = 90) throws {
        for process in all where isReachable(process) {
            try process.waitUntilReady(within: seconds)
        }
        for process in distributors + queriers {
            try eventually(within: seconds, "a whole ring in \(process.log)", every: 0.1) {
                let active = try? process.metric("engram_ring_members", where: "\"ACTIVE\"")
                return active == Double(ingesters.count)
            }
        }
    }

    func flush() throws {
        for ingester in ingesters where isReachable(ingester) { try ingester.flush() }
    }

    /// Cuts off the standby, runs `work`, and promotes the standby, so that all commits during `work` are lost.
    func failOver(losing work: () throws -> Void) throws {
        guard let standby else { throw TestSupportError("there is no standby") }
        try standby.catchUp(with: postgres)
        try standby.cutOff()
        try work()
        postgres.stopImmediately()
        try standby.promote()
        (postgres, self.standby) = (standby, nil)
    }

    /// Returns the number of samples in a tenant's live blocks that end at or before `time`, in milliseconds.
    func storedSamples(of tenant: String, before time: Int64) throws -> Int {
        let answer = try postgres.query(
            """
            set engram.all_tenants = 'on'; select coalesce(sum(sample_count), 0) from blocks \
            where tenant_id = '\(tenant)' and state = 'live' and end_time <= \(time)
            """,
            url: storeURL
        )
        guard let count = answer.split(separator: "\n").last.flatMap({ Int($0) }) else {
            throw TestSupportError("not a count: \(answer)")
        }
        return count
    }
}
