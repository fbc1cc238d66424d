import ProcessSupport
import TestSupport
import Testing

extension EnduranceTests {
    /// Stops and restarts of ingesters by a supervisor that sees only their `/ready` endpoint.
    @Suite(.timeLimit(.minutes(10))) struct RolloutTests {}
}

extension EnduranceTests.RolloutTests {
    @Test func `ingesters that are all told to stop at once leave one after the other`() throws {
        let cluster = try LocalCluster(
            ingesters: ["--ring-leave-timeout", "5m"],
            pollInterval: "1s"
        )
        var load = ClusterLoad(cluster, tenant: "a")
        try load.run {
            var old = cluster.ingesters
            for ingester in old { ingester.terminate() }
            try eventually(within: 120, "the end of all", every: 0.2) {
                try expectAnswers(of: cluster)
                for ingester in old where !ingester.isRunning {
                    #expect(try ingester.exitStatus() == 0)
                    try ingester.launch()
                    old.removeAll { $0 === ingester }
                }
                return old.isEmpty
            }
        }
        try load.expectNoRefusal("restart")
        try cluster.start()
        try load.check("restart")
        #expect(cluster.ingesters.count { $0.wholeLog.contains("waiting until the ring can") } >= 2)

        // Once no distributor or querier is running, the ingesters do not wait for the five-minute leave timeout.
        for process in cluster.all { process.terminate() }
        #expect(try cluster.all.allSatisfy { try $0.exitStatus(within: 60) == 0 })
    }

    @Test func `an ingester that has never reached the database ends at once`() throws {
        let ingester = try EngramProcess(
            .ingester,
            [
                "--store-url", "postgres://engram@127.0.0.1:\(try LoopbackPort.free())/engram",
                "--rpc-listen", "127.0.0.1:\(try LoopbackPort.free())", "--ring-leave-timeout",
                "5m",
            ]
        )
        try ingester.launch()
        try eventually(within: 30, "a failed registration") {
            ingester.wholeLog.contains("ring cannot be written")
        }
        #expect(try ingester.stop(within: 20) == 0, "\(ingester.log)")
    }

    private func expectAnswers(of cluster: LocalCluster) throws {
        for querier in cluster.queriers {
            let answer = try querier.queries(tenant: "a").get("/api/v1/query", [("query", "up")])
            #expect(answer.status == 200, "\(answer.text)")
        }
    }
}
