import Ingestion
import JSONCoding
import MetricsModel
import TestSupport
import Testing

@testable import NetworkFixtures
@testable import Traffic

/// One counter of an indicator ends while the others continue.
@Suite struct MissingCounterTests {
    private typealias Input = ServiceReportTests

    /// What happens at the first scrape that lacks the counter.
    enum Ending: CaseIterable {
        case nothing, marker, failedScrape, restart
    }

    /// The total and the good or bad events have two counters each, and one of these four counters ends.
    @Test(arguments: Effort.seeds(0..<96 as Range<UInt64>))
    func `a busy counter ends with a warning, unless its target has restarted`(
        seed: UInt64
    ) async throws {
        var random = SeededGenerator(seed: seed)
        let ending = Ending.allCases[Int(seed % 4)]
        let (kind, ended) = (seed / 4 % 2 == 0 ? "good" : "bad", seed / 8 % 2 == 0 ? "all" : "part")
        let end = -30 * Double(Int.random(in: 12...100, using: &random))
        let node = MeshNode()
        try await node.write(
            [("all", "method", 10.0), ("part", "cache", 1)].flatMap { name, label, rate in
                ["a", "b"].map { value in
                    Input.series(Labels([("__name__", name), (label, value)])) { second in
                        let ends = name == ended && value == "a"
                        guard second > end else { return rate * (second + 7200) }
                        let isStale = ending == .marker ? ends : ending != .nothing
                        if second == end + 30, isStale { return StaleMarker.value }
                        return ends ? nil : rate * (second + (ending == .restart ? -end : 7200))
                    }
                }
            }
        )
        if Bool.random(using: &random) { _ = await node.node.ingester.flushAll() }
        for period in ["1h", "12h"] {
            let objective = try MeshNode.objective("total: all, \(kind): part, period: \(period)")
            let budget = try await node.budget(of: objective, isLive: Bool.random(using: &random))
            #expect(budget.text(of: "warnings").contains("late or dropped") == (ending != .restart))
        }
    }

    /// The counter of bad events has its only event at its start, and expires at any later time.
    @Test(arguments: Array(stride(from: -6600.0, to: -1000, by: 210)), [false, true])
    func `an idle counter expires without a warning`(end: Double, hasMarker: Bool) async throws {
        let node = MeshNode()
        try await node.write([
            Input.series(["__name__": "all"]) { $0 + 7200 },
            Input.series(["__name__": "bad"]) {
                $0 <= end ? 1 : hasMarker && $0 == end + 30 ? StaleMarker.value : nil
            },
        ])
        let objective = try MeshNode.objective("total: all, bad: bad, period: 1h")
        #expect(
            try await !node.budget(of: objective, isLive: true).text(of: "warnings").contains(
                "late"
            )
        )
    }

    @Test(arguments: ["good", "bad"], [-9000.0, -600])
    func `events without a total have a warning`(kind: String, end: Double) async throws {
        let node = MeshNode()
        let series = [
            Input.series(["__name__": "all", "handler": "a"]) { 10 * ($0 + 7200) },
            Input.series(["__name__": "part", "handler": "a"]) { $0 + 7200 },
            Input.series(["__name__": "all", "handler": "b"]) { $0 > end ? nil : 10 * ($0 + 7200) },
            Input.series(["__name__": "part", "handler": "b"]) { $0 + 7200 },
        ]
        try await node.write(series.filter { !$0.samples.isEmpty })
        let objective = try MeshNode.objective("total: all, \(kind): part, period: 30d")
        #expect(
            try await node.budget(of: objective).text(of: "warnings").contains("no total for them")
        )
    }

    @Test func `a good selector that equals the total has a warning`() async throws {
        let node = MeshNode()
        try await node.write([Input.steady(1, ["__name__": "all"])])
        let objective = try MeshNode.objective("total: all, good: all, period: 1h")
        #expect(try await node.budget(of: objective).text(of: "warnings").contains("can be bad"))
    }

    /// One series of the second pod ends at `end`; if `end` is 0, no samples are missing.
    @Test(arguments: ["all", "time_bucket"], [-9000.0, -1800, 0])
    func `a bucket and a total of another metric are compared for each pod`(
        ended: String,
        end: Double
    ) async throws {
        let node = MeshNode()
        let series = [("all", "", 10.0), ("time_bucket", "1", 9)].flatMap { name, le, rate in
            ["a", "b"].map { pod in
                Input.series(["__name__": name, "le": le, "pod": pod]) {
                    name == ended && pod == "b" && $0 > end ? nil : rate * ($0 + 7200)
                }
            }
        }
        try await node.write(series.filter { !$0.samples.isEmpty })
        for period in ["1h", "30d"] {
            let objective = try MeshNode.objective(
                "total: all, good: 'time_bucket{le=\"1\"}', period: \(period)"
            )
            let warnings = try await node.budget(of: objective, isLive: true).text(of: "warnings")
            let expected = ended == "all" ? "no total for them" : "no counter of good events"
            #expect(warnings.contains(expected) == (end < 0), "\(warnings)")
        }
    }

    /// A counter with those samples of the last two days for which `isSent` is true.
    private func counter(
        _ labels: Labels,
        _ isSent: (Int64) -> Bool
    ) -> (labels: Labels, samples: SampleColumns) {
        let times = stride(from: -48 * MeshNode.hour + 90_000, to: 0, by: 120_000).filter(
            isSent
        )
        return (
            labels,
            SampleColumns(
                timestamps: times.map { MeshNode.end + $0 },
                values: times.map { 1e9 + Double($0) }
            )
        )
    }

    /// Two days are recorded at once, while the good series lacks its last hours.
    @Test(arguments: ["", "1"], [2, 13, 30] as [Int64])
    func `a recorded warning disappears when the late samples are recorded`(
        le: String,
        hours: Int64
    ) async throws {
        let (node, onlyRecordings) = (MeshNode(), MeshNode())
        let good = le.isEmpty ? "good" : "'good{le=\"1\"}'"
        let objective = try MeshNode.objective("total: all, good: \(good), period: 30d")
        try await node.write([counter(["__name__": "all"]) { _ in true }])
        for isLate in [false, true] {
            try await node.write([
                counter(["__name__": "good", "le": le]) { ($0 > -hours * MeshNode.hour) == isLate }
            ])
            try await node.record([objective.indicator.recording], alsoIn: onlyRecordings)
            let warnings = try await onlyRecordings.budget(of: objective).text(of: "warnings")
            #expect(warnings.contains(/At times|late/) == !isLate, "\(warnings)")
        }
        #expect(try await onlyRecordings.budget(of: objective)["bad"]?.number == 0)
    }

    /// Two days are recorded at once, while the second series lacks all samples of its last `hours`.
    @Test(
        arguments: [
            ("total: n, bad: 'n{code=\"500\"}'", "code", "200", "500"),
            ("histogram: n, at_most: 1", "le", "1", "+Inf"),
        ],
        [2, 13] as [Int64]
    )
    func `a recorded warning about a series of the same metric disappears too`(
        input: (fields: String, label: String, first: String, second: String),
        hours: Int64
    ) async throws {
        func labels(_ value: String) -> Labels {
            Labels([("__name__", "n"), ("pod", "a"), (input.label, value)])
        }
        let (node, onlyRecordings) = (MeshNode(), MeshNode())
        let objective = try MeshNode.objective(input.fields + ", period: 30d")
        try await node.write([counter(labels(input.first)) { _ in true }])
        for isLate in [false, true] {
            try await node.write([
                counter(labels(input.second)) { ($0 > -hours * MeshNode.hour) == isLate }
            ])
            try await node.record([objective.indicator.recording], alsoIn: onlyRecordings)
            let warnings = try await onlyRecordings.budget(of: objective).text(of: "warnings")
            #expect(warnings.contains(/At times|series stop/) == !isLate, "\(warnings)")
        }
    }

    @Test(arguments: [20, 21])
    func `a report says that it leaves out recorded warnings`(count: Int) async throws {
        let (node, onlyRecordings) = (MeshNode(), MeshNode())
        let objective = try MeshNode.objective("total: n, bad: 'n{code=\"500\"}', period: 30d")
        let recording = objective.indicator.recording
        try await node.write([counter(["__name__": "n", "code": "500"]) { _ in true }])
        try await node.record([recording], alsoIn: onlyRecordings)
        let sample = SampleColumns(timestamps: [MeshNode.end - 5 * MeshNode.hour], values: [1e9])
        let doubts = (0..<count).map { number in
            let own = [("__name__", Recording.doubts.name), (Recording.idLabel, recording.id)]
            return (Labels(own + [(Recording.doubts.label, "Reason \(number).")]), sample)
        }
        try #require(try await onlyRecordings.offer(doubts, isRecording: true))
        let warnings = try await onlyRecordings.budget(of: objective).text(of: "warnings")
        #expect(warnings.ranges(of: "Reason").count == 20)
        #expect(warnings.contains("further warnings") == (count > 20))
    }
}
