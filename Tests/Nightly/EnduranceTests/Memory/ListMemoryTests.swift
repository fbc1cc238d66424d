import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension EnduranceTests {
    /// The memory of a cluster while many clients ask for all of a tenant's long label values.
    @Suite(
        .timeLimit(.minutes(30)),
        .enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed")
    )
    struct ListMemoryTests {}
}

extension EnduranceTests.ListMemoryTests {
    @Test func `no process passes its memory, whatever read sixteen clients repeat`() throws {
        let memory = ["--process-memory", "256MiB"]
        let cluster = try LocalCluster(memory, queriers: memory, ingesters: memory, frontCount: 1)
        var random = SeededGenerator(seed: FuzzSettings.current(seed: 54).seed)
        for _ in 0..<36 {
            var request = WriteRequestEncoder()
            for _ in 0..<500 {
                let value = String(
                    decoding: random.bytes(count: 2000).map { 97 + $0 % 26 },
                    as: UTF8.self
                )
                request.add(["__name__": "m", "v": value], timestamp: Moment.now, value: 1)
            }
            #expect(try cluster.distributors[0].send(.push(request).tenant("a")).status == 204)
        }
        let reads = [
            "label/v/values": [], "status/tsdb": [], "series": [("match[]", "m")],
            "search/label_values": [("label", "v")], "query": [("query", "count by (v) (m)")],
        ]
        let queries = cluster.queriers[0].queries(tenant: "a")
        for isFlushed in [false, true] {
            if isFlushed { try cluster.flush() }
            for (path, parameters) in reads {
                let clients = (0..<16).map { _ in
                    Background {
                        try (0..<3).map { _ in try queries.get("/api/v1/" + path, parameters) }
                    }
                }
                // The order of the requests decides which of them get memory, so check only the reason of each failure.
                for answer in try clients.flatMap({ try $0.join() }) where !answer.isSuccess {
                    #expect(answer.text.lowercased().contains("memory"), "\(path): \(answer.text)")
                }
            }
            #expect(try queries.get("/api/v1/label/v/values", [("limit", "1")]).status == 200)
        }
        for process in cluster.all {
            #expect(try process.peakSize() - process.fileSize() < 256 << 20)
        }
    }
}
