import MetricsModel
import ProcessSupport
import RemoteWrite
import SuiteScheduling
import TestSupport
import Testing

extension IntegrationTests {
    /// How processes report their state to operators.
    @Suite(
        .tags(.startsClusters),
        .enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed")
    )
    struct SignalTests {}
}

extension IntegrationTests.SignalTests {
    private static let tenant = "signals"

    @Test func `processes are ready exactly as long as they can do their job`() throws {
        let cluster = try LocalCluster(heartbeatTimeout: "5s", frontCount: 1, ownsPostgres: true)
        let (distributor, querier) = (cluster.distributors[0], cluster.queriers[0])
        func expectReady(_ stage: String) throws {
            for process in [distributor, querier] {
                let answer = try process.send(.get("/ready"))
                #expect(answer.status == 200, "\(stage): \(answer.text)")
            }
        }
        #expect(try cluster.ingesters[0].stop() == 0)
        try expectReady("one has left")
        try cluster.ingesters[0].start()
        try cluster.awaitRing()

        cluster.ingesters[0].killNow()
        for process in [distributor, querier] {
            try eventually(within: 60, "UNHEALTHY in \(process.log)") {
                try expectReady("one is dead")
                return try process.metric("engram_ring_members", where: "\"UNHEALTHY\"") == 1
            }
            #expect(try process.send(.get("/ingester/ring")).text.contains("\"UNHEALTHY\""))
        }
        cluster.ingesters[1].killNow()
        try Self.expectFailure(
            of: distributor,
            "writes fail: 1 of 3 ingesters accept them (needed: 2, in different zones); "
                + "ingester-a: connection refused"
        )
        #expect(try Self.push(to: distributor).status == 503)
        try eventually(within: 60, "a warning in \(distributor.log)") {
            distributor.wholeLog.split(separator: "\n").contains {
                $0.contains("warning") && $0.contains("writes refused")
                    && $0.contains("reason=unavailable") && $0.contains("tenant=signals")
            }
        }
        #expect(try querier.send(.get("/ready")).status == 200)
        cluster.ingesters[2].killNow()
        try Self.expectFailure(
            of: querier,
            "queries fail: none of 3 ingesters answers; ingester-a: connection refused"
        )

        try cluster.start()
        cluster.postgres.stopImmediately()
        for process in [distributor, querier] {
            try eventually(within: 60, "an outage in \(process.log)") {
                try process.metric("engram_store_up") == 0
            }
        }
        try expectReady("the database is away")
    }

    @Test func `metrics show what will hurt`() throws {
        let engram = try EngramProcess.single([
            "--limits-max-series", "10", "--limits-ingestion-rate", "1",
        ])
        #expect(throws: TestSupportError.self) {
            try engram.metric("engram_ingester_oldest_unstored_timestamp_seconds")
        }
        let began = Double(Moment.now) / 1000
        #expect(try Self.push(to: engram).status == 204)
        #expect(try engram.send(.push([1, 2, 3])).status == 400)
        #expect(try engram.queries().get("/api/v1/query", [("query", "up{")]).status == 400)

        let usage = "engram_ingester_limit_usage_ratio"
        #expect(try engram.metric(usage, where: "limit=\"max_series_per_user\"") == 0.2)
        #expect(try engram.metric("engram_distributor_limit_usage_ratio") > 0)
        #expect(try engram.metric("engram_distributor_request_duration_seconds_count") == 2)
        #expect(try engram.metric("engram_distributor_in_flight_requests") == 0)
        let oldest = try engram.metric("engram_ingester_oldest_unstored_timestamp_seconds")
        #expect(abs(oldest - began) < 60)
        for path in ["/api/v1/push", "/prometheus/api/v1/query"] {
            let requests = "path=\"\(path)\",status=\"400\""
            #expect(try engram.metric("engram_http_requests_total", where: requests) == 1)
        }
        try eventually(within: 60, "the store") {
            (try? engram.metric("engram_store_clock_offset_seconds")) != nil
        }
        #expect(try engram.metric("engram_store_up") == 1)
        #expect(try abs(engram.metric("engram_store_clock_offset_seconds")) < 1)
        try engram.flush()
        #expect(throws: TestSupportError.self) {
            try engram.metric("engram_ingester_oldest_unstored_timestamp_seconds")
        }
        #expect(try engram.stop() == 0)
    }

    private static func push(to process: EngramProcess) throws -> HTTPAnswer {
        var body = WriteRequestEncoder()
        for number in 0..<2 {
            body.add(["__name__": "m", "n": "\(number)"], timestamp: Moment.now, value: 1)
        }
        return try process.send(HTTPRequest.push(body).tenant(tenant))
    }

    private static func expectFailure(of process: EngramProcess, _ reason: String) throws {
        try eventually(within: 60, "\(reason) in \(process.log)") {
            let answer = try process.send(.get("/ready"))
            return answer.status == 503 && answer.text.contains(reason)
        }
    }
}
