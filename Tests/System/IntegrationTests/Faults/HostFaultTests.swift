import Foundation
import MetricsModel
import ProcessSupport
import RemoteWrite
import SuiteScheduling
import TestSupport
import Testing

extension IntegrationTests {
    /// Ingesters on hosts that come and go as pods do.
    @Suite(
        .tags(.startsClusters),
        .enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed")
    )
    struct HostFaultTests {}
}

extension IntegrationTests.HostFaultTests {
    private static let tenant = "hosts"
    /// Flags that shorten the write timeout, because an ingester waits at least that long before it closes a log gap.
    private static let quickGaps = ["--distributor-push-timeout", "1s"]

    @Test func `an ingester at the address of a dead one does not count as two`() throws {
        let cluster = try LocalCluster(frontCount: 1)
        let (a, b, c) = (cluster.ingesters[0], cluster.ingesters[1], cluster.ingesters[2])
        b.killNow()
        try Self.write(cluster)
        a.killNow()
        a.swapAddress(with: b)
        try b.start()
        try Self.write(cluster)
        c.killNow()

        let answer = try Self.query(cluster.queriers[0])
        #expect(answer.status == 503, "\(answer.text)")
        #expect(try Self.push(to: cluster.distributors[0]).status == 503)

        try cluster.start()
        try Self.expect(2, in: cluster.queriers[0])
    }

    @Test func `an ingester with an empty disk counts as missing until the others have flushed`()
        throws
    {
        let cluster = try LocalCluster(ingesters: Self.quickGaps, frontCount: 1)
        let (a, b, c) = (cluster.ingesters[0], cluster.ingesters[1], cluster.ingesters[2])
        a.killNow()
        try Self.write(cluster)
        try a.start()
        // Only `b` and `c` have the sample. Once `b` has lost its disk, the only copy is on `c`, which is down.
        c.killNow()
        b.killNow()
        try b.loseDisk()
        try b.start()
        #expect(try b.metric("engram_ingester_log_gap") == 1)
        try eventually(within: 60, "a refusal for the new disk") {
            let answer = try Self.query(cluster.queriers[0])
            try #require(answer.status == 503, "\(answer.text)")
            return answer.text.contains("its log has lost")
        }
        let doctor = try CommandRun.doctor(["--store-url", cluster.storeURL])
        #expect(doctor.text.contains("ingester-b came back with a new, damaged or outdated log"))

        // The ingester remembers the gap across a restart.
        b.killNow()
        try b.start()
        #expect(try b.metric("engram_ingester_log_gap") == 1)

        try c.start()
        try eventually(within: 120, "a closed gap in \(b.log)", every: 0.2) {
            try b.metric("engram_ingester_log_gap") == 0
        }
        c.killNow()
        try Self.expect(1, in: cluster.queriers[0])
    }

    @Test func `an ingester with an older copy of its disk counts as missing`() throws {
        let cluster = try LocalCluster(ingesters: Self.quickGaps, frontCount: 1)
        let (a, b, c) = (cluster.ingesters[0], cluster.ingesters[1], cluster.ingesters[2])
        let snapshot = try Snapshot(of: "data", in: b)
        a.killNow()
        try Self.write(cluster)
        try a.start()
        try eventually(within: 60, "a newer stamp in the ring") {
            let newer = "instance = 'ingester-b' and log_stamp > \(snapshot.time)"
            let query = "select count(*) from ring_members where \(newer)"
            return try cluster.sql(query) == "1"
        }
        c.killNow()
        try snapshot.restore()
        #expect(try b.metric("engram_ingester_log_gap") == 1)
        #expect(try Self.query(cluster.queriers[0]).status == 503)
        try c.start()
        try Self.expect(1, in: cluster.queriers[0])
    }

    @Test func `a single engram whose database is an older copy says so`() throws {
        let engram = try EngramProcess.single()
        #expect(try engram.stop() == 0)
        let snapshot = try Snapshot(of: "data/engram.db", in: engram)
        #expect(try Self.push(to: engram).status == 204)
        #expect(try engram.stop() == 0)
        try snapshot.restore()
        try Self.expectLoss(
            in: engram,
            store: ["--data-directory", engram.folder.file("data")],
            cause: "the database went back"
        )
    }

    @Test func `samples that are lost with all disks are said until an operator acknowledges it`()
        throws
    {
        let cluster = try LocalCluster(ingesters: Self.quickGaps, frontCount: 1)
        try Self.write(cluster)
        for ingester in cluster.ingesters { ingester.killNow() }
        for ingester in cluster.ingesters { try ingester.loseDisk() }
        try cluster.start()
        try Self.expectLoss(in: cluster.queriers[0], store: ["--store-url", cluster.storeURL])
    }

    @Test func `a single engram that has lost its log says so`() throws {
        let engram = try EngramProcess.single()
        #expect(try Self.push(to: engram).status == 204)
        engram.killNow()
        try engram.start()
        try Self.expect(1, in: engram)
        engram.killNow()
        try FileManager.default.removeItem(atPath: engram.folder.file("data/wal"))
        try engram.start()
        try Self.expectLoss(in: engram, store: ["--data-directory", engram.folder.file("data")])
    }

    @Test func `a loss outlasts a database that goes back to before it`() throws {
        let engram = try EngramProcess.single()
        #expect(try engram.stop() == 0)
        let snapshot = try Snapshot(of: "data/engram.db", in: engram)
        #expect(try Self.push(to: engram).status == 204)
        engram.killNow()
        try FileManager.default.removeItem(atPath: engram.folder.file("data/wal"))
        try engram.start()
        try eventually(within: 60, "the loss on the disk") {
            let text = try? String(
                contentsOfFile: engram.folder.file("data/losses"),
                encoding: .utf8
            )
            return text?.contains("logs_lost") == true
        }
        #expect(try engram.stop() == 0)
        try snapshot.restore()
        let (start, end) = (snapshot.time, Moment.now)
        try eventually(within: 60, "the loss in \(engram.log)") {
            let range = [("start", QueryClient.seconds(start)), ("end", QueryClient.seconds(end))]
            return try engram.queries(tenant: Self.tenant).get("/api/v1/labels", range).text
                .contains("were lost or damaged")
        }
    }

    @Test func `a new database lacks the blocks from before the disk, and that is said`() throws {
        let postgres = try ThrowawayPostgres.shared.get()
        let url = try postgres.freshDatabase()
        let engram = try EngramProcess.single(["--store-url", url])
        #expect(try Self.push(to: engram).status == 204)
        try engram.flush()
        #expect(try engram.stop() == 0)
        try engram.loseDisk()
        try engram.start()
        try eventually(within: 60, "the cluster on the disk") {
            FileManager.default.fileExists(atPath: engram.folder.file("data/losses"))
        }
        #expect(try engram.stop() == 0)
        let name = url.split(separator: "/").last ?? ""
        try postgres.queryAsSuperuser("drop database \(name) with (force)")
        try postgres.queryAsSuperuser("create database \(name) owner engram")
        try engram.start()
        try eventually(within: 60, "the loss in \(engram.log)") {
            try Self.query(engram).text.contains("any tenant from 1970-01-01")
        }
    }

    /// A copy of a file or folder of a process.
    ///
    /// The process is killed and restarted both to take the copy and to restore it.
    private struct Snapshot {
        let process: EngramProcess
        let path: String
        let time: Int64

        init(of name: String, in process: EngramProcess) throws {
            process.killNow()
            (self.process, path, time) = (process, process.folder.file(name), Moment.now)
            try FileManager.default.copyItem(atPath: path, toPath: path + ".copy")
            try process.start()
        }

        func restore() throws {
            process.killNow()
            try FileManager.default.removeItem(atPath: path)
            try FileManager.default.moveItem(atPath: path + ".copy", toPath: path)
            try process.start()
        }
    }

    /// Checks that queries, metrics, the log and commands report a data loss until it is acknowledged.
    private static func expectLoss(
        in querier: EngramProcess,
        store: [String],
        cause: String = "were lost or damaged"
    ) throws {
        var answer = try query(querier)
        try eventually(within: 120, "an answer, but \(answer.text)") {
            answer = try query(querier)
            return answer.status == 200
        }
        #expect(
            answer.text.contains("data loss 1: samples of any tenant from 20"),
            "\(answer.text)"
        )
        let queries = querier.queries(tenant: tenant)
        // Queries of earlier times warn too, because the lost writes may have carried a client's backlog of old
        // samples.
        let earlier = [("query", "host_samples offset 1h")]
        #expect(try queries.get("/api/v1/query", earlier).text.contains("data loss 1"))
        #expect(try queries.get("/api/v1/query_exemplars", earlier).text.contains("data loss 1"))
        #expect(try queries.get("/api/v1/labels").text.contains("data loss 1"))
        let yesterday = [("query", "host_samples offset 1d")]
        #expect(try queries.get("/api/v1/query", yesterday).text.contains("arrived late"))
        try eventually(within: 60, "the loss in metrics and log") {
            try querier.metric("engram_data_losses") == 1
                && querier.log.contains("samples may be lost for good")
        }
        let listen = ["--http-listen", "127.0.0.1:\(querier.port)"]
        let doctor = try CommandRun(["doctor"] + store + listen)
        #expect(doctor.status == 1 && doctor.text.contains("Data loss 1"), "\(doctor.text)")
        #expect(try CommandRun(["losses"] + store).text.contains(cause))

        #expect(try CommandRun(["losses", "acknowledge", "9"] + store).status == 1)
        #expect(try CommandRun(["losses", "acknowledge", "1"] + store).status == 0)
        try eventually(within: 60, "an answer without a warning") {
            try !query(querier).text.contains("data loss")
                && querier.metric("engram_data_losses") == 0
        }
    }

    private static func push(
        to process: EngramProcess,
        at time: Int64 = Moment.now
    ) throws -> HTTPAnswer {
        var body = WriteRequestEncoder()
        body.add(["__name__": "host_samples"], timestamp: time, value: 1)
        return try process.send(HTTPRequest.push(body).tenant(tenant))
    }

    /// Repeats one sample until it is acknowledged.
    private static func write(_ cluster: LocalCluster) throws {
        let time = Moment.now
        try eventually(within: 60, "an acknowledged write") {
            try push(to: cluster.distributors[0], at: time).status == 204
        }
    }

    private static func query(_ querier: EngramProcess) throws -> HTTPAnswer {
        try querier.queries(tenant: tenant)
            .get("/api/v1/query", [("query", "count_over_time(host_samples[1h])")])
    }

    /// Waits for an answer, which has to have at least this many samples and no warning.
    private static func expect(_ count: Int, in querier: EngramProcess) throws {
        var answer = try query(querier)
        try eventually(within: 60, "an answer, but \(answer.text)") {
            answer = try query(querier)
            return answer.status == 200
        }
        let decoded = try JSONDecoder().decode(QueryAnswer.self, from: Data(answer.body))
        #expect(decoded.warnings == nil)
        // A refused write may be stored too.
        #expect(
            decoded.sorted.first?.value.flatMap { Int($0.text) } ?? 0 >= count,
            "\(answer.text)"
        )
    }
}
