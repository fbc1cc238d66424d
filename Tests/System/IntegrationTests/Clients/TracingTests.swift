import Glibc
import MetricsModel
import ProcessSupport
import RemoteWrite
import SuiteScheduling
import TestSupport
import Testing

extension IntegrationTests {
    /// The traces that processes send about themselves.
    @Suite(.tags(.startsClusters)) struct TracingTests {}
}

extension IntegrationTests.TracingTests {
    private static let writeTrace = "11111111111111111111111111111111"
    private static let queryTrace = "22222222222222222222222222222222"
    private static let caller = "3333333333333333"
    private static let push = "POST /api/v1/push"
    private static let get = "GET /prometheus/api/v1/query"
    private static let openMetrics = "application/openmetrics-text;version=1.0.0,text/plain;q=0.5"

    private static func write(at times: [Int64]) -> HTTPRequest {
        var body = WriteRequestEncoder()
        for time in times { body.add(["__name__": "up"], timestamp: time, value: 1) }
        return HTTPRequest.push(body).with("b3", "\(writeTrace)-\(caller)-1")
    }

    private static func query(_ text: String) -> HTTPRequest {
        HTTPRequest.get("/prometheus/api/v1/query", [("query", text)])
            .with("traceparent", "00-\(queryTrace)-\(caller)-01")
    }

    @Test func `writes, flushes, merges, queries and rules of one process are traces`() throws {
        let (receiver, rules) = (try TraceReceiver(), try ScratchFolder("rules"))
        let group = "{name: g, interval: 1s, rules: [{record: one, expr: vector(1)}]}"
        try rules.write("groups: [\(group)]", to: "a.yml")
        let engram = try EngramProcess(
            .engram,
            [
                "--rules-directory", rules.path, "--compactor-interval", "1s",
                "--querier-slow-query", "1ms",
            ],
            environment: [
                "OTEL_EXPORTER_ZIPKIN_ENDPOINT": receiver.url, "OTEL_SERVICE_NAME": "store",
                "OTEL_TRACES_SAMPLER": "parentbased_always_on",
            ]
        )
        try engram.start()
        // Two windows of a day that is over.
        let day = (Moment.now / 86_400_000 - 4) * 86_400_000
        #expect(try engram.send(Self.write(at: [day, day + 10_800_000])).status == 204)
        try receiver.awaitSpan(Self.push, "replicate", "sync log", in: Self.writeTrace)
        let request = try receiver.awaitSpan(Self.push, in: Self.writeTrace)
        #expect(request.parentId == Self.caller && request.localEndpoint["serviceName"] == "store")
        #expect(request.tags["http.response.status_code"] == "204")

        try engram.flush()
        let insert = try receiver.awaitSpan("flush", "store block", "store", "INSERT")
        #expect(insert.tags["db.system.name"] == "sqlite")
        try receiver.awaitSpan("merge", "store", "INSERT")
        try receiver.awaitSpan("evaluate rule group", "evaluate rule", "query", "evaluate")
        try receiver.awaitSpan("evaluate rule group", "evaluate rule", "replicate")

        // A third of a million steps are slow on every machine.
        let slow = "count_over_time(up[6d]) + scalar(sum_over_time(vector(time())[4d:1s]))"
        #expect(try engram.send(Self.query(slow)).status == 200)
        try receiver.awaitSpan(
            Self.get,
            "query",
            "fetch",
            "read blocks",
            "store",
            "SELECT",
            in: Self.queryTrace
        )
        #expect(
            try receiver.awaitSpan(Self.get, "query", in: Self.queryTrace).tags["engram.query.text"]
                == slow
        )
        #expect(engram.wholeLog.contains("trace_id=\(Self.queryTrace)"))

        let page = try engram.send(.get("/metrics").with("Accept", Self.openMetrics)).text
        for name in ["distributor_request", "querier_query", "ingester_flush", "compactor_"] {
            let lines = page.split(separator: "\n").filter { $0.hasPrefix("engram_" + name) }
            #expect(lines.contains { $0.contains(" # {trace_id=") }, "\(name)")
        }
        #expect(try !engram.send(.get("/metrics")).text.contains("trace_id"))
        let exemplars = HTTPRequest.get(
            "/prometheus/api/v1/query_exemplars",
            [("query", "{job=\"engram\"}")]
        )
        try eventually(within: 60, "stored exemplar", every: 0.5) {
            try engram.send(exemplars).text.contains(Self.writeTrace)
        }
        #expect(try engram.stop() == 0)
        let statements = receiver.spans.compactMap { $0.tags["db.query.text"] }
        #expect(!statements.contains { $0.contains("anonymous") })
        // The requests to the receiver have no spans.
        #expect(!receiver.spans.contains { $0.name == "POST" })
    }

    @Test(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    func `a write and a query of a cluster are one trace each, down to the statement`() throws {
        let receiver = try TraceReceiver()
        let flags = [
            "--tracing-endpoint", receiver.url, "--tracing-format", "zipkin",
            "--tracing-sample-ratio", "0",
        ]
        let cluster = try LocalCluster(flags, queriers: flags, ingesters: flags, frontCount: 1)
        try cluster.awaitConnections(tenant: "probe")
        #expect(try cluster.send(Self.write(at: [Moment.now]).tenant("team-a")).status == 204)
        let write = "engram.Ingester/Write"
        try receiver.awaitSpan(
            Self.push,
            "replicate",
            write,
            write,
            "sync log",
            in: Self.writeTrace
        )
        try eventually(within: 60, "spans of all ingesters") {
            Set(
                receiver.spans.filter { $0.name == "sync log" }.map {
                    $0.tags["service.instance.id"]
                }
            ).count == 3
        }
        try cluster.flush()
        #expect(try cluster.queriers[0].send(Self.query("up").tenant("team-a")).status == 200)
        let read = "engram.Ingester/Read"
        let call = try receiver.awaitSpan(Self.get, "query", "fetch", "read ingesters", read, read)
        #expect(call.localEndpoint["serviceName"] == "engram-ingester")
        #expect(call.tags["engram.tenant"] == "team-a")
        let select = try receiver.awaitSpan(
            Self.get,
            "query",
            "fetch",
            "read blocks",
            "store",
            "SELECT"
        )
        #expect(select.tags["db.system.name"] == "postgresql")
        let statements = receiver.spans.compactMap { $0.tags["db.query.text"] }
        #expect(
            statements.contains { $0.contains("$1") }
                && !statements.contains { $0.contains("team-a") }
        )
        #expect(Set(receiver.spans.map(\.traceId)) == [Self.writeTrace, Self.queryTrace])
    }

    @Test func `a receiver that hangs holds up neither requests nor the stop`() throws {
        // The kernel accepts the connection and buffers the request, but the test never reads from the socket.
        let port = try LoopbackPort.free()
        var listener = pollfd(fd: try LoopbackPort.listen(port), events: Int16(POLLIN), revents: 0)
        defer { close(listener.fd) }
        let engram = try EngramProcess.single([
            "--tracing-endpoint", "http://127.0.0.1:\(port)", "--tracing-timeout", "5m",
        ])
        #expect(try engram.send(Self.query("1")).status == 200)
        try eventually(within: 60, "request to the receiver") { poll(&listener, 1, 0) == 1 }
        #expect(try engram.send(Self.query("2")).status == 200)
        #expect(try engram.stop() == 0)
        #expect(engram.log.contains("spans dropped not_delivered=6 "), "\(engram.log)")
    }

    @Test func `a protocol that is not supported is a warning, and leaves the metrics as they are`()
        throws
    {
        let engram = try EngramProcess.single(environment: [
            "OTEL_EXPORTER_OTLP_ENDPOINT": "http://127.0.0.1:\(try LoopbackPort.free())",
            "OTEL_EXPORTER_OTLP_PROTOCOL": "grpc",
        ])
        #expect(engram.wholeLog.contains("grpc is not supported, so no traces are sent"))
        let answer = try engram.send(.get("/metrics").with("Accept", Self.openMetrics))
        #expect(answer.headers["content-type"] == "text/plain; version=0.0.4; charset=utf-8")
    }
}
