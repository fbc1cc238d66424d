import JSONCoding
import MetricsModel
import Testing
import Traffic

/// Two histories of a mesh have different true counts but the same series, so no count is right for both.
///
/// The caller's pod `web-1` and the destination's pod `cart-1` are scraped. The caller's pod `web-2` is not a scrape
/// target, so it has no `up` series either.
@Suite struct AmbiguousSeriesTests {
    private typealias Input = ServiceReportTests

    private struct Request {
        /// The time in seconds relative to ``MeshNode/end``.
        let second: Int
        let pod: String
        /// The destination's response code for each attempt; the caller's proxy reports only the last one.
        let codes: [String]
    }

    /// The five minutes in which attempts fail.
    private static let outage: Range<Int> = (-2399)..<(-2099)

    /// Two hours of requests, in which `web-1` sends one request every ten seconds.
    ///
    /// - Parameter attempts: Gets the second of such a request. It returns the response codes of that request, and
    ///   those of each request that `web-2` sends at the same time.
    private func history(
        _ attempts: (Int) -> (scraped: [String], unscraped: [[String]])
    ) -> [Request] {
        var requests: [Request] = []
        for second in stride(from: -7190, through: 0, by: 10) {
            let (scraped, unscraped) = attempts(second)
            requests.append(Request(second: second, pod: "web-1", codes: scraped))
            for codes in unscraped {
                requests.append(Request(second: second, pod: "web-2", codes: codes))
            }
        }
        return requests
    }

    /// The true numbers of requests and failures in the last hour.
    private func truth(of requests: [Request]) -> [Int] {
        let recent = requests.filter { $0.second > -3600 }
        return [recent.count, recent.filter { $0.codes.last == "503" }.count]
    }

    /// The series of the scraped pods, whose counters also include requests from before the history.
    private func series(of requests: [Request]) -> [Input.Series] {
        let source: Labels = ["pod": "web-1", "reporter": "source"]
        let destination: Labels = ["pod": "cart-1", "reporter": "destination"]
        var events: [Labels: [Double]] = [:]
        for request in requests {
            let second = Double(request.second)
            for code in request.codes {
                events[destination.setting("response_code", to: code), default: []].append(second)
            }
            if request.pod == "web-1", let code = request.codes.last {
                events[source.setting("response_code", to: code), default: []].append(second)
            }
        }
        var all: [Input.Series] = []
        for (labels, seconds) in events.sorted(by: { $0.key < $1.key }) {
            let counter = Input.series(labels) { scrape in
                let count = seconds.filter { $0 <= scrape }.count
                return 1e6 + Double(count)
            }
            all.append(counter)
        }
        let up = Input.series { _ in 1 }
        for pod in ["web-1", "cart-1"] {
            let labels: Labels = ["__name__": "up", "pod": pod]
            all.append((labels: labels, samples: up.samples))
        }
        return all
    }

    /// Checks that two histories have the same series, and returns a node that stores these series.
    private func nodeWithSeries(of first: [Request], and second: [Request]) async throws -> MeshNode
    {
        let (one, other) = (series(of: first), series(of: second))
        #expect(one.count == other.count)
        for (left, right) in zip(one, other) {
            #expect(left.labels == right.labels)
            #expect(left.samples.timestamps == right.samples.timestamps)
            #expect(left.samples.values == right.samples.values)
        }
        let node = MeshNode()
        try await node.write(one)
        return node
    }

    @Test func `the failures of an unscraped pod look like retries, and are shown as such`()
        async throws
    {
        let failing = history { (["200"], Self.outage.contains($0) ? [["503"]] : []) }
        let retrying = history { (Self.outage.contains($0) ? ["503", "200"] : ["200"], []) }
        #expect(truth(of: failing) == [390, 30])
        #expect(truth(of: retrying) == [360, 0])
        let node = try await nodeWithSeries(of: failing, and: retrying)
        let overview = try await node.report()
        #expect(overview.row("cart")?.counts == [360, 0])
        #expect(overview.text(of: "warnings") == "")
        let cart = try await node.report(Party(.workload, name: "cart", namespace: "shop"))
        #expect(cart["retried"]?.number == 30)
        #expect(cart.heading.contains("failed and were probably retried"))
    }

    @Test
    func `failures beside the successes of an unscraped pod may be retries, and have a warning`()
        async throws
    {
        let failing = history { (["200"], Self.outage.contains($0) ? [["200"], ["503"]] : []) }
        let retrying = history {
            Self.outage.contains($0) ? (["503", "200"], [["200"]]) : (["200"], [])
        }
        #expect(truth(of: failing) == [420, 30])
        #expect(truth(of: retrying) == [390, 0])
        let report = try await nodeWithSeries(of: failing, and: retrying).report()
        #expect(report.row("cart")?.counts == [405, 15])
        #expect(report.text(of: "warnings").contains("failures that were retried may count too"))
    }

    /// A proxy also retries a successful attempt if the response is lost on its way back.
    @Test func `a few successes of an unscraped pod look like retries after lost responses`()
        async throws
    {
        let succeeding = history { (["200"], $0.isMultiple(of: 1200) ? [["200"]] : []) }
        let retrying = history { ($0.isMultiple(of: 1200) ? ["200", "200"] : ["200"], []) }
        #expect(truth(of: succeeding) == [363, 0])
        #expect(truth(of: retrying) == [360, 0])
        let report = try await nodeWithSeries(of: succeeding, and: retrying).report()
        #expect(report.row("cart")?.counts == [360, 0])
    }
}
