import ClusterInterface
import JSONCoding
import MetricsModel
import TestSupport
import Testing

@testable import Traffic

/// A target is scraped every minute, but sometimes disappears for minutes, hours or days.
@Suite struct SampleGapsTests {
    private static let range = "up{job=\"a\"}[{{.window}}]"
    /// Indicators that count a missing target as down.
    ///
    /// `events` is the number of events per five-minute interval, and `offset` is the query's offset in such intervals.
    private static let indicators: [(fields: String, events: Int, offset: Int)] = [
        ("error_ratio: 'absent_over_time(\(range))'", 1, 0),
        ("error_ratio: 'absent_over_time(\(range) offset 10m) or on() vector(0)'", 1, 2),
        ("error_ratio: '1 - (avg(avg_over_time(\(range))) or vector(0))'", 1, 0),
        ("error_ratio: '1 - (avg(avg_over_time(\(range) offset 3h)) or vector(0))'", 1, 36),
        ("error_ratio: '1 - (avg_over_time(\(range)) or 0 * last_over_time(up[3d]))'", 1, 0),
        (
            "total: 'sum(count_over_time(\(range))) or vector(5)', good: 'sum(sum_over_time(\(range)))'",
            5, 0
        ),
    ]

    /// - Parameter intervals: Whether the target exists in each five minutes up to ``MeshNode/end``.
    private func scrapes(_ intervals: [Bool]) -> [(labels: Labels, samples: SampleColumns)] {
        let times = (0..<5 * intervals.count).filter { intervals[$0 / 5] }.map {
            MeshNode.end - Int64(5 * intervals.count - $0) * MeshNode.minute + 30_000
        }
        return [
            (
                ["__name__": "up", "job": "a"],
                SampleColumns(timestamps: times, values: times.map { _ in 1 })
            )
        ]
    }

    @Test(arguments: UInt64(0)..<24)
    func `outages count from the first sample on, also once the series are gone`(
        seed: UInt64
    ) async throws {
        var random = SeededGenerator(seed: seed)
        let intervals = (0..<Int.random(in: 3...8, using: &random)).flatMap { run in
            let longest = [3, 30, run.isMultiple(of: 2) ? 60 : 700][
                Int.random(in: 0...2, using: &random)
            ]
            return Array(
                repeating: run.isMultiple(of: 2),
                count: Int.random(in: 1...longest, using: &random)
            )
        }
        let (fields, events, offset) = Self.indicators[Int(seed) % Self.indicators.count]
        let (node, onlyRecordings) = (MeshNode(), MeshNode())
        func check(_ node: MeshNode) async throws {
            for hours in [1, 7, 720] {
                let period = intervals.dropLast(offset).suffix(12 * hours)
                let budget = try await node.budget(
                    of: try MeshNode.objective("\(fields), period: \(hours)h")
                )
                #expect(budget["events"]?.number == Double(events * period.count), "\(hours)h")
                #expect(budget["bad"]?.number == Double(events * period.count { !$0 }), "\(hours)h")
                #expect(
                    budget.text(of: "warnings").contains("without samples")
                        == (period.contains(false) && !fields.contains("[3d]"))
                )
            }
        }
        try await node.write(scrapes(intervals))
        try await check(node)
        try await node.record(
            [try MeshNode.objective(fields).indicator.recording],
            alsoIn: onlyRecordings
        )
        try await check(node)
        try await check(onlyRecordings)
    }

    @Test(arguments: [0, 1, 3])
    func `late samples take a recorded outage back`(indicator: Int) async throws {
        let (node, onlyRecordings) = (MeshNode(), MeshNode())
        let (fields, _, offset) = Self.indicators[indicator]
        let objective = try MeshNode.objective(fields)
        for (isLate, bad) in [(false, 30.0), (true, 0)] {
            try await node.write(scrapes((0..<48 + offset).map { (5..<35).contains($0) == isLate }))
            try await node.record([objective.indicator.recording], alsoIn: onlyRecordings)
            #expect(try await onlyRecordings.events(of: objective) == [48, bad])
        }
    }

    @Test func `removed samples of a recorded hour are no outage`() async throws {
        let (node, reduced) = (MeshNode(), MeshNode())
        let objective = try MeshNode.objective(
            "error_ratio: '1 - (avg_over_time(\(Self.range)) or on() vector(0))'"
        )
        let recording = objective.indicator.recording
        try await node.write(scrapes(Array(repeating: true, count: 48)))
        try await node.record([recording], alsoIn: reduced)
        try await reduced.write(scrapes(Array(repeating: true, count: 30)))
        _ = try await reduced.record([recording]) { try await reduced.offer($0) }
        #expect(try await reduced.events(of: objective) == [48, 0])
    }

    @Test func `an hour keeps its counts if only the samples before it have expired`() async throws
    {
        var limits = TenantLimits()
        // This retention period keeps the three hours before `MeshNode.end`.
        let period = TestNode.now - MeshNode.end + 3 * MeshNode.hour
        limits.retentionRules = [
            RetentionRule(selector: "up", matchers: [.metric("up")], period: period)
        ]
        let (node, expired) = (MeshNode(), MeshNode(limits: limits))
        let objective = try MeshNode.objective(Self.indicators[3].fields)
        let recording = objective.indicator.recording
        for target in [node, expired] {
            try await target.write(scrapes(Array(repeating: true, count: 96)))
        }
        try await node.record([recording], alsoIn: expired)
        _ = try await expired.record([recording]) { try await expired.offer($0) }
        #expect(try await expired.events(of: objective) == [60, 0])
    }
}
