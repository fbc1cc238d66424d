import AlertSending
import MetricsModel
import ProcessSupport
import RemoteWrite
import SuiteScheduling
import TestSupport
import Testing

extension IntegrationTests {
    /// `engram doctor`.
    @Suite(.tags(.startsClusters)) struct DoctorTests {}
}

extension IntegrationTests.DoctorTests {
    @Test(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    func `a cluster is well, and then its flushes fail and its processes die`() throws {
        let cluster = try LocalCluster(ownsPostgres: true)
        let arguments = [
            "doctor", "--store-url", cluster.storeURL,
            // The doctor does not contact this address, because the ring is not empty.
            "--http-listen", "127.0.0.1:\(try LoopbackPort.free())",
        ]
        func awaitText(_ part: String, status: Int32 = 1) throws {
            var last = ""
            try eventually(within: 60, "\(part) in \(last)", every: 0.3) {
                let run = try CommandRun(arguments)
                last = run.text
                return run.status == status && run.text.contains(part)
            }
        }
        let well =
            "All is well: the database answers, and 2 distributors, 3 ingesters and 2 queriers are active.\n"
            + "\nThe cluster can take the failure of 1 zone now.\n"
        try awaitText(well, status: 0)

        // The database answers, but takes no blocks.
        var body = WriteRequestEncoder()
        body.add(["__name__": "up"], timestamp: Moment.now, value: 1)
        try cluster.awaitConnections(tenant: "red")
        #expect(try cluster.send(HTTPRequest.push(body).tenant("red")).status == 204)
        try cluster.sql(
            "alter table blocks add constraint no_room check (false)"
        )
        #expect(throws: (any Error).self) { try cluster.flush() }
        try awaitText("has failed to flush samples of tenant red for ")
        try awaitText("no_room")
        try cluster.sql(
            "alter table blocks drop constraint no_room"
        )
        try cluster.flush()
        try awaitText(well, status: 0)

        // With only `--store-url`, the command knows no server address. It lists the tenants in the store, and warns
        // that `--url` is needed to ask a server too.
        let tenants = try CommandRun(["tenants", "list", "--store-url", cluster.storeURL]).text
        #expect(tenants.contains("--url names a server") && tenants.contains("red"), "\(tenants)")

        #expect(try cluster.queriers[0].stop() == 0)
        try awaitText("3 ingesters and 1 querier are active", status: 0)
        cluster.queriers[1].killNow()
        try awaitText("querier at 127.0.0.1:\(cluster.queriers[1].port) does not run")

        cluster.ingesters[1].killNow()
        try awaitText("ingester-b does not run")
        try eventually(within: 60, "a dead ingester", every: 0.5) {
            let ill = try CommandRun(arguments + ["--dead-after", "5"])
            return ill.status == 1
                && ill.text.contains("The ingester ingester-b has sent no heartbeat for ")
        }
        #expect(try CommandRun(arguments + ["--dead-after", "0"]).status == 64)

        cluster.postgres.stopImmediately()
        let away = try CommandRun(arguments)
        #expect(away.status == 1)
        #expect(away.text.contains("The database does not answer: "), "\(away.text)")
        #expect(away.text.contains("Not examined, because the store cannot be read"))
    }

    @Test(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    func `the replication factor is that of the processes`() throws {
        let postgres = try ThrowawayPostgres.shared.get()
        let store = ["--store-url", try postgres.freshDatabase()]
        let rpc = "127.0.0.1:\(try LoopbackPort.free())"
        let own = [
            "--ring-replication-factor", "1", "--ring-poll-interval", "300ms",
            "--ring-instance-id", "only", "--rpc-listen", rpc, "--ring-advertise", rpc,
        ]
        let ingester = try EngramProcess(.ingester, store + own)
        try ingester.start()
        // The doctor does not contact this address, because the ring is not empty.
        let doctor = ["doctor", "--http-listen", "127.0.0.1:\(try LoopbackPort.free())"] + store
        let asked = try CommandRun(doctor).text
        #expect(asked.contains("No distributor runs") && !asked.contains("Too few"), "\(asked)")
        let told = try CommandRun(doctor + ["--replication-factor", "3"]).text
        #expect(told.contains("Too few ingesters accept writes"), "\(told)")
        #expect(try ingester.stop() == 0)
    }

    @Test func `a single engram is well, and then away`() throws {
        let folder = try ScratchFolder("doctor")
        let engram = try EngramProcess.single(dataDirectory: folder.file("data"), keepsPort: true)
        let address = "127.0.0.1:\(engram.port)"
        let arguments = [
            "doctor", "--data-directory", folder.file("data"), "--http-listen", address,
        ]
        let well = try CommandRun(arguments)
        #expect(well.text == "All is well: engram at http://\(address) is ready.\n")
        #expect(well.status == 0)
        #expect(try engram.stop() == 0)
        let away = try CommandRun(arguments)
        #expect(away.status == 1)
        #expect(away.text.contains("cannot connect to \(address): connection refused"), "\(away)")
    }

    @Test func `alerts that no Alertmanager takes and a rule that fails are named`() throws {
        let (folder, rules) = (try ScratchFolder("doctor"), try ScratchFolder("rules"))
        try rules.write(
            """
            groups:
              - name: g
                interval: 1s
                rules:
                  - {alert: Always, expr: vector(1)}
                  - {record: broken, expr: 'label_replace(vector(1), "a", "b", "c", "(")'}
            """,
            to: "rules.yml"
        )
        let alertmanager = "http://127.0.0.1:\(try LoopbackPort.free())"
        let engram = try EngramProcess(
            .engram,
            ["--rules-directory", rules.file(""), "--rules-alertmanagers", alertmanager],
            dataDirectory: folder.file("data")
        )
        try engram.start()
        let doctor = [
            "doctor", "--data-directory", folder.file("data"),
            "--http-listen", "127.0.0.1:\(engram.port)",
        ]
        var text = ""
        try eventually(within: 60, "both problems in \(text)", every: 0.3) {
            text = try CommandRun(doctor).text
            return text.contains("has not delivered alerts to the Alertmanager \(alertmanager)")
                && text.contains(/cannot evaluate 1 rule|has failed in \d+ evaluation/)
        }
        #expect(try engram.stop() == 0)
    }

    @Test(.enabled(if: TestAuthority.unavailableReason == nil, "openssl is not installed"))
    func `pages with TLS and access tokens can be read`() throws {
        let authority = try TestAuthority()
        let issued = try authority.issue("engram", days: 5)
        let folder = try ScratchFolder("doctor")
        let options = [
            "--data-directory", folder.file("data"), "--http-tls-certificate-file",
            issued.certificate, "--http-tls-key-file", issued.key, "--auth-mode", "token",
        ]
        let scopes = ["--all-tenants", "--scope", "read"]
        let created = try CommandRun(["tokens", "create"] + scopes + options)
        let token = created.text.split(separator: "\n").first { !$0.contains(" ") }
        try folder.write(String(try #require(token)), to: "token")
        let engram = try EngramProcess(.engram, Array(options[2...]), dataDirectory: options[1])
        try engram.launch()

        let address = "127.0.0.1:\(engram.port)"
        let doctor = ["doctor", "--http-listen", address] + options
        let trust = ["SSL_CERT_FILE": authority.trustRoots]
        try eventually(within: 60, "an answer in \(engram.log)", every: 0.3) {
            try !CommandRun(doctor, environment: trust).text.contains("connection refused")
        }
        #expect(try CommandRun(doctor).text.contains("does not trust the certificate of"))
        let hidden = try CommandRun(doctor, environment: trust)
        #expect(hidden.text.contains("/metrics answers with status 401"), "\(hidden)")
        try eventually(within: 60, "a ready engram: \(engram.log)", every: 0.3) {
            let token = ["--token-file", folder.file("token")]
            return try CommandRun(doctor + token, environment: trust).text
                == "All is well: engram at https://\(address) is ready.\n"
        }
        #expect(try engram.stop() == 0)
    }
}
