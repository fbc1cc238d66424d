import ProcessSupport
import SuiteScheduling
import TestSupport
import Testing

extension IntegrationTests {
    @Suite(.tags(.startsClusters)) struct StartTimestampTests {}
}

/// Start timestamps of remote write 2.0, and the queries that they change.
extension IntegrationTests.StartTimestampTests {
    private static let tenant = "started"
    private static let features = ["--limits-promql-features", "use-start-timestamps"]
    /// Milliseconds between samples.
    private static let step: Int64 = 15_000
    private static let sampleCount = 20
    /// The index of the first sample after the restart of the process that exposes `load_total`.
    private static let restart = 10

    /// Returns a write request with series that have start timestamps, and with similar series that have none.
    ///
    /// `load_total` is a counter whose process restarts halfway, although its value never falls. The counter
    /// `new_total` and the histogram `latency` have one sample per series. The series with `kind="created"` has its
    /// start timestamp on the series instead of on the sample.
    private static func request(at first: Int64) -> SymbolWriter {
        var writer = SymbolWriter()
        let times = (0..<sampleCount).map { first + Int64($0) * step }
        for (kind, hasStarts) in [("started", true), ("plain", false)] {
            writer.series(
                [("__name__", "load_total"), ("kind", kind)],
                times.enumerated().map { index, time in
                    let began = index < restart ? first - 1000 : times[restart] - 5000
                    return (time, Double(100 * (index + 1)), hasStarts ? began : 0)
                },
                kind: 1,
                help: "Load."
            )
        }
        let last = times[sampleCount - 1]
        writer.series([("__name__", "new_total"), ("kind", "started")], [(last, 7, last - 9000)])
        writer.series([("__name__", "new_total"), ("kind", "plain")], [(last, 7, 0)])
        writer.series([("__name__", "new_total"), ("kind", "created")]) { series in
            series.started(last, 8, 0)
            series.number(6, UInt64(last - 9000))
        }
        writer.series([("__name__", "latency")]) {
            $0.startedHistogram(last, count: 5, start: last - 9000)
        }
        return writer
    }

    /// The result of a query by the label `kind`.
    private static func answer(
        _ expression: String,
        at time: Int64,
        of client: QueryClient
    ) throws -> [String: String] {
        let series = try client.instant(expression, at: time)
        return Dictionary(
            uniqueKeysWithValues: series.map { ($0.metric["kind"] ?? "", $0.value?.text ?? "") }
        )
    }

    private static func check(_ client: QueryClient, first: Int64, _ what: String) throws {
        let last = first + Int64(sampleCount - 1) * step
        #expect(
            try answer("resets(load_total[10m])", at: last, of: client)
                == ["started": "1", "plain": "0"],
            "\(what)"
        )
        // Start timestamps reveal the reset. The increase then counts the whole first value after the reset, not only
        // its difference from the previous sample.
        let growth = try answer("increase(load_total[5m])", at: last, of: client)
            .compactMapValues { Double($0) }
        #expect((growth["started"] ?? 0) > (growth["plain"] ?? 0) + 900, "\(what): \(growth)")
        // One sample is enough if its start is known.
        #expect(
            try answer("increase(new_total[1m])", at: last, of: client)
                == ["started": "7", "created": "8"],
            "\(what)"
        )
        #expect(
            try answer("histogram_count(increase(latency[1m]))", at: last, of: client)
                == ["": "5"],
            "\(what)"
        )
    }

    @Test func `start timestamps are used from memory and blocks, also after kill -9`() throws {
        let engram = try EngramProcess.single(Self.features)
        let first = Moment.windowBorder + 60_000
        let answer = try engram.send(.push(Self.request(at: first)))
        try #require(answer.status == 204, "\(answer.text)")
        #expect(answer.samplesWritten == 2 * Self.sampleCount + 3)
        #expect(answer.headers["x-prometheus-remote-write-histograms-written"] == "1")
        #expect(answer.headers["x-prometheus-remote-write-exemplars-written"] == "0")
        try Self.check(engram.queries(), first: first, "from memory")
        engram.killNow()
        try engram.start()
        try Self.check(engram.queries(), first: first, "after a kill")
        // A repeated request changes nothing.
        #expect(try engram.send(.push(Self.request(at: first))).status == 204)
        try Self.check(engram.queries(), first: first, "after a second try")
        try engram.flush()
        try Self.check(engram.queries(), first: first, "from blocks")
        #expect(try engram.stop() == 0)
        try engram.start()
        try Self.check(engram.queries(), first: first, "after a restart")
        #expect(try engram.queries().metadata("load_total")["load_total"]?.first?.help == "Load.")
    }

    @Test(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    func `start timestamps are used in a cluster, from replicas and blocks`() throws {
        let cluster = try LocalCluster(queriers: Self.features, frontCount: 1)
        let first = Moment.windowBorder + 60_000
        let request = HTTPRequest.push(Self.request(at: first)).tenant(Self.tenant)
        let answer = try cluster.distributors[0].send(request)
        try #require(answer.status == 204, "\(answer.text)")
        let clients = cluster.queriers.map { $0.queries(tenant: Self.tenant) }
        for client in clients { try Self.check(client, first: first, "from memory") }
        cluster.ingesters[1].killNow()
        try cluster.ingesters[1].start()
        for client in clients { try Self.check(client, first: first, "after a kill") }
        for ingester in cluster.ingesters { try ingester.flush() }
        for client in clients { try Self.check(client, first: first, "from blocks") }
    }

    @Test func `without the feature start timestamps are stored, and change no result`() throws {
        let engram = try SharedServers.engram()
        let first = Moment.windowBorder + 60_000
        let last = first + Int64(Self.sampleCount - 1) * Self.step
        #expect(try engram.send(.push(Self.request(at: first))).status == 204)
        for expression in ["resets(load_total[10m])", "increase(load_total[5m])"] {
            let found = try Self.answer(expression, at: last, of: engram.queries())
            #expect(found["started"] == found["plain"] && found.count == 2)
        }
    }
}
