import ProcessSupport
import TestSupport
import Testing

extension IntegrationTests {
    @Suite struct ConnectionLimitTests {}
}

extension IntegrationTests.ConnectionLimitTests {
    @Test(arguments: [([], 128), (["--http-max-connections", "100"], 100)] as [([String], Int)])
    func `clients beyond the limit wait, and the process keeps files for itself`(
        flags: [String],
        limit: Int
    ) throws {
        let engram = try EngramProcess(
            .engram,
            flags,
            prefix: ["/usr/bin/prlimit", "--nofile=200:256"]
        )
        try engram.start()
        #expect(try engram.metric("process_max_fds") == 256)

        let known = try HTTPConnection(port: engram.port)
        #expect(try known.send(.get("/live")).status == 200)
        var idle = try (0..<250).map { _ in try HTTPConnection(port: engram.port) }
        let waiting = try HTTPConnection(port: engram.port)
        try waiting.write(Array("GET /live HTTP/1.1\r\nHost: localhost\r\n\r\n".utf8))
        try eventually(within: 30, "the limit is reached") {
            // Keep using `known`, because the server would close it if it were idle.
            try known.send(.get("/live")).isSuccess
                && engram.wholeLog.contains("connections=\(limit)")
        }

        let files = try known.send(.get("/metrics")).text.split(separator: "\n")
            .first { $0.hasPrefix("process_open_fds ") }
            .flatMap { Int($0.dropFirst("process_open_fds ".count)) }
        #expect((limit..<limit + 64).contains(try #require(files)))
        #expect(try known.send(.post("/ingester/flush")).status == 204)
        idle.removeAll()
        #expect(try waiting.readAnswer().status == 200)
    }
}
