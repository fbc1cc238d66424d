import Foundation
import MetricsModel
import ProcessSupport
import RemoteWrite
import SuiteScheduling
import TestSupport
import Testing

extension IntegrationTests {
    @Suite(
        .tags(.startsClusters),
        .enabled(if: TestAuthority.unavailableReason == nil, "openssl is not installed")
    )
    struct TLSTests {}
}

extension IntegrationTests.TLSTests {
    private static let tenant = "secret"
    private static let failures = "engram_rpc_tls_reload_failures_total"
    private static let notAfter = "engram_rpc_tls_certificate_not_after_seconds"

    @Test(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    func `a cluster with TLS works, also after its certificates were changed`()
        throws
    {
        let authority = try TestAuthority()
        let ends = try ["distributor", "querier", "ingester"].map { try authority.issue($0) }
        let cluster = try LocalCluster(
            Self.arguments(ends[0], authority),
            queriers: Self.arguments(ends[1], authority),
            ingesters: Self.arguments(ends[2], authority)
        )
        try cluster.awaitConnections(tenant: "probe")
        try Self.writeAndRead(cluster, 1)
        let before = try cluster.all.map { try $0.metric(Self.notAfter) }

        for (number, end) in ends.enumerated() {
            try authority.issue("next-\(number)", days: 5).replace(end)
        }
        for (process, old) in zip(cluster.all, before) {
            try eventually(within: 60, "new certificate in \(process.log)", every: 0.2) {
                try process.metric(Self.notAfter) > old + 3 * 86_400
            }
            #expect(try process.metric(Self.failures) == 0)
        }
        // Open connections continue.
        try Self.writeAndRead(cluster, 2)

        // An invalid file is reported, and new connections use the previous certificate.
        try "nothing".write(toFile: ends[2].certificate, atomically: true, encoding: .utf8)
        for ingester in cluster.ingesters {
            // The refusal is counted first, and then logged.
            try eventually(within: 60, "refusal in \(ingester.log)", every: 0.2) {
                ingester.wholeLog.contains("TLS files refused")
            }
            #expect(try ingester.metric(Self.failures) == 1)
        }
        for process in cluster.distributors + cluster.queriers {
            #expect(try process.stop() == 0)
            try process.start()
        }
        try cluster.awaitRing()
        try cluster.awaitConnections(tenant: "probe")
        try Self.writeAndRead(cluster, 3)
        for process in cluster.all {
            let refused = try process.metric(
                "engram_rpc_tls_handshake_failures_total",
                where: "side"
            )
            #expect(refused == 0, "\(process.log)")
        }
    }

    @Test(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    func `a running cluster changes to TLS, ingesters first`() throws {
        let authority = try TestAuthority()
        let end = try authority.issue("engram")
        let cluster = try LocalCluster(
            Self.arguments(end, authority),
            ingesters: Self.arguments(end, authority) + ["--rpc-plaintext", "true"]
        )
        // The cluster is partway through the change: distributors and ingesters use TLS, but the queriers still call
        // the ingesters in plaintext.
        try cluster.awaitConnections(tenant: "probe")
        try Self.writeAndRead(cluster, 1)
    }

    @Test(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    func `a querier does not call another machine without TLS, and says so`() throws {
        let common = [
            "--store-url", try ThrowawayPostgres.shared.get().freshDatabase(),
            "--ring-poll-interval", "300ms",
        ]
        let port = try LoopbackPort.free()
        // Engram does not recognize the IPv4-mapped form as a loopback address, so `far` acts as another machine.
        let (rpc, far) = ("127.0.0.1:\(port)", "[::ffff:127.0.0.1]:\(port)")
        let ingester = try EngramProcess(
            .ingester,
            common + [
                "--rpc-listen", rpc, "--ring-advertise", far, "--ring-instance-id",
                "far",
            ]
        )
        try ingester.start()
        let querier = try EngramProcess(.querier, common)
        try querier.launch()
        try eventually(within: 60, "refusal in \(querier.log)") {
            guard let answer = try? querier.send(.get("/ready")), answer.status == 503 else {
                return false
            }
            return answer.text.contains("far at \(far) is on another machine")
                && answer.text.contains("rpc.plaintext")
        }
        #expect(try querier.stop() == 0)
        #expect(try ingester.stop() == 0)
    }

    @Test(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    func `what has to be changed is said before anything fails`() throws {
        let authority = try TestAuthority()
        let postgres = try ThrowawayPostgres.shared.get()
        let url = try postgres.freshDatabase()
            .replacing("//\(ThrowawayPostgres.role)@", with: "//postgres@")
        let common = [
            "--store-url", url, "--ring-poll-interval", "300ms", "--ring-replication-factor", "1",
        ]
        let rpc = "127.0.0.1:\(try LoopbackPort.free())"
        let named = try authority.issue("named", alternativeNames: "DNS:ingester.engram")
        let ingester = try EngramProcess(
            .ingester,
            common + Self.arguments(named, authority)
                + ["--rpc-listen", rpc, "--ring-instance-id", "named"]
        )
        try ingester.start()
        let end = Self.arguments(try authority.issue("old", isOld: true), authority)
        let distributor = try EngramProcess(.distributor, common + end)
        try distributor.launch()
        try eventually(within: 60, "the key to set in \(distributor.log)") {
            guard let answer = try? distributor.send(.get("/ready")) else { return false }
            return answer.status == 503 && answer.text.contains("0 of 1 ingesters")
                && answer.text.contains("set rpc.tlsServerName")
        }
        try eventually(within: 60, "warnings in \(distributor.log)") {
            let log = distributor.wholeLog
            return log.contains("a certificate ends soon")
                && log.contains("row-level security does not apply")
        }
        #expect(try distributor.stop() == 0)
        let knowing = try EngramProcess(
            .distributor,
            common + end + ["--rpc-tls-server-name", "ingester.engram"]
        )
        try knowing.start()
        #expect(try knowing.stop() == 0)
        #expect(try ingester.stop() == 0)
    }

    @Test func `an ingester does not start if other machines could reach it without TLS`() throws {
        let folder = try ScratchFolder("tls")
        let program = try RunningProgram(
            command: [
                try Executable.ingester.path, "--rpc-listen", ":\(try LoopbackPort.free())",
                "--store-url", try LoopbackPort.absentDatabase(), "--data-directory",
                folder.file("data"),
            ],
            environment: [:],
            log: folder.file("log")
        )
        #expect(try program.exitStatus() == 78)
        let log = folder.tail(of: "log")
        for key in [
            "rpc.listen", "rpc.tlsCertificateFile", "rpc.tlsKeyFile", "rpc.tlsTrustRootsFile",
            "rpc.plaintext",
        ] {
            #expect(log.contains(key), "\(log)")
        }
    }

    @Test(arguments: [Executable.distributor, .querier, .ingester])
    func `an invalid TLS file is refused with the name of its key, and status 78`(
        executable: Executable
    ) throws {
        let authority = try TestAuthority()
        let end = try authority.issue("engram")
        try "nothing".write(toFile: end.key, atomically: true, encoding: .utf8)
        let folder = try ScratchFolder("tls")
        let program = try RunningProgram(
            command: [
                try executable.path, "--check-config", "--store-url",
                try LoopbackPort.absentDatabase(),
            ] + Self.arguments(end, authority),
            environment: [:],
            log: folder.file("log")
        )
        #expect(try program.exitStatus() == 78)
        let log = folder.tail(of: "log")
        #expect(
            log.contains("rpc.tlsKeyFile") && log.contains("has no valid private key"),
            "\(log)"
        )
    }

    private static func arguments(
        _ issued: TestAuthority.Issued,
        _ authority: TestAuthority
    ) -> [String] {
        [
            "--rpc-tls-certificate-file", issued.certificate, "--rpc-tls-key-file", issued.key,
            "--rpc-tls-trust-roots-file", authority.trustRoots,
        ]
    }

    /// Writes one sample through each distributor, and reads them from each querier.
    private static func writeAndRead(_ cluster: LocalCluster, _ round: Int) throws {
        let time = Moment.now
        for (number, distributor) in cluster.distributors.enumerated() {
            var body = WriteRequestEncoder()
            body.add(
                ["__name__": "rounds", "by": "\(number)", "round": "\(round)"],
                timestamp: time,
                value: Double(round)
            )
            let answer = try distributor.send(HTTPRequest.push(body).tenant(tenant))
            #expect(answer.status == 204, "\(answer.text)")
        }
        for querier in cluster.queriers {
            let found = try querier.queries(tenant: tenant)
                .instant("rounds{round=\"\(round)\"}", at: time)
            #expect(found.count == 2, "\(querier.log)")
        }
    }
}
