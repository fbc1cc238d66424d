import Foundation
import MetricsModel
import ProcessSupport
import RemoteWrite
import SuiteScheduling
import TestSupport
import Testing

extension IntegrationTests {
    /// The rules of `deploy/alerts` in a real Prometheus.
    @Suite(
        .tags(.startsClusters),
        .enabled(if: PrometheusProcess.isInstalled, "prometheus is not installed"),
        .enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"),
        .enabled(if: TestAuthority.unavailableReason == nil, "openssl is not installed")
    )
    struct AlertTests {}
}

extension IntegrationTests.AlertTests {
    private static let tenant = "crowded"

    @Test func `each thing that breaks in a cluster raises its alert`() throws {
        let authority = try TestAuthority()
        // Valid for a day.
        let issued = try authority.issue("engram")
        let tls = [
            "--rpc-tls-certificate-file", issued.certificate, "--rpc-tls-key-file", issued.key,
            "--rpc-tls-trust-roots-file", authority.trustRoots,
        ]
        let cluster = try LocalCluster(
            tls,
            queriers: tls + ["--querier-max-concurrent", "1"],
            ingesters: tls + ["--limits-max-global-series", "20"],
            heartbeatTimeout: "5s",
            frontCount: 1,
            ownsPostgres: true
        )
        let prometheus = try PrometheusProcess(
            targets: cluster.distributors.map { ("engram-distributor", $0.port) }
                + cluster.ingesters.map { ("engram-ingester", $0.port) }
                + cluster.queriers.map { ("engram-querier", $0.port) },
            rules: try ["engram", "tenants"].map(Self.urgentRules)
        )
        try prometheus.start()
        try Self.awaitAlerts(["EngramCertificateEnds"], in: prometheus)

        try cluster.awaitConnections(tenant: "probe")
        var body = WriteRequestEncoder()
        for number in 0..<19 {
            body.add(["__name__": "up", "n": "\(number)"], timestamp: Moment.now, value: 1)
        }
        let write = HTTPRequest.push(body).tenant(Self.tenant)
        #expect(try cluster.send(write).status == 204)

        // Queriers run one query at a time here, so the queries of these six clients have to wait.
        let stop = StopFlag()
        defer { stop.set() }
        let queries = cluster.queriers[0].queries(tenant: Self.tenant)
        let clients = (0..<6).map { _ in
            Background {
                while !stop.isSet { _ = try? queries.get("/api/v1/query", [("query", "up")]) }
            }
        }
        let port = cluster.distributors[0].port
        try Self.awaitAlerts(["EngramWritesSlow", "EngramQueriesWait"], in: prometheus) {
            // A write waits for two of three ingesters.
            for ingester in cluster.ingesters[1...] { ingester.pause() }
            let slow = Background { try HTTPConnection.send(write, port: port).status }
            // The write is delayed for as long as this sleep lasts. Sleeping longer does no harm: the alert still
            // fires.
            sleepSeconds(3)
            for ingester in cluster.ingesters[1...] { ingester.resume() }
            _ = try slow.join()
        }
        stop.set()
        for client in clients { try client.join() }
        try cluster.awaitRing()

        cluster.ingesters[0].killNow()
        try Self.awaitAlerts(
            [
                "EngramTenantNearLimit", "EngramTenantSilent", "EngramIngesterUnhealthy",
                "EngramProcessDown",
            ],
            in: prometheus
        )

        cluster.postgres.stopImmediately()
        // A query of last year needs the database, which is now down, so the query fails.
        let query = [("query", "up"), ("time", "\(Moment.now / 1000 - 31_536_000)")]
        try Self.awaitAlerts(["EngramStoreDown", "EngramRequestsFail"], in: prometheus) {
            let client = cluster.queriers[0].queries(tenant: Self.tenant)
            _ = try client.get("/api/v1/query", query)
        }
        for process in cluster.all { process.killNow() }
    }

    @Test(
        .enabled(if: SmallDisk.isPossible, "the machine allows no mount of a small disk"),
        .enabled(if: PostgresExporter.isInstalled, "postgres_exporter is not installed")
    )
    func `each thing that breaks on one machine or in its database raises its alert`() throws {
        let postgres = try ThrowawayPostgres.start(settings: [
            "max_connections=24", "archive_mode=on", "archive_command=false",
        ])
        let storeURL = try postgres.freshDatabase()
        // The superuser may use PostgreSQL's reserved connections.
        let superuserURL = storeURL.replacing("//engram@", with: "//postgres@")
        try Self.setClockBack(of: postgres, storeURL)
        let exporter = try PostgresExporter(superuserURL)
        let disk = try SmallDisk(megabytes: 200)
        let folder = try ScratchFolder("alerts")
        try folder.write("{}", to: "overrides.yaml")
        let engram = try EngramProcess.single(
            [
                "--store-url", storeURL, "--compactor-interval", "1s",
                "--limits-overrides-file", folder.file("overrides.yaml"),
                "--ingester-max-memory", "4000000",
            ],
            dataDirectory: disk.path + "/data",
            keepsPort: true
        )
        let prometheus = try PrometheusProcess(
            targets: [("engram", engram.port), ("postgresql", exporter.port)],
            rules: try ["engram", "tenants", "postgresql"].map(Self.urgentRules)
        )
        try prometheus.start()

        try folder.write("overrides: {a: {no_such_limit: 1}}", to: "overrides.yaml")
        let sessions = try (0..<21).map { _ in
            try RunningProgram(
                command: postgres.command("select pg_sleep(600)", url: storeURL),
                log: folder.file("sessions")
            )
        }
        var refused = WriteRequestEncoder()
        let long = String(repeating: "x", count: 5000)
        refused.add(["__name__": "m", "path": long], timestamp: Moment.now, value: 1)
        try Self.awaitAlerts(
            [
                "EngramClockWrong", "EngramLimitsRefused", "EngramTenantSamplesRefused",
                "PostgreSQLConnectionsUsed", "PostgreSQLArchivingFails",
            ],
            in: prometheus
        ) {
            #expect(try engram.send(.push(refused)).status == 400)
            try postgres.query("select pg_switch_wal()", url: superuserURL)
        }
        for session in sessions { session.killNow() }

        postgres.stopImmediately()
        var count = 0
        try Self.awaitAlerts(
            ["EngramSamplesNotStored", "EngramCompactionStands", "EngramMemoryNearLimit"],
            in: prometheus
        ) {
            count += 1000
            // Each request has more series than the last, so the ingester eventually has no memory for them.
            _ = try engram.send(.push(Self.series(count)))
        }
        try disk.fill()
        try Self.awaitAlerts(["EngramLogFailed"], in: prometheus) {
            // A flush begins a new segment, which has no room.
            _ = try engram.send(.post("/ingester/flush"))
        }
        engram.killNow()
    }

    private static func series(_ count: Int) -> WriteRequestEncoder {
        var body = WriteRequestEncoder()
        for number in 0..<count {
            body.add(["__name__": "m", "n": "\(number)"], timestamp: Moment.now, value: 1)
        }
        return body
    }

    /// Lets sessions of the database see a clock that is a minute late.
    private static func setClockBack(of postgres: ThrowawayPostgres, _ url: String) throws {
        let now = "select pg_catalog.clock_timestamp() - interval '1 minute'"
        try postgres.query(
            """
            create function public.clock_timestamp() returns timestamptz language sql as $$\(now)$$;
            do $$ begin
                execute format('alter database %I set search_path = public, pg_catalog', current_database());
            end $$
            """,
            url: url
        )
    }

    /// Returns the text of a rule file, changed so that its alerts fire within seconds.
    ///
    /// The `for` clauses are removed, and five-minute ranges shrink to five scrape intervals.
    private static func urgentRules(_ name: String) throws -> String {
        let file = Checkout.file("deploy/alerts/\(name).yml")
        return try String(contentsOf: file, encoding: .utf8)
            .replacing(/\n +for: \w+/, with: "")
            .replacing("[5m]", with: "[\(5 * PrometheusProcess.scrapeInterval)s]")
            // Shorten the thresholds from hours or minutes to seconds.
            .replacing(#/ > (4|6) \* 3600/#) { " > \($0.1)" }
            .replacing(" > 900", with: " > 9")
    }

    /// - Parameter work: Repeated until the alerts are there.
    private static func awaitAlerts(
        _ names: Set<String>,
        in prometheus: PrometheusProcess,
        during work: () throws -> Void = {}
    ) throws {
        var firing: Set<String> = []
        try eventually(within: 60, "\(names), only \(firing)", every: 0.3) {
            try work()
            let alerts = try prometheus.queries.instant(
                "ALERTS{alertstate=\"firing\"}",
                at: Moment.now
            )
            firing = Set(alerts.compactMap { $0.metric["alertname"] })
            return firing.isSuperset(of: names)
        }
    }
}
