import Ingestion
import JSONCoding
import MetricsModel
import Testing
import Traffic

@testable import NetworkFixtures

@Suite struct RecordingRoundTests {
    private typealias Input = ServiceReportTests

    private let failed: Labels = ["response_code": "503"]

    @Test func `late samples count in a long range before the second pass`() async throws {
        let node = MeshNode()
        let (expired, value) = (
            MeshNode(), { (second: Double) in second < -6000 ? nil : 1e6 + second }
        )
        try await node.write([Input.series([:], value)])
        try await node.record(alsoIn: expired)
        try await node.write([Input.series(failed, value)])
        #expect(try await node.report(hours: 48).row("cart")?.counts == [12_000, 6000])
        try await expired.write([Input.series { $0 < -4800 ? nil : value($0) }])
        #expect(try await expired.report(hours: 48).row("cart")?.counts == [6000, 0])
    }

    @Test func `recordings that vanish are a failure`() async throws {
        let node = MeshNode()
        try await node.write([Input.steady(1)])
        await #expect(throws: (any Error).self) {
            try await node.record { _ in true }
        }
    }

    @Test func `a dip is no reset, and its warning outlives the series`() async throws {
        let (node, onlyRecordings) = (MeshNode(), MeshNode())
        try await node.write([Input.series { 1e6 + $0 - ($0 == -600 ? 35 : 0) }])
        try await node.record(alsoIn: onlyRecordings)
        let report = try await onlyRecordings.report()
        #expect(
            report.row("cart")?.counts == [3605, 0]
                && report.text(of: "warnings").contains("fall without a restart")
        )
    }

    @Test func `one late sample is noticed behind summaries`() async throws {
        let (node, other) = (MeshNode(), MeshNode())
        for isLate in [false, true] {
            try await node.write([
                Input.series(every: 5) { ($0 == -900) == isLate ? 1e6 + $0 : nil }
            ])
            if isLate { _ = await node.node.ingester.flushAll() }
            #expect(try await node.record(alsoIn: other))
        }
    }

    @Test func `an interrupted attempt is corrected although the samples have changed since`()
        async throws
    {
        let (node, onlyRecordings) = (MeshNode(), MeshNode())
        try await node.write([Input.steady(1)])
        await #expect(throws: (any Error).self) {
            try await node.record { series in
                for target in [node, onlyRecordings] { try await target.write(series) }
                if series.contains(where: { $0.samples.values.contains(300) }) {
                    throw CancellationError()
                }
                return true
            }
        }
        _ = await node.node.ingester.flushAll()
        try await node.write([Input.steady(2, ["pod": "web-2"])])
        await #expect(throws: (any Error).self) { try await node.record(alsoIn: onlyRecordings) }
        try await node.record(alsoIn: onlyRecordings)
        #expect(try await onlyRecordings.report(hours: 3).row("cart")?.counts == [21_600, 0])
    }

    @Test
    func
        `a round begins each hour, and once an import of old samples has ended, but not after a merge`()
    {
        var queue = RecordingQueue()
        let (start, old) = (MeshNode.end + 20 * MeshNode.minute, TimeRange(start: 0, end: 1))
        func begins(after minutes: Int64, _ blocks: [RecordingQueue.Block] = []) -> Bool {
            let now = start + minutes * MeshNode.minute
            queue.update(for: [Recording.ofMesh[0]], blocks: blocks, at: now)
            return queue.take(at: now) != nil
        }
        let imported = [(old, 3, start), (old, 4, start + 2 * MeshNode.minute)]
        let merged = [(old, 7, start + 30 * MeshNode.minute)]
        let rounds = [
            begins(after: 0),
            begins(after: 1, [(TimeRange(start: start - 1, end: start), 1, start)]),
            begins(after: 2, imported), begins(after: 3, imported), begins(after: 54, merged),
            begins(after: 55, merged),
        ]
        #expect(rounds == [true, false, false, true, false, true])
    }

    @Test(arguments: [1, 2])
    func `an import adds its clusters to an hour whose series are gone, and takes nothing away`(
        clusters: Int
    ) async throws {
        let (node, emptied, onlyRecordings) = (MeshNode(), MeshNode(), MeshNode())
        let series = (0...clusters).map {
            Input.steady(1, ["destination_cluster": "c\($0)", "pod": "web-\($0)"])
        }
        try await node.write([series[0]])
        _ = try await node.record { series in
            for target in [node, emptied, onlyRecordings] { try await target.write(series) }
            return true
        }
        try await emptied.write(Array(series.dropFirst()))
        #expect(try await emptied.record(alsoIn: onlyRecordings))
        #expect(try await !emptied.record(alsoIn: onlyRecordings))
        #expect(
            try await onlyRecordings.value(of: "sum(increase(engram:requests[3h]))") == 7200
                * Double(clusters + 1)
        )
        #expect(
            try await onlyRecordings.report().text(of: "warnings").contains(
                "were deleted or have expired"
            )
        )
    }

    @Test func `the first sample after a deleted time does not repeat its events`() async throws {
        let (node, cut, onlyRecordings) = (MeshNode(), MeshNode(), MeshNode())
        try await node.write([Input.series { 1e6 + $0 }])
        _ = try await node.record { series in
            for target in [node, cut, onlyRecordings] { try await target.write(series) }
            return true
        }
        try await cut.write([
            Input.series { (-6000 ... -3600).contains($0) ? nil : 1e6 + $0 },
            Input.series(["pod": "idle"]) { $0 > -3600 ? 0 : nil },
        ])
        try await cut.record(alsoIn: onlyRecordings)
        #expect(try await onlyRecordings.report(hours: 3).row("cart")?.counts == [7200, 0])
    }

    @Test func `a gap that is filled days later has a warning until it is recorded`() async throws {
        let (node, other) = (MeshNode(), MeshNode())
        for isLate in [false, true] {
            var (labels, samples) = Input.series {
                (-7199 ... -3600).contains($0) == isLate ? 1e6 + $0 : nil
            }
            samples.timestamps = samples.timestamps.map { $0 - 48 * MeshNode.hour }
            try await node.write([(labels, samples)])
            #expect(
                try await node.report(hours: 60).text(of: "warnings").contains("filled a gap")
                    == isLate
            )
            try await node.record(alsoIn: other)
        }
        let report = try await node.report(hours: 60)
        #expect(report.row("cart")?.counts == [7200, 0] && report.text(of: "warnings") == "")
    }
}
