import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension IntegrationTests {
    @Suite(.enabled(if: PrometheusProcess.isInstalled, "prometheus is not installed"))
    struct CompareTests {}
}

/// `engram compare` between Engram and the Prometheus that writes to it.
extension IntegrationTests.CompareTests {
    @Test func `two servers with the same samples agree, and a difference is named`() throws {
        let engram = try EngramProcess.single()
        let prometheus = try PrometheusProcess(targets: [], receivers: [engram.port])
        try prometheus.start()
        func newestSample(after time: Int64) throws -> Int64 {
            var newest: Int64 = 0
            try eventually(within: 60, "samples: \(prometheus.log)", every: 0.3) {
                let found = try engram.queries().instant("up[1m]", at: Moment.now)
                newest = found.first?.values?.last?.timestamp ?? 0
                return newest > time
            }
            return newest
        }
        // The queries reach back 4 s from a whole second.
        let wanted = try newestSample(after: 0) + 5000
        _ = try newestSample(after: wanted)
        let folder = try ScratchFolder("compare")
        try folder.write(
            """
            \u{feff}up\r
            sum by (job) (max_over_time(up[4s]))\r
            {"query":"prometheus_tsdb_head_series","start":\(wanted / 1000 - 2),"end":\(wanted / 1000),"step":1}
            sum(
            """,
            to: "queries"
        )
        let servers = [
            "compare", "--url", "http://127.0.0.1:\(engram.port)", "--with",
            "http://127.0.0.1:\(prometheus.port)", "--time", "\(wanted / 1000)",
        ]
        let equal = try CommandRun(servers + ["--queries", folder.file("queries")])
        #expect(equal.status == 0, "\(equal.text)")
        #expect(equal.text.contains("4 queries: 3 agree, 0 differ"), "\(equal.text)")

        var other = WriteRequestEncoder()
        other.add(["__name__": "up", "job": "other"], timestamp: wanted - 1, value: 1)
        #expect(try engram.send(.push(other)).status == 204)
        // Without `--queries`, the command repeats the queries that the first server has recently answered. Send that
        // server a query whose result differs between the two servers.
        _ = try engram.queries().instant("count(up)", at: wanted)
        let different = try CommandRun(servers)
        #expect(different.status == 1)
        #expect(
            different.text.contains("{}: at \(wanted / 1000): 2 in A, 1 in B"),
            "\(different.text)"
        )
        try prometheus.stop()
        let gone = try CommandRun(servers)
        #expect(gone.status == 1 && gone.text.contains("connection refused"), "\(gone.text)")
    }
}
