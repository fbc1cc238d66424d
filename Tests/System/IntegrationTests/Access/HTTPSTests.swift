import ProcessSupport
import TestSupport
import Testing

extension IntegrationTests {
    /// The HTTP server with TLS, as curl sees it.
    @Suite(.enabled(if: TestAuthority.unavailableReason == nil, "openssl is not installed"))
    struct HTTPSTests {}
}

extension IntegrationTests.HTTPSTests {
    /// A process with TLS.
    private struct Server {
        let authority: TestAuthority
        let issued: TestAuthority.Issued
        let folder: ScratchFolder
        let address: String
        private let program: RunningProgram

        /// - Parameter checksClients: Whether clients need a certificate.
        init(checksClients: Bool = false) throws {
            address = "127.0.0.1:\(try LoopbackPort.free())"
            authority = try TestAuthority()
            issued = try authority.issue("engram")
            folder = try ScratchFolder("engram")
            var flags = [
                "--http-listen", address, "--data-directory", folder.file("data"),
                "--telemetry-self-monitoring-interval", "0",
                "--http-tls-certificate-file", issued.certificate,
                "--http-tls-key-file", issued.key,
            ]
            if checksClients { flags += ["--http-tls-trust-roots-file", authority.trustRoots] }
            program = try RunningProgram(
                command: [try Executable.engram.path] + flags,
                log: folder.file("log")
            )
            let own = checksClients ? ownCertificate : []
            try eventually(within: 60, "readiness: \(folder.tail(of: "log"))") {
                (try? get("/ready", own)) != nil
            }
        }

        /// Options with which curl shows a certificate.
        var ownCertificate: [String] { ["--cert", issued.certificate, "--key", issued.key] }

        /// Version, status, and received and announced size of a response.
        func get(
            _ path: String,
            _ options: [String] = [],
            trusting authority: TestAuthority? = nil
        ) throws -> [Substring] {
            let format = "%{http_version} %{http_code} %{size_download} %header{content-length}"
            return try Command.run(
                ["curl", "-sS", "--max-time", "60", "-o", "/dev/null", "-w", format]
                    + ["--cacert", (authority ?? self.authority).trustRoots]
                    + options + ["https://\(address)\(path)"]
            ).split(separator: " ")
        }
    }

    @Test func `responses arrive whole, by HTTP/2 if the client offers it`() throws {
        let server = try Server()
        // 50,000 points, 1.4 MB.
        let path = "/prometheus/api/v1/query?query=vector(1.2345678)%5B50000s:1s%5D"
        for (options, version) in [
            (["--http2"], "2"), (["--http1.1"], "1.1"),
            (["--http1.1", "-H", "Connection: close"], "1.1"),
        ] {
            for _ in 0..<3 {
                let response = try server.get(path, options)
                try #require(response.count == 4, "\(response)")
                #expect(response[0] == version && response[1] == "200")
                #expect(response[2] == response[3] && response[2].count == 7)
            }
        }
        #expect(throws: (any Error).self, "without TLS") {
            try Command.run(["curl", "-sS", "--max-time", "5", "http://\(server.address)/ready"])
        }
    }

    @Test func `long URLs are read over HTTP/2 once the client knows that they may be sent`() throws
    {
        let server = try Server()
        // curl itself sends at most 64 KiB.
        let value = String(repeating: "x", count: 60_000)
        let paths = ["/ready", "/api/v1/series?match%5B%5D=up%7Bjob=%22\(value)%22%7D"]
        let statuses = try Command.run(
            ["curl", "-sS", "--max-time", "60", "--http2", "--cacert", server.authority.trustRoots]
                + ["-w", "%{http_version} %{http_code} "]
                + paths.flatMap { ["-o", "/dev/null", "https://\(server.address)\($0)"] }
        )
        #expect(statuses == "2 200 2 200 ")
    }

    @Test func `a changed certificate is used without a restart`() throws {
        let server = try Server()
        let next = try TestAuthority("next")
        try next.issue("next").replace(server.issued)
        try eventually(within: 60, "the new certificate") {
            (try? server.get("/ready", trusting: next)) != nil
        }
        #expect(throws: (any Error).self) { try server.get("/ready") }
    }

    @Test func `with trust roots, clients need a certificate`() throws {
        let server = try Server(checksClients: true)
        for version in ["--http2", "--http1.1"] {
            #expect(try server.get("/ready", [version] + server.ownCertificate)[1] == "200")
            #expect(throws: (any Error).self) { try server.get("/ready", [version]) }
        }
        let foreign = try TestAuthority("foreign").issue("client")
        #expect(throws: (any Error).self) {
            try server.get("/ready", ["--cert", foreign.certificate, "--key", foreign.key])
        }
    }
}
