import ClusterInterface
import Foundation
import HTTPTypes
import Ingestion
import MetricsModel
import NIOCore
import PromQL
import Querying
import TestSupport
import Testing

@testable import NetworkFixtures

/// Compares query results with the true counts of simulated processes that send their counters by OTLP.
@Suite struct SenderModelTests {
    /// One request of a process, with its count as a delta and as a total.
    private struct Report {
        let process: Int
        let birth: Int64
        let time: Int64
        let delta: Int
        let total: Int

        /// - Parameter isShared: Whether the totals of all processes have the same labels, as the deltas have.
        func send(
            by client: Client,
            isShared: Bool = false,
            scope: String = ""
        ) async throws -> String {
            let pid = #"{"key":"process.pid","value":{"intValue":\#(process)}}"#
            let times = #""timeUnixNano":\#(time)000000,"startTimeUnixNano":"#
            let json = """
                {"resourceMetrics":[{"resource":{"attributes":[
                  {"key":"service.name","value":{"stringValue":"shop"}},\(pid)]},"scopeMetrics":[{
                 "scope":{"name":"\(scope)"},"metrics":[
                 {"name":"d","sum":{"aggregationTemporality":1,"isMonotonic":true,"dataPoints":[
                  {\(times)\(time - 60_000)000000,"asInt":\(delta)}]}},
                 {"name":"h","exponentialHistogram":{"aggregationTemporality":1,"dataPoints":[
                  {\(times)\(time - 60_000)000000,"count":\(delta),"sum":0,"zeroCount":\(delta)}]}},
                 {"name":"c","sum":{"aggregationTemporality":2,"isMonotonic":true,"dataPoints":[
                  {\(times)\(birth)000000,"asInt":\(total),"attributes":[\(isShared ? "" : pid)]}]}}]}]}]}
                """
            return try await client.send(.post, "/otlp/v1/metrics", body: ByteBuffer(string: json))
            {
                $0[.contentType] = "application/json"
            }.body
        }
    }

    /// Returns the reports of eight processes that each run for one to six minutes.
    ///
    /// Most reports have timestamps at whole minutes before `TestNode.now`, and many have equal deltas.
    private static func reports(_ random: inout SeededGenerator) -> [Report] {
        (0..<8).flatMap { process in
            let offset: Int64 = Int.random(in: 0..<3, using: &random) == 0 ? 20 : 0
            let birth = TestNode.now - 60_000 * .random(in: 10...15, using: &random) + offset
            var total = 0
            return (1...Int64.random(in: 1...6, using: &random)).map { minute in
                let delta = Int.random(in: 1...2, using: &random)
                total += delta
                return Report(
                    process: process,
                    birth: birth,
                    time: birth + minute * 60_000,
                    delta: delta,
                    total: total
                )
            }
        }
    }

    @Test(arguments: 1...6 as ClosedRange<UInt64>)
    func `every sender counts once, in any order and with retries`(seed: UInt64) async throws {
        let node = TestNode()
        try await node.serve { client async throws in
            var random = SeededGenerator(seed: seed)
            let reports = Self.reports(&random)
            let repeated = reports.filter { _ in Bool.random(using: &random) }
            for report in (reports + repeated).shuffled(using: &random) {
                #expect(try await report.send(by: client) == "{}")
                if Int.random(in: 0..<20, using: &random) == 0 {
                    _ = await node.ingester.flushAll()
                }
            }
            let total = reports.reduce(0) { $0 + $1.delta }
            for (query, expected) in [
                ("increase(d_total[1h])", total), ("sum_over_time(d_total[1h])", total),
                ("round(rate(d_total[1h]) * 3600)", total),
                ("histogram_count(increase(h[1h]))", total),
                ("sum(increase(d_total{__sender__!=''}[1h]))", total),
                ("sum(last_over_time(c_total[1h]))", total), ("count(d_total offset 8m)", 1),
                ("count by (job, instance) (d_total offset 8m)", 1),
                ("count(last_over_time(d_total{__sender__!=''}[1h]))", 8),
            ] {
                let body = try await client.post("/api/v1/query", "query=" + query).body
                let values = body.matches(of: /"value":\[\d+,"(.*?)"/).map { Int($0.1) }
                #expect(values == [expected] && !body.contains("__sender__"), "\(query): \(body)")
            }
        }
    }

    /// The series has more samples than the limit allows, so only a query that does not read them succeeds.
    @Test(arguments: [("", true), ("job", true), ("job, a", true), ("job, a, b", false)])
    func `series without senders are counted by up to two labels without their samples`(
        labels: String,
        isCounted: Bool
    ) async throws {
        var limits = TenantLimits()
        limits.maxSamplesPerQuery = 3
        try await TestNode(limits: LimitsTable(defaults: limits)).serve { client async throws in
            let lines = (0..<10).map { "m 1 \(TestNode.now - 1000 * Int64($0))\n" }.reversed()
                .joined()
            _ = try await client.send(
                .post,
                "/api/v1/import/prometheus",
                body: ByteBuffer(string: lines)
            ) {
                $0[.contentType] = "text/plain"
            }
            let query = "query=count by (\(labels)) (m)"
            let body = try await client.post("/api/v1/query", query).body
            #expect(body.contains(isCounted ? #","1"]"# : "max_samples_per_query"), "\(body)")
        }
    }

    @Test(arguments: ["", "job", "job, a"])
    func `two senders of a series count once`(labels: String) async throws {
        try await TestNode().serve { client async throws in
            let lines = ["x", "y"].map {
                "m{__temporality__=\"delta\",__sender__=\"\($0)\"} 1 \(TestNode.now)\n"
            }.joined()
            _ = try await client.send(
                .post,
                "/api/v1/import/prometheus",
                body: ByteBuffer(string: lines)
            ) {
                $0[.contentType] = "text/plain"
            }
            for (selector, count) in [("m", 1), ("m{__sender__!=''}", 2)] {
                let query = "query=count by (\(labels)) (\(selector))"
                let body = try await client.post("/api/v1/query", query).body
                #expect(body.contains(#","\#(count)"]"#), "\(query): \(body)")
            }
        }
    }

    @Test func `federation and rules warn of deltas`() async throws {
        let node = TestNode()
        try await node.serve { client async throws in
            _ = try await Report(process: 1, birth: 1, time: TestNode.now, delta: 1, total: 1).send(
                by: client
            )
            let querier = Querier(
                settings: QueryingSettings(),
                directory: node,
                store: node.store,
                workers: InlineWorkers()
            )
            func result(_ text: String) async throws -> ExpressionResult {
                try await TenantQuerier(querier: querier, limits: node.limits).result(
                    of: text,
                    of: .anonymous,
                    reading: [],
                    at: TestNode.now
                )
            }
            for (name, warns) in [("d_total", true), ("c_total", false)] {
                let headers = try await client.get("/federate?match%5B%5D=\(name)").headers
                #expect(headers.contains { $0.value.contains("recorded rate") } == warns)
                #expect((try await result("sum(\(name))").recordingWarning != nil) == warns)
                #expect((try await result("delta(\(name)[5m])").warning != nil) == warns)
                #expect(try await result("sum(rate(\(name)[5m]))").recordingWarning == nil)
            }
        }
    }

    @Test func `equal deltas of two scopes both count, and a retry does not`() async throws {
        try await TestNode().serve { client async throws in
            let report = Report(process: 1, birth: 1, time: TestNode.now, delta: 5, total: 5)
            for scope in ["a", "b", "a"] { _ = try await report.send(by: client, scope: scope) }
            let answer = try await client.get("/api/v1/query?query=increase(d_total%5B1h%5D)").body
            #expect(answer.contains(#","10"]"#), "\(answer)")
        }
    }

    @Test(arguments: [([1, 2, 1], true), ([1, 2, 3, 1], true), ([1, 1, 2, 2], false)])
    func `senders that take turns are named, and a restart is not`(
        processes: [Int],
        isNamed: Bool
    ) async throws {
        try await TestNode().serve { client async throws in
            var answer = ""
            for (turn, process) in processes.enumerated() {
                let report = Report(
                    process: process,
                    birth: Int64(process),
                    time: TestNode.now + Int64(turn),
                    delta: 1,
                    total: 1
                )
                answer = try await report.send(by: client, isShared: true)
            }
            let refusals = try await client.get("/api/v1/discarded?reason=shared_series").body
            for text in [answer, refusals] {
                #expect(
                    (text.contains("add process.pid") && text.contains("c_total")) == isNamed,
                    "\(text)"
                )
            }
        }
    }

    @Test(arguments: [
        "irate(d_total[5m])", "rate(d_total[135s])", "histogram_count(rate(h[135s]))",
    ])
    func `the rate of steady senders is steady, also after another has stopped`(
        query: String
    ) async throws {
        try await TestNode().serve { client async throws in
            for process in 0..<4 {
                for minute in process == 3 ? 4...8 : 0...8 {
                    let time = TestNode.now - Int64(minute * 60_000 + process * 13_000)
                    _ = try await Report(
                        process: process,
                        birth: 1,
                        time: time,
                        delta: 60,
                        total: 1
                    ).send(by: client)
                }
            }
            let end = TestNode.now / 1000
            let body = try await client.post(
                "/api/v1/query_range",
                "query=\(query)&start=\(end - 63)&end=\(end)&step=7"
            ).body
            #expect(
                body.matches(of: /\[\d+,"(.*?)"/).map { Double($0.1) }
                    == Array(repeating: 3, count: 10),
                "\(body)"
            )
        }
    }

    /// Sends one event a second for ten minutes; the second half comes from the process `successor`.
    private static func sendSteadily(by client: Client, successor: Int) async throws {
        for minute in 0..<10 {
            let time = TestNode.now - Int64(minute * 60_000)
            _ = try await Report(
                process: minute < 5 ? successor : 0,
                birth: 1,
                time: time,
                delta: 60,
                total: 1
            )
            .send(by: client)
        }
    }

    @Test(arguments: ["irate(d_total[5m])", "rate(d_total[3m])"])
    func `a sender that replaces another leaves the rate as it is`(query: String) async throws {
        try await TestNode().serve { client async throws in
            try await Self.sendSteadily(by: client, successor: 1)
            let end = TestNode.now / 1000
            let body = try await client.post(
                "/api/v1/query_range",
                "query=round(\(query), 0.001)&start=\(end - 360)&end=\(end)&step=3"
            ).body
            #expect(Set(body.matches(of: /\[\d+,"(.*?)"/).map(\.1)) == ["1"], "\(body)")
        }
    }

    @Test func `a steady rate has a warning exactly if its window makes it wrong`() async throws {
        try await TestNode().serve { client async throws in
            try await Self.sendSteadily(by: client, successor: 0)
            for window in stride(from: 45, through: 150, by: 15) {
                for delay in stride(from: Int64(1), to: 45, by: 7) {
                    let body = try await client.post(
                        "/api/v1/query",
                        "query=rate(d_total[\(window)s])&time=\(TestNode.now / 1000 - 60 + delay)"
                    ).body
                    #expect(
                        body.contains(#","1"]"#) != body.contains("warnings"),
                        "\(window): \(body)"
                    )
                }
            }
        }
    }

    @Test(arguments: ["a", "b", "c"])
    func `senders that share one series of many are named in the end`(shared: String) async throws {
        try await TestNode().serve { client async throws in
            var answer = ""
            for turn in 0..<Int64(120) where !answer.contains("add process.pid") {
                let time = TestNode.now + (turn / 2 - 60) * 240_000
                let metrics = ((0..<40).map { "own\(turn % 2)_\($0)" } + [shared]).map {
                    #"{"name":"\#($0)","gauge":{"dataPoints":[{"timeUnixNano":\#(time)000000,"asInt":1}]}}"#
                }
                let json = """
                    {"resourceMetrics":[{"resource":{"attributes":[{"key":"process.pid","value":{"intValue":\(turn % 2)}}]},
                     "scopeMetrics":[{"metrics":[\(metrics.joined(separator: ","))]}]}]}
                    """
                answer = try await client.send(
                    .post,
                    "/otlp/v1/metrics",
                    body: ByteBuffer(string: json)
                ) {
                    $0[.contentType] = "application/json"
                }.body
            }
            #expect(answer.contains("add process.pid"))
        }
    }

    @Test func `a sender whose successor began a little earlier ends when it is overdue`()
        async throws
    {
        try await TestNode().serve { client async throws in
            for (process, age) in [(0, 127), (0, 67), (1, 9)] {
                _ = try await Report(
                    process: process,
                    birth: 1,
                    time: TestNode.now - 1000 * Int64(age),
                    delta: 60,
                    total: 1
                ).send(by: client)
            }
            #expect(
                try await client.post("/api/v1/query", "query=irate(d_total[5m])").body.contains(
                    #","1"]"#
                )
            )
        }
    }
}
