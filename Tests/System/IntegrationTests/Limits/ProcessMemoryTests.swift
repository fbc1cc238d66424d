import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension IntegrationTests {
    /// Requests that are too large for a process with little memory.
    @Suite struct ProcessMemoryTests {}
}

extension IntegrationTests.ProcessMemoryTests {
    @Test(arguments: [("4GiB", 400, "too large together"), ("256MiB", 422, "needs more memory")])
    func `regular expressions that are too large together are refused`(
        memory: String,
        status: Int,
        text: String
    ) throws {
        let engram = try EngramProcess.single(["--process-memory", memory])
        let matcher = "p=~`(\\pL|N){200}`"
        let many = Array(repeating: matcher, count: 30)
        var read = MessageWriter()
        for _ in many {
            read.message(1) { query in
                query.message(3) { matcher in
                    matcher.varint(1, 2)
                    matcher.bytes(2, "p".utf8)
                    matcher.bytes(3, "(\\pL|N){200}".utf8)
                }
            }
        }
        let answers = [
            try engram.queries().get("/api/v1/query", [("query", "m{\(matcher)}")]),
            try engram.queries().get(
                "/api/v1/query",
                [("query", "m{\(many.joined(separator: ","))}")]
            ),
            try engram.queries().get("/api/v1/series", many.map { ("match[]", "m{\($0)}") }),
            try engram.queries().get("/api/v1/rules", many.map { ("match[]", "m{\($0)}") }),
            try engram.send(.post("/api/v1/read", SnappyBlock.compress(read.bytes))),
        ]
        #expect(answers.map(\.status) == [200, status, status, status, status])
        #expect(answers.dropFirst().allSatisfy { $0.text.contains(text) })
    }

    @Test func `rule groups are refused at the share of their tenant, and can still be replaced`()
        throws
    {
        let engram = try EngramProcess.single(RuleTenant.arguments + ["--process-memory", "96MiB"])
        func post(_ name: String, as tenant: String, count: Int = 1500) throws -> HTTPAnswer {
            let rules = (0..<count).map { "{record: r\($0), expr: m}" }.joined(separator: ",")
            let group = "{name: \(name), interval: 24h, rules: [\(rules)]}"
            return try engram.send(
                .post("/prometheus/config/v1/rules/n", Array(group.utf8)).tenant(tenant)
            )
        }
        let answers = try ["a", "b", "c", "d", "a"].map { try post($0, as: "large") }
        #expect(answers.map(\.status) == [202, 202, 202, 429, 202])
        #expect(answers[3].text.contains("definitions of rules"))
        #expect(try post("a", as: "small", count: 500).status == 202)
    }

    @Test func `stalled clients do not keep the connections from others`() throws {
        let engram = try EngramProcess.single(["--http-max-connections", "20"])
        let upload = HTTPRequest(
            method: "POST",
            target: "/api/v1/query",
            body: [113],
            claimedLength: "9"
        )
        let stalled = try (0..<40).map { number in
            let connection = try HTTPConnection(port: engram.port)
            if number.isMultiple(of: 2) { try connection.write(upload.bytes) }
            return connection
        }
        // The server has to close stalled connections to make room. Otherwise this request would wait two minutes,
        // until the idle connections time out.
        #expect(try engram.send(.get("/live")).status == 200)
        extendLifetime(stalled)
    }

    @Test func `a write of more series than fit is refused for good`() throws {
        var request = WriteRequestEncoder()
        for number in 0..<70_000 {
            request.add(["__name__": "m", "n": "\(number)"], timestamp: Moment.now, value: 1)
        }
        let engram = try EngramProcess.single(["--process-memory", "200MiB"])
        #expect(try engram.send(.push(request)).status == 413)
    }

    @Test func `a write that is too large for a message to an ingester is stored`() throws {
        let cluster = try SharedServers.cluster()
        var request = WriteRequestEncoder()
        let text = (0..<10).map { ("text_\($0)", String(repeating: "x", count: 2000)) }
        for number in 0..<900 {
            request.add(
                Labels([("__name__", "m"), ("n", "\(number)")] + text),
                timestamp: Moment.now,
                value: 1
            )
        }
        let answer = try cluster.distributors[0].send(.push(request))
        #expect(answer.status == 204, "\(answer.text)")
        let queries = cluster.queriers[0].queries()
        #expect(try queries.instant("count(m) == 900", at: Moment.now).count == 1)
    }

    @Test func `with little memory a flush of many series writes smaller blocks`() throws {
        let engram = try EngramProcess.single(["--process-memory", "96MiB"])
        let now = Moment.now
        for first in stride(from: 0, to: 15_000, by: 1000) {
            var request = WriteRequestEncoder()
            for number in first..<first + 1000 {
                request.add(["__name__": "m", "n": "\(number)"], timestamp: now, value: 1)
            }
            #expect(try engram.send(.push(request)).status == 204)
        }
        try engram.flush()
        // Of the 96 MiB, 48 MiB are available for memory budgets, and one block may use a twelfth of that. At about 650
        // bytes per series, the 15,000 series need three blocks.
        #expect(try engram.metric("engram_ingester_blocks_flushed_total") == 3)
        #expect(try engram.queries().instant("count(m) == 15000", at: now).count == 1)
    }
}
