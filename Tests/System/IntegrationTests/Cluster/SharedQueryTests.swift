import MetricsModel
import ProcessSupport
import RemoteWrite
import SuiteScheduling
import TestSupport
import Testing

extension IntegrationTests {
    /// Large queries on the two queriers of a cluster.
    @Suite(
        .tags(.startsClusters),
        .enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed")
    )
    struct SharedQueryTests {}
}

extension IntegrationTests.SharedQueryTests {
    @Test func `the answer is the same while the other querier helps, hangs and is dead`() throws {
        let cluster = try LocalCluster(queriers: ["--querier-large-query-samples", "1000"])
        try cluster.awaitConnections(tenant: "other")
        let now = Moment.now
        var body = WriteRequestEncoder()
        for number in 0..<200 {
            body.add(
                ["__name__": "load", "number": "\(number)"],
                timestamp: now,
                value: 1 / Double(number + 1)
            )
        }
        #expect(try cluster.send(HTTPRequest.push(body).tenant("a")).status == 204)
        let (first, second) = (cluster.queriers[0], cluster.queriers[1])
        func sum(_ more: [(String, String)] = []) throws -> String {
            let parameters = [("query", "sum(load)"), ("time", QueryClient.seconds(now))] + more
            let text = try first.queries(tenant: "a").get("/api/v1/query", parameters).text
            return try #require(text.firstMatch(of: /"value":\[[^\]]*\]/).map { String($0.output) })
        }
        func parts(_ outcome: String) throws -> Double {
            try first.metric("engram_querier_shared_parts_total", where: outcome)
        }
        // A query that allows a partial response is never split between queriers.
        let expected = try sum([("partial_response", "1")])
        #expect(try parts("delivered") == 0)
        try eventually(within: 60, "a part was delivered: \(first.log)") {
            #expect(try sum() == expected)
            return try parts("delivered") > 0
        }
        let takenBack = try parts("taken_back")
        second.pause()
        #expect(try sum() == expected)
        #expect(try parts("taken_back") > takenBack)
        #expect(first.wholeLog.contains("did not deliver its part"))
        second.killNow()
        #expect(try sum() == expected)
    }
}
