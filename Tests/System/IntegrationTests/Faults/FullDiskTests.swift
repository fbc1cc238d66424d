import ProcessSupport
import SuiteScheduling
import TestSupport
import Testing

extension IntegrationTests {
    @Suite(
        .tags(.startsClusters),
        .enabled(if: SmallDisk.isPossible, "the machine allows no mount of a small disk")
    )
    struct FullDiskTests {}
}

extension IntegrationTests.FullDiskTests {
    @Test
    func
        `a full disk stops writes with a reason, loses nothing, and writes go on once there is room`()
        throws
    {
        // Room for three segments: a killed process leaves one at its full size, and the next needs another. The
        // database is on another disk.
        let disk = try SmallDisk(megabytes: 200)
        let folder = try ScratchFolder("full-disk")
        let engram = try EngramProcess.single(
            ["--store-url", "sqlite:" + folder.file("engram.db")],
            dataDirectory: disk.path + "/data",
            keepsPort: true
        )
        var writer = LoadWriter(name: "w", start: Moment.windowBorder, ports: [engram.port])
        #expect(writer.run(until: StopFlag(), atMost: 20) == nil)
        var refusal: HTTPAnswer?
        try eventually(within: 60, "a failure of the log") {
            try breakLog(of: engram, on: disk)
            refusal = writer.run(until: StopFlag(), atMost: 1)
            return try refusal != nil && engram.metric("engram_ingester_wal_failures_total") >= 1
        }
        let refused = try #require(refusal)
        #expect(refused.status == 503)
        #expect(refused.text.contains("No space left on device"))
        try eventually(within: 60, "a probe that fails") {
            let probe = try engram.send(.get("/ready"))
            return probe.status == 503 && probe.text.contains("No space left on device")
        }
        #expect(try writer.faults(in: engram.queries()).isEmpty)
        try disk.makeRoom()
        try eventually(within: 60, "writes") {
            writer.run(until: StopFlag(), atMost: 1) == nil
        }
        #expect(writer.run(until: StopFlag(), atMost: 20) == nil)
        try engram.waitUntilReady(within: 60)
        engram.killNow()
        try engram.start()
        #expect(try writer.faults(in: engram.queries()).isEmpty)
        #expect(engram.log.contains("log is written again"))
    }

    @Test(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    func `an ingester with a full disk is READONLY in the ring, and ACTIVE once there is room`()
        throws
    {
        let disk = try SmallDisk(megabytes: 200)
        let cluster = try LocalCluster(dataDirectories: ["b": disk.path + "/data"], frontCount: 1)
        var load = ClusterLoad(cluster, tenant: "disk")
        try load.run(requests: 5)
        try load.run {
            try eventually(within: 60, "READONLY in \(cluster.ingesters[1].log)", every: 0.2) {
                try breakLog(of: cluster.ingesters[1], on: disk)
                return
                    (try? cluster.queriers[0].metric("engram_ring_members", where: "\"READONLY\""))
                    == 1
            }
            try cluster.awaitRing(1, "READONLY")
        }
        // The two others are a quorum.
        try load.run(requests: 5)
        try load.expectNoRefusal("while one disk is full")
        try load.check("while one disk is full")
        try disk.makeRoom()
        try cluster.awaitRing()
        try load.run(requests: 5)
        try load.expectNoRefusal("with room again")
        try load.check("with room again")
    }

    /// Makes the log begin a segment for which there is no room; callers repeat this until the log has failed.
    ///
    /// The flush frees the space that the old segment had reserved. The disk is therefore filled a second time, or else
    /// the log would recover within a second.
    private func breakLog(of process: EngramProcess, on disk: SmallDisk) throws {
        try disk.fill()
        _ = try process.send(.post("/ingester/flush"))
        try disk.fill()
    }
}
