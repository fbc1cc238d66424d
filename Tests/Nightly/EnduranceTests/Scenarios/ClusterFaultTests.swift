import Foundation
import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension EnduranceTests {
    @Suite(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    struct ClusterFaultTests {}
}

extension EnduranceTests.ClusterFaultTests {
    private static let tenant = "faults"

    @Test(.timeLimit(.minutes(10)))
    func `an ingester that hangs delays neither writes nor queries`() throws {
        let cluster = try LocalCluster()
        var load = ClusterLoad(cluster, tenant: Self.tenant)
        try load.run(atLeast: 0.5)
        let victim = cluster.ingesters[2]
        victim.pause()
        // Four seconds are enough for distributors to notice the hang, but less than the heartbeat timeout.
        try load.run(atLeast: 4)
        try load.expectNoRefusal("while one hangs")
        try load.check("one hangs")
        let before = load.acknowledgedCount
        try load.run(atLeast: 0.5)
        try load.expectNoRefusal("while one is known to hang")
        #expect(load.acknowledgedCount > before)
        victim.resume()
        try cluster.awaitRing()
        try load.check("it goes on")
    }

    @Test(.timeLimit(.minutes(10)))
    func `without a quorum no write is acknowledged, and no query is incomplete`() throws {
        let cluster = try LocalCluster()
        var load = ClusterLoad(cluster, tenant: Self.tenant)
        try load.run(atLeast: 0.3)
        for ingester in cluster.ingesters.dropFirst() { ingester.killNow() }

        var body = WriteRequestEncoder()
        let time = Moment.now
        for number in 0..<20 {
            let labels = Labels([("__name__", "refused"), ("number", String(number))])
            body.add(labels, timestamp: time, value: 1)
        }
        let write = try cluster.send(HTTPRequest.push(body).tenant(Self.tenant))
        #expect(write.status == 503, "\(write.status) \(write.text)")
        #expect(write.headers["retry-after"] != nil)
        #expect(!write.text.isEmpty)
        for querier in cluster.queriers {
            let answer = try querier.queries(tenant: Self.tenant).get(
                "/api/v1/query",
                [("query", "count(count_over_time(load[5h]))")]
            )
            #expect(answer.status == 503, "\(answer.text)")
            #expect(answer.text.contains(#""errorType":"unavailable""#), "\(answer.text)")
        }

        try cluster.start()
        try load.check("all back")
        #expect(try cluster.send(HTTPRequest.push(body).tenant(Self.tenant)).status == 204)
    }

    @Test(.timeLimit(.minutes(10)))
    func `without the database writes continue, and all samples are stored later`() throws {
        let cluster = try LocalCluster(ownsPostgres: true)
        var load = ClusterLoad(cluster, tenant: Self.tenant)
        try load.run(atLeast: 0.3)
        try cluster.flush()
        try load.run(atLeast: 0.3)
        try load.check("before")

        cluster.postgres.stopImmediately()
        try load.run(atLeast: 1)
        try load.expectNoRefusal("without the database")
        let before = load.acknowledgedCount
        sleepSeconds(2)
        try load.run(atLeast: 0.5)
        try load.expectNoRefusal("without the database for a while")
        #expect(load.acknowledgedCount > before)
        for querier in cluster.queriers {
            // The catalog cannot be read, and an incomplete answer is not allowed.
            let answer = try querier.queries(tenant: Self.tenant).get(
                "/api/v1/query",
                [("query", "count_over_time(load[5h])")]
            )
            #expect(answer.status == 503, "\(answer.text)")
            #expect(answer.text.contains(#""errorType":"unavailable""#), "\(answer.text)")
        }
        let flush = try cluster.ingesters[0].send(.post("/ingester/flush"))
        #expect(flush.status == 503)
        #expect(!flush.text.isEmpty)
        for process in cluster.all { #expect(process.isRunning) }

        try cluster.postgres.startAgain()
        try cluster.awaitRing()
        try eventually(within: 60, "answers after the outage", every: 0.3) {
            (try? load.check("back")) != nil
        }
        try eventually(within: 60, "a flush after the outage", every: 0.3) {
            (try? cluster.flush()) != nil
        }
        try load.check("flushed after the outage")
        #expect(Set(try cluster.stop()) == [0])
        try cluster.start()
        try load.check("restarted")
    }
}
