import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension EnduranceTests {
    /// The memory of a process with more large queries than it has room for.
    @Suite(.timeLimit(.minutes(10))) struct QueryMemoryTests {}
}

extension EnduranceTests.QueryMemoryTests {
    @Test func `large queries are refused within the memory, and small ones are answered`() throws {
        let engram = try EngramProcess.single(["--process-memory", "256MiB"])
        // Each series has 20 KB of labels, nearly all of which are the same in all series.
        let text = (0..<10).map { ("text_\($0)", String(repeating: "x", count: 2000)) }
        let now = Moment.now
        for first in stride(from: 0, to: 4000, by: 50) {
            var request = WriteRequestEncoder()
            for number in first..<first + 50 {
                let labels = Labels([("__name__", "long"), ("n", "\(number)")] + text)
                request.add(labels, timestamp: now, value: 1)
            }
            #expect(try engram.send(.push(request)).status == 204)
        }
        let steps = [
            ("start", QueryClient.seconds(now)), ("end", QueryClient.seconds(now + 200_000)),
            ("step", "0.02"),
        ]
        let joined = (0..<4).reduce("long") { query, _ in
            "label_join(\(query), \"n\", \"\"" + String(repeating: ", \"n\", \"text_0\"", count: 8)
                + ")"
        }
        let large = [
            ("/api/v1/query", [("query", joined.replacing("long", with: "long{n=~\"1..\"}"))]),
            ("/api/v1/query", [("query", "long")]), ("/api/v1/series", [("match[]", "long")]),
            ("/api/v1/query_range", [("query", "sum by (n) (long)")] + steps),
        ]
        let queries = engram.queries()
        let running = (large + large + large).map { path, parameters in
            Background { try queries.get(path, parameters) }
        }
        // The querier ends a query with 422, and the ingester refuses a read with 503.
        for answer in try running.map({ try $0.join() }) {
            let status = answer.text.contains("ingester is overloaded") ? 503 : 422
            #expect(
                answer.status == status && answer.text.contains("memory"),
                "\(answer.text.prefix(300))"
            )
        }
        #expect(try queries.instant("count(long)", at: now).count == 1)
        let peak = try engram.peakSize() - engram.fileSize()
        #expect(peak < 256 << 20)
    }
}
