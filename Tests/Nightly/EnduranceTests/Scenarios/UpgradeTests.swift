import Foundation
import ProcessSupport
import TestSupport
import Testing

private let released = ProcessInfo.processInfo.environment["ENGRAM_TEST_RELEASED"]

extension EnduranceTests {
    @Suite(
        .enabled(if: released != nil, "needs the last release; run make test-upgrade"),
        .timeLimit(.minutes(10))
    )
    struct UpgradeTests {}
}

extension EnduranceTests.UpgradeTests {
    @Test(arguments: [false, true])
    func `the last release is replaced one process at a time`(isReversed: Bool) throws {
        let cluster = try LocalCluster(releasedFolder: released)
        var load = ClusterLoad(cluster, tenant: "a")
        try load.run(requests: 10)
        try cluster.flush()
        let order = cluster.queriers + cluster.ingesters + cluster.distributors
        for process in isReversed ? order.reversed() : order {
            let stage = process.executable.rawValue
            try load.run {
                // Kill one ingester, so that the new version has to replay a log that the old version wrote.
                if process === cluster.ingesters[1] {
                    process.killNow()
                } else {
                    #expect(try process.stop() == 0)
                }
                process.releasedFolder = nil
                try cluster.start()
            }
            // The test has no load balancer, so writes may fail while a distributor is down.
            if process.executable != .distributor { try load.expectNoRefusal(stage) }
            try load.check(stage)
        }
        try cluster.flush()
        try load.check("the end")
        #expect(try cluster.sql("select count(*) from data_losses") == "0")
    }
}
