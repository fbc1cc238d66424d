import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension IntegrationTests {
    /// Settings of queries that only a whole process applies.
    @Suite struct QuerySettingTests {}
}

extension IntegrationTests.QuerySettingTests {
    private static let hour: Int64 = 3_600_000

    @Test func `samples before a tenant's lookback are left out, and stay stored`() throws {
        let now = Moment.now
        let engram = try EngramProcess.single(["--limits-max-query-lookback", "2h"])
        var body = WriteRequestEncoder()
        body.add(["__name__": "up", "job": "old"], timestamp: now - 3 * Self.hour, value: 1)
        body.add(["__name__": "up", "job": "new"], timestamp: now - Self.hour, value: 1)
        #expect(try engram.send(.push(body)).status == 204)
        let warning = "max_query_lookback hides"
        func mentions(in process: EngramProcess, range: String = "4h") throws -> [String] {
            let response = try process.queries().get("/api/v1/query", [("query", "up[\(range)]")])
            return ["new", "old", warning].filter { response.text.contains("\"" + $0) }
        }
        #expect(try mentions(in: engram) == ["new", warning])
        #expect(try mentions(in: engram, range: "90m") == ["new"])
        for path in ["series", "labels", "label/job/values", "export"] {
            for hours: Int64 in [1, 4] {
                let start = "\((now - hours * Self.hour) / 1000)"
                let response = try engram.queries().get(
                    "/api/v1/\(path)",
                    [("match[]", "up"), ("start", start)]
                )
                let text = response.text + (response.headers["x-engram-warning"] ?? "")
                #expect(
                    response.status == 200 && text.contains(warning) == (hours > 2),
                    "\(path): \(text)"
                )
            }
        }
        try engram.flush()
        #expect(try mentions(in: engram) == ["new", warning])
        #expect(try engram.stop() == 0)
        let unlimited = try EngramProcess.single(dataDirectory: engram.folder.file("data"))
        #expect(try mentions(in: unlimited) == ["new", "old"])
        #expect(try unlimited.stop() == 0 && !engram.isRunning)
    }

    @Test func `a slow query is logged with what took the time, and with its dashboard`() throws {
        let engram = try EngramProcess.single(["--querier-slow-query", "1ms"])
        // A third of a million steps take longer than that on every machine.
        let query = "sum_over_time(vector(time())[4d:1s])"
        let request = HTTPRequest.get("/prometheus/api/v1/query", [("query", query)])
            .with("X-Dashboard-Uid", "mesh").with("X-Panel-Id", "7")
        #expect(try engram.send(request).status == 200)
        try eventually(within: 60, "the line in the log") { engram.log.contains("slow query") }
        let line = try #require(
            engram.log.split(separator: "\n").first { $0.contains("slow query") }
        )
        for part in [
            query, "tenant=anonymous", "dashboard=mesh", "panel=7", "duration=", "queued=", "cpu=",
            "samples=",
        ] {
            #expect(line.contains(part), "\(line)")
        }
    }
}
