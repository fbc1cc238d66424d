import Ingestion
import JSONCoding
import MetricsModel
import TestSupport
import Testing
import Traffic

@testable import NetworkFixtures

/// The counter of failures stops, while the counter of successes continues.
@Suite struct StalledSeriesTests {
    private typealias Input = ServiceReportTests

    enum Cause: CaseIterable {
        case late, lateAfterFailedScrape, declaredEnd, restart, expiry, otherPod

        var isLate: Bool { self == .late || self == .lateAfterFailedScrape }
    }

    private static let indicators = [
        "workload: shop/cart",
        "total: istio_requests_total, bad: 'istio_requests_total{response_code=\"500\"}'",
        "total: istio_requests_total, good: 'istio_requests_total{response_code=\"200\"}'",
    ]

    private static func failures(_ cause: Cause, until end: Double) -> Input.Series {
        Input.series(["response_code": "500", "pod": cause == .otherPod ? "web-2" : "web-1"]) {
            if $0 <= end { return min($0, cause == .expiry ? end - 600 : end) + 7200 }
            let hasMarker = cause == .declaredEnd || cause == .lateAfterFailedScrape
            return hasMarker && $0 == end + 30 ? StaleMarker.value : nil
        }
    }

    @Test(arguments: Effort.seeds(0..<72 as Range<UInt64>))
    func `only a counter that may be late has a warning`(seed: UInt64) async throws {
        var random = SeededGenerator(seed: seed)
        let cause = Cause.allCases[Int(seed % 6)]
        let end = -30 * Double(Int.random(in: 3...110, using: &random))
        let node = MeshNode()
        try await node.write([
            Self.failures(cause, until: end),
            Input.series { second in
                if cause == .lateAfterFailedScrape, second == end + 30 { return StaleMarker.value }
                return 10 * (second + (cause == .restart && second > end ? -end : 7200))
            },
        ])
        // The expiry case is never flushed. A block's summary does not show when a counter became idle, so an expiry
        // without a staleness marker could cause the warning.
        if cause != .expiry, Bool.random(using: &random) { _ = await node.node.ingester.flushAll() }
        for fields in Self.indicators {
            for period in ["1h", "12h"] {
                let objective = try MeshNode.objective(fields + ", period: \(period)")
                let warnings = try await node.budget(of: objective, isLive: true).text(
                    of: "warnings"
                )
                #expect(
                    warnings.contains("busy series stop") == cause.isLate,
                    "\(fields), \(end) s"
                )
            }
        }
    }

    @Test(arguments: indicators, [-1800.0, 0])
    func `the series up shows whether the only counter of a pod is late`(
        fields: String,
        lastScrape: Double
    ) async throws {
        let node = MeshNode()
        let up = Input.series { $0 <= lastScrape ? 1 : nil }.samples
        try await node.write([
            Self.failures(.late, until: -1800), (["__name__": "up", "pod": "web-1"], up),
        ])
        let budget = try await node.budget(of: try MeshNode.objective(fields + ", period: 1h"))
        #expect(budget.text(of: "warnings").contains("busy series stop") == (lastScrape == 0))
    }

    /// A probe that changes its value all the time stops, while `up` or another probe of its pod continues.
    @Test(arguments: ["up", "probe"], [Cause.late, .declaredEnd, .otherPod])
    func `a query of one metric has the warning too`(witness: String, cause: Cause) async throws {
        let node = MeshNode()
        let probe = Input.series {
            $0 <= -1800
                ? Double(-Int($0) / 30 % 2)
                : $0 == -1770 && cause == .declaredEnd ? StaleMarker.value : nil
        }
        let other: Labels = ["__name__": witness, "pod": cause == .otherPod ? "b" : "a"]
        try await node.write([
            (["__name__": "probe", "pod": "a", "module": "http"], probe.samples),
            (other, Input.series { _ in 1 }.samples),
        ])
        let objective = try MeshNode.objective(
            "total: 'sum(count_over_time(probe[{{.window}}]))', good: 'sum(sum_over_time(probe[{{.window}}]))', period: 1h"
        )
        for isFlushed in [false, true] {
            if isFlushed { _ = await node.node.ingester.flushAll() }
            let warnings = try await node.budget(of: objective).text(of: "warnings")
            #expect(warnings.contains("busy series stop") == cause.isLate)
        }
    }

    @Test func `a query passes on the warnings of the metrics that Engram counts`() async throws {
        let node = MeshNode()
        try await node.write([Self.failures(.late, until: -1800), Input.steady(10)])
        let objective = try MeshNode.objective(
            "total: 'sum(increase(engram:requests[{{.window}}]))', period: 1h, "
                + "bad: 'sum(increase(engram:requests{outcome=\"failure\"}[{{.window}}]))'"
        )
        #expect(
            try await node.budget(of: objective).text(of: "warnings").contains("busy series stop")
        )
    }

    @Test(arguments: indicators)
    func `the warning disappears when the samples arrive`(fields: String) async throws {
        let (node, objective) = (MeshNode(), try MeshNode.objective(fields + ", period: 1h"))
        try await node.write([Input.series { 10 * ($0 + 7200) }])
        for end in [-1800.0, 0] {
            try await node.write([Self.failures(.late, until: end)])
            let budget = try await node.budget(of: objective, isLive: true)
            #expect(budget["bad"]?.number == 3600 + end)
            #expect(budget.text(of: "warnings").contains("busy series stop") == (end < 0))
        }
    }
}
