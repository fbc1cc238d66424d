import Foundation
import ProcessSupport
import TestSupport
import Testing

extension IntegrationTests {
    @Suite struct ConfigurationTests {}
}

extension IntegrationTests.ConfigurationTests {
    @Test(arguments: [Executable.engram, .distributor, .ingester, .querier])
    func `an unknown key in the file is named, and the process exits with 78`(
        executable: Executable
    ) throws {
        let end = try run(executable, file: "limits:\n  lateWindow: 24h\n  lateWindoww: 24h\n")
        #expect(end.status == 78)
        #expect(end.output.contains("limits.lateWindoww"), "\(end.output)")
    }

    @Test(arguments: [
        ("ENGRAM_LIMITS_LATE_WINDOWW", "24h", "ENGRAM_LIMITS_LATE_WINDOWW"),
        ("ENGRAM_LIMITS_LATE_WINDOW", "one day", "limits.lateWindow"),
        ("ENGRAM_HTTP_LISTEN", "nowhere", "http.listen"),
        ("ENGRAM_INGESTER_BLOCK_DURATION", "7h", "ingester.blockDuration"),
        ("ENGRAM_INGESTER_WAL_SYNC", "sometimes", "ingester.walSync"),
        ("ENGRAM_RING_REPLICATION_FACTOR", "3", "ring.replicationFactor"),
    ])
    func `a wrong variable is named, and the process exits with 78`(
        name: String,
        value: String,
        named: String
    ) throws {
        let end = try run(.engram, environment: [name: value])
        #expect(end.status == 78)
        #expect(end.output.contains(named), "\(end.output)")
    }

    @Test func `values that contradict each other are named`() throws {
        let end = try run(
            .ingester,
            ["--ring-heartbeat-interval", "30s", "--ring-heartbeat-timeout", "40s"]
                + ["--store-url", try LoopbackPort.absentDatabase()]
        )
        #expect(end.status == 78)
        #expect(end.output.contains("heartbeat"), "\(end.output)")
    }

    @Test(arguments: [Executable.engram, .distributor, .ingester, .querier])
    func `an unknown flag is named, and the process exits with 64`(executable: Executable) throws {
        let end = try run(executable, ["--limits-late-windoww", "24h"])
        #expect(end.status == 64)
        #expect(end.output.contains("--limits-late-windoww"), "\(end.output)")
    }

    @Test func `a process of a cluster without a store names the missing key`() throws {
        let end = try run(.querier)
        #expect(end.status == 78)
        #expect(end.output.contains("store.url"), "\(end.output)")
    }

    @Test func `flags override variables, and variables override the file`() throws {
        let file = "querier:\n  lookbackDelta: 1m\n  maxSamples: 1111\n  maxConcurrent: 3\n"
        let end = try run(
            .engram,
            ["--check-config", "--querier-lookback-delta", "3m"],
            environment: [
                "ENGRAM_QUERIER_LOOKBACK_DELTA": "2m", "ENGRAM_QUERIER_MAX_SAMPLES": "2222",
            ],
            file: file
        )
        #expect(end.status == 0)
        for line in ["lookbackDelta: 3m", "maxSamples: 2222", "maxConcurrent: 3"] {
            #expect(end.output.contains(line), "\(end.output)")
        }
    }

    @Test(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    func `passwords are masked by --check-config and by /config`() throws {
        let secret = "pa55-w0rd"
        // The server accepts any password.
        let url = try ThrowawayPostgres.shared.get().freshDatabase()
            .replacingOccurrences(of: "engram@", with: "engram:\(secret)@")
        let check = try run(.querier, ["--check-config", "--store-url", url])
        #expect(check.status == 0)
        #expect(check.output.contains("postgres://engram:"), "\(check.output)")
        #expect(!check.output.contains(secret))

        let querier = try EngramProcess(.querier, ["--store-url", url])
        try querier.launch()
        // Without an ingester the process does not become ready.
        try eventually(within: 60, "configuration") {
            (try? querier.send(.get("/config")))?.status == 200
        }
        let answer = try querier.send(.get("/config"))
        #expect(answer.text.contains("postgres://engram:"), "\(answer.text)")
        #expect(!answer.text.contains(secret))
        #expect(!querier.log.contains(secret))
        #expect(try querier.stop() == 0)
    }

    @Test func `a store that cannot be reached causes no hang, and its password is not printed`()
        throws
    {
        let port = try LoopbackPort.free()
        let querier = try EngramProcess(
            .querier,
            ["--store-url", "postgres://engram:pa55-w0rd@127.0.0.1:\(port)/none"]
        )
        try querier.launch()
        try eventually(within: 60, "an answer: \(querier.log)") {
            (try? querier.send(.get("/ready")))?.status == 503
        }
        #expect(!querier.log.contains("pa55-w0rd"))
        #expect(try querier.stop() == 0)
    }

    /// Runs a program that ends by itself.
    private func run(
        _ executable: Executable,
        _ arguments: [String] = [],
        environment: [String: String] = [:],
        file: String? = nil
    ) throws -> (status: Int32, output: String) {
        let folder = try ScratchFolder("configuration")
        var arguments = arguments
        if let file {
            try folder.write(file, to: "engram.yaml")
            arguments += ["--config", folder.file("engram.yaml")]
        }
        let program = try RunningProgram(
            command: [try executable.path] + arguments,
            environment: environment,
            log: folder.file("log")
        )
        let status = try program.exitStatus()
        return (status, try String(contentsOfFile: folder.file("log"), encoding: .utf8))
    }
}
