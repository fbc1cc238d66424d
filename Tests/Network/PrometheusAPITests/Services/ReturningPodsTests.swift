import Ingestion
import JSONCoding
import MetricsModel
import TestSupport
import Testing

@testable import Traffic

/// Some pods of a caller are not scraped for more than 15 minutes, while the destination is always scraped.
@Suite struct ReturningPodsTests {
    private typealias Input = ServiceReportTests

    /// The requests of one pod between two scrapes.
    private struct Requests {
        var successes = 30.0
        var failures = 0.0
        /// The number of times that the destination sees each failed request.
        var attempts = 1.0
    }

    private struct Pod {
        /// The numbers of the last scrape before the gap and of the first scrape after it.
        var gap = 0...0
        /// For each scrape, the requests since the previous one.
        var requests = Array(repeating: Requests(), count: 241)
        /// Whether the series of failures exists before the first failure.
        var hasOldFailures = true

        var failures: Double { requests.dropFirst().map(\.failures).sum }

        /// A pod with the same requests at each scrape of its gap.
        static func failing(in gap: ClosedRange<Int>, _ requests: Requests) -> Pod {
            var pod = Pod(gap: gap)
            for scrape in gap.dropFirst() where scrape <= 240 { pod.requests[scrape] = requests }
            return pod
        }
    }

    private func counter(
        _ labels: Labels,
        from start: Double,
        except gap: ClosedRange<Int> = 0...0,
        _ increase: (_ scrape: Int) -> Double
    ) -> Input.Series {
        var total = start
        return Input.series(labels) { second in
            let scrape = 240 + Int(second) / 30
            total += increase(scrape)
            let isScraped = scrape <= gap.lowerBound || scrape >= gap.upperBound
            return isScraped && total > 0 ? total : nil
        }
    }

    private func series(of pods: [Pod]) -> [Input.Series] {
        let destination: Labels = ["pod": "cart-1", "reporter": "destination"]
        var all = [
            counter(destination, from: 1e6) { at in pods.map { $0.requests[at].successes }.sum },
            counter(destination.setting("response_code", to: "503"), from: 1e4) { at in
                pods.map { $0.requests[at].failures * $0.requests[at].attempts }.sum
            },
        ]
        for (index, pod) in pods.enumerated() {
            let labels: Labels = ["pod": "web-\(index)"]
            all.append(counter(labels, from: 1e6, except: pod.gap) { pod.requests[$0].successes })
            all.append(
                counter(
                    labels.setting("response_code", to: "503"),
                    from: pod.hasOldFailures ? 1e4 : 0,
                    except: pod.gap
                ) { pod.requests[$0].failures }
            )
        }
        return all.filter { !$0.samples.timestamps.isEmpty }
    }

    /// Counts the failures in five ways that must agree.
    ///
    /// The head and the flushed blocks are each counted as one range and as two adjacent hours. The one range over the
    /// blocks is 100 hours long, so that their hourly summaries are used. The last count is from recordings.
    private func counts(of pods: [Pod], with extra: [Input.Series] = []) async throws -> [Double] {
        let (node, recorded) = (MeshNode(), MeshNode())
        try await node.write(series(of: pods) + extra)
        func failures(in report: JSON) throws -> Double {
            let warnings = report.text(of: "warnings")
            #expect(warnings.contains("missing or late") && !warnings.contains("Late samples"))
            return try #require(report.row("cart")?.counts[1])
        }
        func failuresOfHours() async throws -> Double {
            var sum = 0.0
            for end in [MeshNode.end - MeshNode.hour, MeshNode.end] {
                let counts = try await node.read {
                    try await TrafficCounter(storage: $0).count(
                        TrafficSelection(kind: .istio, measure: .requests),
                        in: Slots(edges: [end - MeshNode.hour, end])
                    )
                }
                let failed = counts.flows.filter { $0.labels.value(of: "outcome") == "failure" }
                sum += failed.flatMap(\.values).sum
            }
            return sum
        }
        var counts = [try failures(in: await node.report(hours: 2)), try await failuresOfHours()]
        _ = await node.node.ingester.flushAll()
        counts += [try failures(in: await node.report(hours: 100)), try await failuresOfHours()]
        try await node.record(alsoIn: recorded)
        counts.append(try failures(in: await recorded.report(hours: 2)))
        return counts.map { $0.rounded() }
    }

    /// If `attempts` is 0, the requests fail before they reach the destination.
    @Test(arguments: [0, 1, 3] as [Double], [false, true])
    func `all failures of a pod count once when it is scraped again`(
        attempts: Double,
        hasOldFailures: Bool
    ) async throws {
        var pod = Pod.failing(
            in: 100...180,
            Requests(successes: 0, failures: 30, attempts: attempts)
        )
        pod.hasOldFailures = hasOldFailures
        #expect(try await counts(of: [pod, Pod(), Pod()]) == Array(repeating: 2400, count: 5))
    }

    @Test func `the failures of a quiet edge do not count twice`() async throws {
        var pods = [Pod(gap: 100...180), Pod()]
        for index in pods.indices {
            pods[index].requests = Array(repeating: Requests(successes: 0), count: 241)
        }
        (pods[0].requests[115].failures, pods[1].requests[165].successes) = (3, 1)
        #expect(try await counts(of: pods) == Array(repeating: 3, count: 5))
    }

    /// The first pod's gap begins just inside the lookback period before the second hour.
    ///
    /// The second pod has no gap, a gap that ends in the first hour, or one that ends in the second hour.
    @Test(arguments: [0...0, 64...104, 104...164])
    func `a gap that begins in the lookback counts once`(other: ClosedRange<Int>) async throws {
        let requests = Requests(failures: 3)
        let pods: [Pod] = [.failing(in: 64...160, requests), .failing(in: other, requests)]
        let counts = try await counts(of: pods)
        #expect(counts == Array(repeating: pods.map(\.failures).sum, count: 5))
    }

    /// Three requests fail just before the pod's gap ends with the first hour, and there are no other requests.
    ///
    /// The destination is scraped 15 s after the pod, so it reports the same failures in the second hour.
    @Test func `failures that count in two adjacent ranges have a warning in both`() async throws {
        var pod = Pod(gap: 80...120)
        pod.requests = Array(repeating: Requests(successes: 0), count: 241)
        pod.requests[120].failures = 3
        var all = series(of: [pod])
        for index in all.indices where all[index].labels.value(of: "reporter") == "destination" {
            all[index].samples.timestamps = all[index].samples.timestamps.map { $0 + 15_000 }
        }
        let node = MeshNode()
        try await node.write(all)
        let (start, middle) = (MeshNode.end - 2 * MeshNode.hour, MeshNode.end - MeshNode.hour)
        let ranges: [[Int64]] = [[start, middle], [middle, MeshNode.end], [start, MeshNode.end]]
        for edges in ranges {
            let counts = try await node.read {
                try await TrafficCounter(storage: $0).count(
                    TrafficSelection(kind: .istio, measure: .requests),
                    in: Slots(edges: edges)
                )
            }
            let failed = counts.flows.filter { $0.labels.value(of: "outcome") == "failure" }
            let failures: Double = failed.flatMap(\.values).sum
            let hasWarning = counts.doubts.contains { $0.string.contains("missing or late") }
            #expect(failures == 3, "\(edges)")
            #expect(hasWarning, "\(edges)")
        }
    }

    /// The pod returns with a new series of failures, and without its series of successes.
    @Test func `the failures since a restart in the gap count`() async throws {
        var pod = Pod.failing(in: 100...241, Requests(successes: 0))
        for scrape in 141...180 { pod.requests[scrape].failures = 30 }
        pod.hasOldFailures = false
        let failures = Input.series(["pod": "web-0", "response_code": "503"]) {
            $0 < -1800 ? nil : 1200
        }
        let counts = try await counts(of: [pod, Pod(), Pod()], with: [failures])
        #expect(counts == Array(repeating: 1200, count: 5))
    }

    @Test func `client errors do not add to the failures`() async throws {
        var pod = Pod(gap: 100...180)
        for scrape in 111...120 { pod.requests[scrape] = Requests(successes: 0, failures: 900) }
        let refused = ["pod": "web-0", "response_code": "404"] as Labels
        let extra = [
            counter(refused, from: 1e4, except: pod.gap) { (141...180).contains($0) ? 30 : 0 }
        ]
        #expect(
            try await counts(of: [pod, Pod()], with: extra) == Array(repeating: 9000, count: 5)
        )
    }

    /// The pods that are not scraped change their rates every few minutes, and their gaps overlap.
    @Test(arguments: Effort.seeds(0..<40 as Range<UInt64>))
    func `the failures are exact for any rates if no request is retried`(seed: UInt64) async throws
    {
        var random = SeededGenerator(seed: seed)
        var pods = Array(repeating: Pod(), count: Int.random(in: 0...6, using: &random))
        for _ in 0..<Int.random(in: 1...3, using: &random) {
            let start = Int.random(in: 40...100, using: &random)
            var pod = Pod(gap: start...Int.random(in: 135...200, using: &random))
            pod.hasOldFailures = Bool.random(using: &random)
            var requests = Requests(failures: 1)
            for scrape in pod.gap.dropFirst() {
                pod.requests[scrape] = requests
                guard Int.random(in: 0..<10, using: &random) == 0 else { continue }
                requests.successes = try #require([0, 15, 30].randomElement(using: &random))
                requests.failures = try #require([0, 1, 30, 900].randomElement(using: &random))
            }
            pods.append(pod)
        }
        let truth = pods.map(\.failures).sum
        let counts = try await counts(of: pods)
        #expect(counts == Array(repeating: truth, count: 5))
    }
}
