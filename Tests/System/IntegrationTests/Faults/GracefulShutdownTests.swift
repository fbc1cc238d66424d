import ProcessSupport
import TestSupport
import Testing

extension IntegrationTests {
    @Suite struct GracefulShutdownTests {}
}

extension IntegrationTests.GracefulShutdownTests {
    @Test func `after SIGTERM under load the process exits with 0, and nothing is lost`() throws {
        let engram = try EngramProcess.single(keepsPort: true)
        var writers = (0..<3).map { number in
            LoadWriter(
                name: "s\(number)",
                start: Moment.windowBorder - 60_000,
                ports: [engram.port]
            )
        }
        for round in 0..<4 {
            for index in writers.indices { try writers[index].sendOne() }
            let appended = "engram_ingester_samples_appended_total"
            let before = try engram.metric(appended)
            let stop = StopFlag()
            defer { stop.set() }
            let running = writers.map { writer in
                Background { () -> LoadWriter in
                    var writer = writer
                    // Writes are refused with 503 while the process stops.
                    _ = writer.run(until: stop)
                    return writer
                }
            }
            try eventually(within: 60, "load") { try engram.metric(appended) > before + 1000 }
            engram.terminate()
            let status = try engram.exitStatus()
            stop.set()
            writers = try running.map { try $0.join() }
            #expect(status == 0, "round \(round): \(engram.log)")
            try engram.start()
            for writer in writers {
                let faults = try writer.faults(in: engram.queries())
                #expect(faults.isEmpty, "round \(round), \(writer.name)")
                #expect(!writer.acknowledged.isEmpty)
            }
        }
    }

    @Test func `after SIGTERM the process says so, and serves requests until the delay is over`()
        throws
    {
        let engram = try EngramProcess.single(["--http-drain-delay", "10s"])
        let (kept, idle) = (
            try HTTPConnection(port: engram.port), try HTTPConnection(port: engram.port)
        )
        let query = HTTPRequest.get("/api/v1/query", [("query", "1")])
        #expect(try kept.send(query).headers["connection"] != "close")
        let start = ContinuousClock.now
        engram.terminate()
        try eventually(within: 60, "a probe that fails") {
            try engram.send(.get("/-/ready")).text == "process: stopping\n"
        }
        // The response on the open connection tells the client to close it, and a new connection is still accepted.
        let last = try kept.send(query)
        #expect(last.status == 200 && last.headers["connection"] == "close")
        #expect(try engram.send(query).status == 200)
        #expect(try engram.exitStatus() == 0)
        #expect(ContinuousClock.now - start >= .seconds(10))
        #expect(throws: TestSupportError.self) { try idle.send(query) }
    }

    @Test func `after SIGINT an idle process exits with 0`() throws {
        let engram = try EngramProcess.single()
        engram.interrupt()
        #expect(try engram.exitStatus() == 0)
    }

    @Test func `an address in use is an error, not a crash`() throws {
        let engram = try SharedServers.engram()
        let folder = try ScratchFolder("second")
        let second = try RunningProgram(
            command: [
                try Executable.engram.path, "--http-listen", "127.0.0.1:\(engram.port)",
                "--data-directory", folder.file("data"),
            ],
            log: folder.file("log")
        )
        #expect(try second.exitStatus() == 1)
        #expect(folder.tail(of: "log").contains("\(engram.port)"))
    }

    @Test func `a second process on the same data directory is refused`() throws {
        let engram = try EngramProcess.single()
        let folder = try ScratchFolder("second")
        let second = try RunningProgram(
            command: [
                try Executable.engram.path, "--http-listen", "127.0.0.1:0",
                "--data-directory", engram.folder.file("data"),
            ],
            log: folder.file("log")
        )
        #expect(try second.exitStatus() == 1)
        #expect(engram.isRunning)
    }
}
