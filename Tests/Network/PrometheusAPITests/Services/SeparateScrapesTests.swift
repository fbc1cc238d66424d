import Ingestion
import JSONCoding
import MetricsModel
import TestSupport
import Testing
import Traffic

@testable import NetworkFixtures

/// A total and its counter of good events have different timestamps.
@Suite struct SeparateScrapesTests {
    /// A counter that is scraped for 14 hours, until `offset` milliseconds before ``MeshNode/end``.
    ///
    /// - Parameter value: Gets the seconds since ``MeshNode/end``, which are negative.
    private func counter(
        _ labels: Labels,
        every interval: Int64,
        offset: Int64,
        _ value: (Double) -> Double
    ) -> (labels: Labels, samples: SampleColumns) {
        let times = Array(
            stride(from: -offset, to: -14 * MeshNode.hour, by: -Int(interval)).reversed()
        )
        return (
            labels,
            SampleColumns(
                timestamps: times.map { MeshNode.end + $0 },
                values: times.map { 1e8 + value(Double($0) / 1000) }
            )
        )
    }

    /// The service gets 100 requests a second, and all of them fail for five minutes in the last hour.
    @Test(arguments: Effort.seeds(0..<32 as Range<UInt64>))
    func `the scrape times invent no bad events, and hide none`(seed: UInt64) async throws {
        var random = SeededGenerator(seed: seed)
        let intervals: [Int64] = [15_000, 30_000, 60_000, 120_000]
        let pods = Int.random(in: 1...3, using: &random)
        var series: [(labels: Labels, samples: SampleColumns)] = []
        for pod in 0...pods {
            let interval = intervals[Int.random(in: 0...3, using: &random)]
            let offset = Int64.random(in: 0..<interval, using: &random)
            let labels: Labels = ["__name__": pod == 0 ? "all" : "good", "pod": "\(pod)"]
            series.append(
                counter(labels, every: interval, offset: offset) { second in
                    let outage = min(max(second + 1800, 0), 300)
                    return pod == 0 ? 100 * second : 100 * (second - outage) / Double(pods)
                }
            )
        }
        let node = MeshNode()
        try await node.write(series)
        if seed % 2 == 0 { _ = await node.node.ingester.flushAll() }
        let wait = MeshNode.end - (series.compactMap(\.samples.timestamps.last).min() ?? 0)
        for hours in [1, 12] {
            let objective = try MeshNode.objective("total: all, good: good, period: \(hours)h")
            let budget = try await node.budget(of: objective, isLive: true)
            let events = 100 * (Double(3600 * hours) - Double(wait) / 1000)
            #expect(abs(try #require(budget["events"]?.number) - events) < 0.1)
            #expect(abs(try #require(budget["bad"]?.number) - 30_000) < 0.1)
            #expect(budget.text(of: "warnings").contains("scraped apart"))
            #expect(!budget.text(of: "warnings").contains("late"))
        }
    }

    @Test(arguments: [(all: 5000, good: 25_000), (25_000, 5000)] as [(all: Int64, good: Int64)])
    func `counters with the same labels can be scraped apart`(
        offsets: (all: Int64, good: Int64)
    ) async throws {
        let node = MeshNode()
        try await node.write([
            counter(["__name__": "all"], every: 60_000, offset: offsets.all) { 100 * $0 },
            counter(["__name__": "good"], every: 60_000, offset: offsets.good) { 100 * $0 },
        ])
        let objective = try MeshNode.objective("total: all, good: good, period: 1h")
        let budget = try await node.budget(of: objective, isLive: true)
        #expect(abs(try #require(budget["bad"]?.number)) < 0.1)
        #expect(budget.text(of: "warnings").contains("scraped apart"))
    }

    @Test(arguments: ["b", "c"])
    func `a target with both counters does not hide that others are scraped apart`(
        pod: String
    )
        async throws
    {
        let node = MeshNode()
        try await node.write(
            [("all", "a", 0), ("good", "a", 0), ("all", "b", 5000), ("good", pod, 25_000)].map {
                counter(["__name__": $0, "pod": $1], every: 60_000, offset: $2) { 100 * $0 }
            }
        )
        let objective = try MeshNode.objective("total: all, good: good, period: 1h")
        let budget = try await node.budget(of: objective, isLive: true)
        #expect(abs(try #require(budget["bad"]?.number)) < 0.1)
        #expect(budget.text(of: "warnings").contains("scraped apart"))
    }

    /// The good counter is scraped a few milliseconds before or after the total, and the total may lack its last
    /// sample.
    @Test(arguments: [-3, 3] as [Int64], [0, 60_000] as [Int64])
    func `timestamps that differ by milliseconds belong to one scrape`(
        skew: Int64,
        delay: Int64
    ) async throws {
        let node = MeshNode()
        try await node.write([
            counter(["__name__": "all"], every: 60_000, offset: 20_000 + delay) {
                100 * $0.rounded()
            },
            counter(["__name__": "good"], every: 60_000, offset: 20_000 + skew) {
                100 * $0.rounded()
            },
        ])
        let objective = try MeshNode.objective("total: all, good: good, period: 1h")
        let budget = try await node.budget(of: objective, isLive: true)
        #expect(budget["events"]?.number == 360_000 - Double(delay) / 10)
        #expect(budget["bad"]?.number == 0 && budget.text(of: "warnings") == "")
    }
}
