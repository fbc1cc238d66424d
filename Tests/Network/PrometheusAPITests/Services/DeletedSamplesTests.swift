import ClusterInterface
import EmbeddedStorage
import Ingestion
import JSONCoding
import MetricsModel
import StorageSchema
import TestSupport
import Testing

@testable import Traffic

/// Samples of running counters are deleted; times are minutes relative to the end.
@Suite struct DeletedSamplesTests {
    private static let minutes = Array(stride(from: Int64(-800), through: 0, by: 5))

    private static func time(_ minute: Int64) -> Int64 { MeshNode.end + minute * MeshNode.minute }

    /// A counter for each response code, which grows by the given events at each scrape.
    private static func counters(
        _ events: [String: [Double]],
        in span: Range<Int64>
    ) -> [ServiceReportTests.Series] {
        events.map { code, increases in
            var series = ServiceReportTests.series(["response_code": code]) { _ in nil }
            var value = code == "200" ? 1e6 : 0
            for (minute, increase) in zip(minutes, increases) {
                value += increase
                if span.contains(minute) {
                    series.samples.append(timestamp: time(minute), value: value, start: 0)
                }
            }
            return series
        }
    }

    @Test(arguments: [["200", "503"], ["503"]], Effort.seeds(0..<40 as Range<UInt64>))
    func `the events of a deleted time count once if they were recorded, and otherwise not at all`(
        codes: [String],
        seed: UInt64
    ) async throws {
        var random = SeededGenerator(seed: seed)
        let events = [
            "200": Self.minutes.map { _ in Double(Int.random(in: 500...900, using: &random)) },
            "503": Self.minutes.map {
                $0 < -780 ? 0 : Double(Int.random(in: 0...9, using: &random))
            },
        ]
        let recordedUntil = -60 * Int64.random(in: 1...12, using: &random)
        let isShort = seed % 3 == 1
        let resumption = isShort ? recordedUntil + 5 : -5 * Int64.random(in: 1...80, using: &random)
        let start =
            seed.isMultiple(of: 3)
            ? -10_000 : resumption - Int64.random(in: 5...(isShort ? 14 : 300), using: &random)
        func expected(_ code: String, hours: Int64) -> Double {
            zip(Self.minutes, events[code] ?? []).filter { minute, _ in
                let isDeleted = codes.contains(code) && (start...resumption).contains(minute)
                return minute > -60 * hours && (minute <= recordedUntil || !isDeleted)
            }.map(\.1).sum
        }
        let indicators = [
            "workload: shop/cart",
            #"total: istio_requests_total, bad: 'istio_requests_total{response_code="503"}'"#,
        ]
        let recordings = try indicators.map { try MeshNode.objective($0).indicator.recording }
        try await TemporaryStore.with { store in
            let node = MeshNode(deletions: store)
            try await node.write(Self.counters(events, in: -800..<recordedUntil + 1))
            try await node.record(recordings, alsoIn: MeshNode())
            try await node.write(Self.counters(events, in: recordedUntil + 1..<1))
            if seed.isMultiple(of: 2) { _ = await node.node.ingester.flushAll() }
            _ = try await store.order(
                codes.map { #"istio_requests_total{response_code="\#($0)"}"# },
                of: .anonymous,
                in: TimeRange(start: Self.time(start), end: Self.time(resumption - 1))
            )
            for isRecordedAgain in [false, true] {
                if isRecordedAgain { try await node.record(recordings, alsoIn: MeshNode()) }
                for (indicator, hours) in indicators.flatMap({ [($0, Int64(1)), ($0, Int64(12))] })
                {
                    let budget = try await node.budget(
                        of: MeshNode.objective("\(indicator), period: \(hours)h")
                    )
                    let bad = expected("503", hours: hours)
                    #expect(
                        [budget["events"]?.number, budget["bad"]?.number] == [
                            expected("200", hours: hours) + bad, bad,
                        ],
                        "\(indicator), \(hours) h, \(start) to \(resumption), recorded until \(isRecordedAgain ? 0 : recordedUntil)"
                    )
                    #expect(
                        budget.text(of: "warnings").contains(DeletedSamples.warning.string)
                            == (resumption + 14 > max(recordedUntil, -60 * hours))
                    )
                }
            }
        }
    }
}
