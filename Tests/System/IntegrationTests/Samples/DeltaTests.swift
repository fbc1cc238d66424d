import ProcessSupport
import SuiteScheduling
import TestSupport
import Testing

extension IntegrationTests {
    /// Deltas of OpenTelemetry in a cluster.
    @Suite(.tags(.startsClusters)) struct DeltaTests {}
}

extension IntegrationTests.DeltaTests {
    @Test func `deltas count once through all distributors, after crashes and in blocks`() throws {
        let cluster = try LocalCluster()
        let first = Moment.now / 1000 * 1000 - 600_000
        func send(_ minutes: [Int64]) throws {
            for (turn, minute) in minutes.enumerated() {
                let request = Self.request(from: first + minute * 60_000, growth: 1 << minute)
                let answer = try cluster.distributors[turn % 2].send(request.tenant("a"))
                #expect(answer.status == 200 && answer.text == "{}", "\(answer.text)")
            }
        }
        func expect(_ total: Int, _ stage: String) throws {
            for query in [
                "increase(jobs_total[9m])", "sum(rate(jobs_total[512s])) * 512",
                "increase(wait_count[9m])", "histogram_count(sum(increase(size[9m])))",
            ] {
                let found = try cluster.queriers[0].queries(tenant: "a")
                    .instant(query, at: first + 450_000)
                #expect(found.map { $0.value?.text } == ["\(total)"], "\(stage): \(query)")
            }
        }
        try send([0, 2, 2, 1])
        try expect(7, "in memory")

        for ingester in cluster.ingesters { ingester.killNow() }
        try cluster.start()
        try cluster.awaitConnections(tenant: "probe")
        try send([2, 4])
        try expect(23, "after a crash")

        try cluster.flush()
        try expect(23, "in blocks")
        try send([3, 1, 4])
        try expect(31, "repeated after a flush")
        try cluster.flush()
        try expect(31, "in several blocks")
    }

    /// A counter and both kinds of histograms that have grown in one minute.
    private static func request(from start: Int64, growth: Int) -> HTTPRequest {
        let times =
            #""startTimeUnixNano":"\#(start)000000","timeUnixNano":"\#(start + 60_000)000000""#
        let body = """
            {"resourceMetrics":[{"scopeMetrics":[{"metrics":[
              {"name":"jobs","sum":{"aggregationTemporality":1,"isMonotonic":true,
               "dataPoints":[{\(times),"asInt":\(growth)}]}},
              {"name":"wait","histogram":{"aggregationTemporality":1,
               "dataPoints":[{\(times),"count":\(growth),"bucketCounts":[\(growth),0],"explicitBounds":[1]}]}},
              {"name":"size","exponentialHistogram":{"aggregationTemporality":1,
               "dataPoints":[{\(times),"count":\(growth),"positive":{"bucketCounts":[\(growth)]}}]}}]}]}]}
            """
        return HTTPRequest.post("/otlp/v1/metrics", Array(body.utf8))
            .with("Content-Type", "application/json")
    }
}
