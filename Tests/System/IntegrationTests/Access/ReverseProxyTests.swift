import Foundation
import ProcessSupport
import SuiteScheduling
import TestSupport
import Testing

extension IntegrationTests {
    /// A cluster behind nginx, with TLS on both sides of the proxy.
    @Suite(
        .tags(.startsClusters),
        .enabled(if: TestAuthority.unavailableReason == nil, "openssl is not installed"),
        .enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"),
        .enabled(if: NginxProcess.isInstalled, "nginx is not installed"),
        .enabled(if: PrometheusProcess.isInstalled, "prometheus is not installed")
    )
    struct ReverseProxyTests {}
}

extension IntegrationTests.ReverseProxyTests {
    /// A distributor or querier with a certificate; it does not check clients.
    private static func secure(
        _ executable: Executable,
        _ cluster: LocalCluster,
        _ issued: TestAuthority.Issued,
        _ authority: TestAuthority
    ) throws -> EngramProcess {
        let process = try EngramProcess(
            executable,
            [
                "--store-url", cluster.storeURL, "--ring-poll-interval", "300ms",
                "--http-tls-certificate-file", issued.certificate,
                "--http-tls-key-file", issued.key,
            ]
        )
        try process.launch()
        try eventually(within: 60, "readiness: \(process.log)") {
            let options = ["-sSf", "--max-time", "5", "--cacert", authority.trustRoots]
            let address = "https://127.0.0.1:\(process.port)/ready"
            return (try? Command.run(["curl"] + options + [address])) != nil
        }
        return process
    }

    @Test func `Prometheus, promtool and curl use a cluster through nginx with TLS`() throws {
        let authority = try TestAuthority()
        // nginx compares names only, never addresses.
        let issued = try authority.issue("engram", alternativeNames: "IP:127.0.0.1,DNS:engram")
        let cluster = try LocalCluster(frontCount: 0)
        let distributor = try Self.secure(.distributor, cluster, issued, authority)
        let querier = try Self.secure(.querier, cluster, issued, authority)
        let nginx = try NginxProcess(
            server: """
                ssl_certificate \(issued.certificate);
                ssl_certificate_key \(issued.key);
                proxy_ssl_trusted_certificate \(authority.trustRoots);
                proxy_ssl_verify on;
                proxy_ssl_name engram;
                proxy_set_header X-Scope-OrgID team-a;
                location /api/v1/push { proxy_pass https://127.0.0.1:\(distributor.port); }
                location / { proxy_pass https://127.0.0.1:\(querier.port)/prometheus/; }
                """,
            isSecure: true
        )
        let prometheus = try PrometheusProcess(
            targets: [],
            receivers: [nginx.port],
            trustRoots: authority.trustRoots
        )
        try prometheus.start()

        let address = "https://127.0.0.1:\(nginx.port)"
        let curl = ["curl", "-sS", "--max-time", "60", "--cacert", authority.trustRoots]
        try eventually(within: 60, "samples: \(prometheus.log) \(distributor.log)", every: 0.3) {
            let answer = try Command.run(curl + ["\(address)/api/v1/query?query=up"])
            return answer.contains(#""job":"prometheus""#)
        }
        let trust = "SSL_CERT_FILE=\(authority.trustRoots)"
        let found = try Command.run(
            ["env", trust, "promtool", "query", "instant", address, "up"]
        )
        #expect(
            found.hasPrefix(#"up{instance="127.0.0.1:\#(prometheus.port)", job="prometheus"} => 1"#)
        )
        // 50,000 points, 1.4 MB.
        let long = "\(address)/api/v1/query?query=vector(1.2345678)%5B50000s:1s%5D"
        let format = ["-o", "/dev/null", "-w", "%{http_code} %{size_download}"]
        for version in ["--http1.0", "--http1.1"] {
            let result = try Command.run(curl + [version] + format + [long]).split(separator: " ")
            #expect(result.first == "200" && (result.last.flatMap { Int($0) } ?? 0) > 1_000_000)
        }
        try prometheus.stop()
    }
}
