import ClusterInterface
import EmbeddedStorage
import Ingestion
import JSONCoding
import MetricsModel
import PromQL
import StorageSchema
import TestSupport
import Testing

@testable import NetworkFixtures
@testable import Traffic

/// Compares the budgets of a node that has lost some series with those of a node that has all of them.
@Suite struct RemovedSeriesTests {
    private static let buckets = "istio_request_duration_milliseconds_bucket"
    private static let indicators = [
        "workload: shop/cart",
        #"total: istio_requests_total, bad: 'istio_requests_total{response_code="503"}'"#,
        #"total: istio_requests_total, good: 'istio_requests_total{response_code="200"}'"#,
        "workload: shop/cart, latency: 10ms",
        #"total: 'max(increase(istio_requests_total[{{.window}}]))', bad: 'max(increase(istio_requests_total{response_code="503"}[{{.window}}]))'"#,
    ]
    private static let selectors = [
        #"{response_code="503"}"#, #"{response_code=~"2.."}"#, #"{le="10"}"#, #"{le="+Inf"}"#,
        #"{prometheus_replica="a"}"#, #"{pod="web-1"}"#, "other_metric",
    ]

    private static func time(_ minute: Int64) -> Int64 { MeshNode.end + minute * MeshNode.minute }

    /// Seven hours of a pod that may restart; its failures are absent for a while, and two replicas may scrape it.
    private static func pod(_ random: inout SeededGenerator) -> [ServiceReportTests.Series] {
        let restart = -2 * Int64.random(in: 1...400, using: &random)
        let pause = Int64.random(in: -600 ... -30, using: &random)
        let replicas = Bool.random(using: &random) ? ["a"] : ["a", "b"]
        let rates: [(Labels, Double)] = [
            (["response_code": "200"], 100), (["response_code": "503"], 3),
            (["__name__": buckets, "le": "10"], 90), (["__name__": buckets, "le": "+Inf"], 100),
        ]
        // This idle pod has samples throughout the period, so removing the series of `web-1` leaves no gap to warn
        // about. Only a warning about the removal itself can then reveal the loss.
        let idle = rates.dropFirst().map { labels, _ in
            var series = ServiceReportTests.series(
                labels.setting("pod", to: "idle").setting("response_code", to: "404")
            ) { _ in nil }
            for minute in stride(from: Int64(-420), through: 0, by: 10) {
                series.samples.append(timestamp: time(minute), value: 0, start: 0)
            }
            return series
        }
        return idle
            + replicas.flatMap { replica in
                rates.map { labels, rate in
                    var series = ServiceReportTests.series(
                        labels.setting("pod", to: "web-1").setting(
                            "prometheus_replica",
                            to: replica
                        )
                    ) { _ in nil }
                    for minute in stride(from: Int64(-420), through: 0, by: 2)
                    where rate > 3 || !(pause...pause + 60).contains(minute) {
                        let age = minute - (minute > restart ? restart : -1000)
                        series.samples.append(
                            timestamp: time(minute),
                            value: rate * Double(age),
                            start: 0
                        )
                    }
                    return series
                }
            }
    }

    @Test(arguments: selectors, Effort.seeds(0..<15 as Range<UInt64>))
    func `a removal leaves a budget unchanged, or brings a warning`(
        selector: String,
        seed: UInt64
    ) async throws {
        var random = SeededGenerator(seed: seed + 100 * UInt64(selector.utf8.count))
        let (series, end) = (Self.pod(&random), Int64.random(in: -300...60, using: &random))
        let isByRule = seed % 3 == 2
        var limits = TenantLimits()
        if isByRule {
            limits.retentionRules = [
                RetentionRule(
                    selector: selector,
                    matchers: try Parser.parseSelector(selector).matchers,
                    period: TestNode.now - Self.time(end)
                )
            ]
        }
        let start = seed % 3 == 1 ? .min : Self.time(end - .random(in: 2...200, using: &random))
        try await TemporaryStore.with { store in
            let (whole, cut) = (MeshNode(), MeshNode(limits: limits, deletions: store))
            for node in [whole, cut] { _ = try await node.offer(series) }
            if seed.isMultiple(of: 2) { _ = await cut.node.ingester.flushAll() }
            if !isByRule {
                _ = try await store.order(
                    [selector],
                    of: .anonymous,
                    in: TimeRange(start: start, end: Self.time(end))
                )
            }
            for indicator in Self.indicators {
                for isRecorded in [false, true] {
                    if isRecorded {
                        try await cut.record(
                            [try MeshNode.objective(indicator).indicator.recording],
                            alsoIn: MeshNode()
                        )
                    }
                    for hours in [1, 6] {
                        let fields = "\(indicator), period: \(hours)h"
                        try await compare(
                            fields,
                            of: cut,
                            with: whole,
                            isAffected: selector != "other_metric"
                        )
                    }
                }
            }
        }
    }

    private func compare(
        _ fields: String,
        of cut: MeshNode,
        with whole: MeshNode,
        isAffected: Bool
    ) async throws {
        let objective = try MeshNode.objective(fields)
        let (found, expected) = (
            try await cut.budget(of: objective), try await whole.budget(of: objective)
        )
        let isEqual = ["events", "bad"].allSatisfy {
            abs((found[$0]?.number ?? 0) - (expected[$0]?.number ?? 0)) < 0.5
        }
        let warns = found.text(of: "warnings").contains("removed")
        #expect(
            isAffected ? isEqual || warns : isEqual && !warns,
            "\(fields): \(found) for \(expected)"
        )
    }

    @Test(arguments: ["istio_requests_total", "other_metric", nil])
    func `a retention that is no longer in force still brings its warning`(
        metric: String?
    ) async throws {
        try await TemporaryStore.with { store in
            let node = MeshNode(retentions: store.retention)
            try await node.write([ServiceReportTests.steady(1)])
            let rule = metric.map { " \($0){response_code=\"503\"}\n0" }
            let text = "\(90 * MeshNode.minute)\(rule ?? "")"
            try await store.retention.add(
                AppliedRetention(tenant: .anonymous, text: text, time: MeshNode.end)
            )
            for hours in [1, 2] {
                let objective = try MeshNode.objective("\(Self.indicators[1]), period: \(hours)h")
                let warnings = try await node.budget(of: objective).text(of: "warnings")
                let isAffected = hours == 2 && metric != "other_metric"
                #expect(warnings == (isAffected ? TrafficCounts.partlyExpired.string : ""))
            }
        }
    }

    @Test(arguments: ["pod", "engram_events"])
    func `the relabelling of a tenant does not apply to its recordings`(label: String) async throws
    {
        var limits = TenantLimits()
        limits.dropLabels = [label]
        let (source, recorded) = (MeshNode(), MeshNode(limits: limits))
        try await source.write([
            ServiceReportTests.steady(1, ["pod": "a"]), ServiceReportTests.steady(2, ["pod": "b"]),
        ])
        let objective = try MeshNode.objective("\(Self.indicators[1]), by: [pod], period: 1h")
        try await source.record([objective.indicator.recording], alsoIn: recorded)
        #expect(try await recorded.events(of: objective) == [3600, 0])
    }

    @Test func `deletions keep their warning after a recovery from the bucket`() async throws {
        try await TemporaryStore.with { store in
            func warned() async throws -> Int {
                let node = MeshNode(deletions: store, retentions: store.retention)
                try await node.write([ServiceReportTests.steady(1)])
                let count = try await node.read {
                    try await $0.removals(of: [[.metric("istio_requests_total")]], in: .all)
                        .deletions.count
                }
                let objective = try MeshNode.objective("\(Self.indicators[1]), period: 1h")
                let warnings = try await node.budget(of: objective).text(of: "warnings")
                #expect(warnings == (count > 0 ? DeletedSamples.warning.string : ""))
                return count
            }
            // This deletion request finds no samples. The same happens after a recovery if the blocks had already been
            // rewritten.
            var deletion = try await store.order([Self.selectors[0]], of: .anonymous, in: .all)
            try await store.advance(deletion, to: .done)
            #expect(try await warned() == 0)
            for time in Int64(0)..<70 {
                (deletion.requestedAt, deletion.phase) = (time, .done)
                try await store.objectCatalog.noteRecovered(deletion)
            }
            #expect(try await warned() == 70)
            try await store.objectCatalog.finishRecovery(leaving: UnknownObjects())
            #expect(try await warned() == 71)
        }
    }

    @Test func `many requests with regular expressions are all found, and compiled one at a time`()
        async throws
    {
        try await TemporaryStore.with { store in
            for index in 0..<100 {
                let metric = index.isMultiple(of: 2) ? "calls" : "other"
                _ = try await store.order(
                    [#"\#(metric){pod=~"p\#(index)-[a-z]{20}"}"#],
                    of: .anonymous,
                    in: .all
                )
            }
            let (count, peak) = try await MeshNode(deletions: store).read { storage in
                (
                    try await storage.removals(of: [[.metric("calls")]], in: .all).deletions.count,
                    storage.memory.peak
                )
            }
            #expect(count == 50)
            // Each compiled expression is charged more than 128 KiB, so the peak shows that they are not all kept at
            // once.
            #expect((128 << 10..<1 << 20).contains(peak))
        }
    }

    @Test func `a read is charged once for the regular expressions of pending deletions`()
        async throws
    {
        try await TemporaryStore.with { store in
            _ = try await store.order([#"{pod=~"[a-z]{20}"}"#], of: .anonymous, in: .all)
            let held = try await MeshNode(deletions: store).read { storage in
                for _ in 0..<20 { _ = try await storage.seriesLabels([.metric("calls")], in: .all) }
                return storage.memory.current
            }
            #expect((128 << 10..<1 << 20).contains(held))
        }
    }
}
