import ClusterInterface
import EmbeddedStorage
import Ingestion
import JSONCoding
import MetricsModel
import Querying
import StorageSchema
import TestSupport
import Testing

@testable import NetworkFixtures
@testable import Traffic

/// The failure series of two pods vanish and return in the last hour, while their success series have no gaps.
@Suite struct AbsentSeriesTests {
    enum Cause: CaseIterable { case restart, expiry, dropped }

    /// Returns a counter with a sample every five minutes in the `days` days up to ``MeshNode/end``.
    ///
    /// - Parameter value: Gets the minutes relative to that end, which are 0 or negative; nil leaves the sample out.
    private func series(
        _ labels: Labels,
        days: Int64 = 4,
        _ value: (Int64) -> Double?
    ) -> ServiceReportTests.Series {
        var series = ServiceReportTests.series(labels) { _ in nil }
        for minute in stride(from: -days * 1440, through: 0, by: 5) {
            guard let value = value(minute) else { continue }
            series.samples.append(
                timestamp: MeshNode.end + minute * MeshNode.minute,
                value: value,
                start: 0
            )
        }
        return series
    }

    @Test(arguments: Cause.allCases, Effort.seeds(0..<20 as Range<UInt64>))
    func
        `a series that returns has its true count, unless a warning says that a reset may be hidden`(
            cause: Cause,
            seed: UInt64
        ) async throws
    {
        var random = SeededGenerator(seed: seed)
        let (node, recorded) = (MeshNode(), MeshNode())
        let start =
            -5 * Int64.random(in: seed.isMultiple(of: 4) ? 10...16 : 20...1100, using: &random)
        let (old, new) = (
            Double(Int.random(in: 1...30, using: &random)),
            Double(Int.random(in: 1...60, using: &random))
        )
        for pod in ["web-1", "web.(2"] {
            try await node.write([
                series(["pod": pod]) {
                    cause == .restart && $0 > start ? Double($0 - start) : 1e6 + Double($0)
                },
                series(["pod": pod, "response_code": "503"]) {
                    $0 <= start ? old : $0 < -25 ? nil : cause == .dropped ? old + new : new
                },
            ])
        }
        if Bool.random(using: &random) { _ = await node.node.ingester.flushAll() }
        let objective = try MeshNode.objective(
            #"total: istio_requests_total, bad: 'istio_requests_total{response_code="503"}', period: 1h"#
        )
        try await node.record(
            [Recording.ofMesh[0], objective.indicator.recording],
            alsoIn: recorded
        )
        // An expired counter starts again from 0. If it returns with at least its old value, that reset is invisible:
        // the counter seems to have kept running while its samples were dropped, and to have grown by `new - old`.
        let isHidden = cause == .expiry && new >= old
        let expected = 2 * (isHidden ? new - old : new)
        for target in [node, recorded] {
            let (report, budget) = (
                try await target.report(), try await target.budget(of: objective)
            )
            #expect(
                [report.row("cart")?.counts[1], budget["bad"]?.number] == [expected, expected]
            )
            for answer in [report, budget] {
                #expect(
                    answer.text(of: "warnings")
                        == (isHidden || cause == .dropped ? HiddenResets.warning.string : "")
                )
            }
        }
    }

    @Test(
        arguments: [
            (metric: "istio_requests_total", hours: Int64(70), value: 8.0),
            (metric: "istio_request_duration_milliseconds_bucket", hours: 50, value: 2),
        ],
        [false, true]
    )
    func `a series from before the lookback has a warning`(
        absent: (metric: String, hours: Int64, value: Double),
        isOld: Bool
    ) async throws {
        let node = MeshNode()
        try await node.write([ServiceReportTests.steady(1, ["pod": "web-2"])])
        for le in absent.metric.hasSuffix("bucket") ? ["10", "+Inf"] : [""] {
            let labels: Labels = ["__name__": absent.metric, "le": le]
            try await node.write([
                series(labels) { 1e6 + Double($0) },
                series(labels.setting("response_code", to: "503")) {
                    $0 > -25 || isOld && $0 < -60 * absent.hours ? absent.value : nil
                },
            ])
        }
        #expect(
            try await node.report().text(of: "warnings")
                == (isOld ? HiddenResets.warning.string : "")
        )
    }

    @Test(
        arguments: [(4, 500, true), (4, 3, false), (1, 500, false)] as [(Int64, Double, Bool)],
        [false, true]
    )
    func `a high first value has a warning if its pod is older than the retention`(
        pod: (days: Int64, failures: Double, isDoubtful: Bool),
        isByRule: Bool
    ) async throws {
        var limits = TenantLimits()
        let (name, period) = (
            "istio_requests_total", TestNode.now - MeshNode.end + 48 * MeshNode.hour
        )
        if isByRule {
            limits.retentionRules = [
                RetentionRule(selector: name, matchers: [.metric(name)], period: period)
            ]
        } else {
            limits.retentionMilliseconds = period
        }
        let node = MeshNode(limits: limits)
        _ = try await node.offer([
            series([:], days: pod.days) { 1e6 + Double($0) },
            series(["response_code": "503"]) { $0 < -25 ? nil : pod.failures },
        ])
        _ = await node.node.ingester.flushAll()
        let budget = try await node.budget(
            of: try MeshNode.objective("workload: shop/cart, period: 1h")
        )
        #expect(budget["bad"]?.number == pod.failures)
        #expect(budget.text(of: "warnings") == (pod.isDoubtful ? UnreadHistory.warning.string : ""))
    }

    @Test(arguments: [-9000, -80] as [Int64])
    func `a series that a retention rule cuts is not new`(podStart: Int64) async throws {
        var limits = TenantLimits()
        limits.retentionRules = [
            RetentionRule(
                selector: "{}",
                matchers: [LabelMatcher(name: "response_code", equals: "503")],
                period: TestNode.now - MeshNode.end + 32 * MeshNode.minute
            )
        ]
        let node = MeshNode(limits: limits)
        _ = try await node.offer([
            series([:]) { $0 < podStart ? nil : Double($0 - podStart) },
            series(["response_code": "503"]) { $0 <= podStart ? nil : 3 },
        ])
        _ = await node.node.ingester.flushAll()
        let budget = try await node.budget(
            of: try MeshNode.objective("workload: shop/cart, period: 1h")
        )
        #expect(
            budget.text(of: "warnings") == TrafficCounts.partlyExpired.string
        )
        #expect(budget["bad"]?.number == 0)
    }

    /// What a deletion has removed before the failure series appears.
    ///
    /// In the first three cases, the deleted samples already included the failures that the series appears with. In the
    /// other cases, those failures are new.
    enum Deleted: CaseIterable {
        case series, pod, seriesAfterRestart, seriesBeforeRestart, otherSeries, earlierPods
    }

    @Test(arguments: Deleted.allCases, [(-80, 3), (-2000, 500)] as [(Int64, Double)])
    func `a counter has a warning if a deletion may have removed its earlier samples`(
        deleted: Deleted,
        past: (end: Int64, failures: Double)
    ) async throws {
        let isOld = [.series, .pod, .seriesAfterRestart].contains(deleted)
        let end = deleted == .series || deleted == .seriesAfterRestart ? past.end : past.end - 200
        let restart = [.seriesAfterRestart: end - 100, .seriesBeforeRestart: end + 100][deleted]
        let selector = [.pod: #"{pod="web-1"}"#, .otherSeries: #"{user=~".+"}"#][deleted]
        try await TemporaryStore.with { store in
            let (node, recorded) = (MeshNode(deletions: store), MeshNode())
            try await node.write([
                series(["pod": "web-1"]) {
                    if let restart, $0 > restart { return Double($0 - restart) }
                    return deleted == .earlierPods && $0 < end + 100 ? nil : 1e6 + Double($0)
                },
                series(["pod": "web-1", "response_code": "503"]) {
                    $0 >= -25 || isOld && (end - 50...end).contains($0) ? past.failures : nil
                },
            ])
            _ = try await store.order(
                [selector ?? #"{response_code=~"5.."}"#],
                of: .anonymous,
                in: TimeRange(start: 0, end: MeshNode.end + end * MeshNode.minute + 1)
            )
            let objective = try MeshNode.objective(
                #"total: istio_requests_total, bad: 'istio_requests_total{response_code="503"}', period: 1h"#
            )
            try await node.record([objective.indicator.recording], alsoIn: recorded)
            let expected = isOld ? UnreadHistory.warning.string : ""
            #expect(try await node.report().text(of: "warnings") == expected)
            for target in [node, recorded] {
                let budget = try await target.budget(of: objective)
                #expect(budget["bad"]?.number == past.failures)
                #expect(budget.text(of: "warnings") == expected)
            }
        }
    }

    /// The deletion covers the time from 3000 to 100 minutes before ``MeshNode/end``.
    @Test(arguments: [0, 2, 900] as [Double], [nil, -2000, -80] as [Int64?])
    func `a counter that grew in a deleted time is new only after a later restart`(
        valueBefore: Double,
        restart: Int64?
    ) async throws {
        try await TemporaryStore.with { store in
            let node = MeshNode(deletions: store)
            try await node.write([
                series([:]) {
                    if let restart, $0 > restart { Double($0 - restart) } else { 1e6 + Double($0) }
                },
                series(["response_code": "503"]) {
                    $0 < -3000 ? valueBefore : (-100 ..< -25).contains($0) ? nil : 500
                },
            ])
            _ = try await store.order(
                [#"{response_code="503"}"#],
                of: .anonymous,
                in: TimeRange(
                    start: MeshNode.end - 3000 * MeshNode.minute,
                    end: MeshNode.end - 100 * MeshNode.minute
                )
            )
            let (report, isNew) = (try await node.report(), restart == -80)
            #expect(report.row("cart")?.counts[1] == (isNew ? 500 : 0))
            #expect(report.text(of: "warnings") == (isNew ? "" : DeletedSamples.warning.string))
        }
    }

    @Test(arguments: [false, true])
    func `a high first value has a warning if old samples are lost`(isLost: Bool) async throws {
        try await TemporaryStore.with { store in
            let node = MeshNode(
                losses: LossCopy(store: store, maximumAge: 0, revision: { 0 }, uptime: { 0 })
            )
            try await node.write([
                series([:], days: 34) { 1e6 + Double($0) },
                series(["response_code": "503"]) { $0 < -25 ? nil : 500 },
            ])
            let range = TimeRange(start: 0, end: MeshNode.end - 34 * Slots.day)
            if isLost {
                try await store.record(DataLoss(tenant: .anonymous, range: range, cause: .logsLost))
            }
            #expect(
                try await node.report().text(of: "warnings")
                    == (isLost ? UnreadHistory.warning.string : "")
            )
        }
    }

    enum Past: CaseIterable { case dropped, restarted, unscraped, otherSeries }

    @Test(arguments: Past.allCases, [31, 40] as [Int64])
    func `a series that may have continued has a warning, however long it was absent`(
        past: Past,
        days: Int64
    ) async throws {
        let (node, recorded) = (MeshNode(), MeshNode())
        let absence = -days * 1440 ..< -25
        let all = [
            series(["pod": "web-2"], days: days + 1) { 1e6 + Double($0) },
            series([:], days: days + 1) {
                switch past {
                case .unscraped: absence.contains($0) ? nil : 1
                case .restarted where $0 > -3000: Double($0 + 3000)
                default: 1e6 + Double($0)
                }
            },
            series(["response_code": past == .otherSeries ? "500" : "503"], days: days + 1) {
                $0 < absence.lowerBound ? 6 : nil
            },
            series(["response_code": "503"]) { $0 < absence.upperBound ? nil : 8 },
        ]
        for one in all { try await node.write([one]) }
        _ = await node.node.ingester.flushAll()
        let objective = try MeshNode.objective(
            #"total: istio_requests_total, bad: 'istio_requests_total{response_code="503"}', period: 1h"#
        )
        try await node.record([objective.indicator.recording], alsoIn: recorded)
        let isNew = past == .restarted || past == .otherSeries
        #expect(try await node.report().text(of: "warnings").isEmpty == isNew)
        for target in [node, recorded] {
            let budget = try await target.budget(of: objective)
            #expect(budget.text(of: "warnings").isEmpty == isNew)
            #expect(budget["bad"]?.number == (isNew || days > 32 ? 8 : 2))
        }
    }

    @Test(arguments: [20, 40] as [Int64], [10, 400] as [Int64])
    func `a recording agrees with its sources after an import of a series' distant past`(
        days: Int64,
        reach: Int64
    ) async throws {
        let (node, recorded) = (MeshNode(), MeshNode())
        let objective = try MeshNode.objective(
            #"total: istio_requests_total, bad: 'istio_requests_total{response_code="503"}', period: 1h"#
        )
        var recording = objective.indicator.recording
        recording.reach = reach * Slots.day
        try await node.write([
            series([:], days: 1) { 1e6 + Double($0) },
            series(["response_code": "503"]) { $0 < -25 ? nil : 8 },
        ])
        _ = await node.node.ingester.flushAll()
        try await node.record([recording], alsoIn: recorded)
        #expect(try await recorded.budget(of: objective).text(of: "warnings") == "")

        try await node.write([
            series(["response_code": "503"], days: days) { $0 < 60 - days * 1440 ? 6 : nil }
        ])
        _ = await node.node.ingester.flushAll()
        try await node.record([recording], alsoIn: recorded)
        for target in [node, recorded] {
            let budget = try await target.budget(of: objective)
            #expect(budget["bad"]?.number == (days > 32 ? 8 : 2))
            let warning = days > 32 ? UnreadHistory.warning : HiddenResets.warning
            #expect(budget.text(of: "warnings").contains(warning.string))
        }
        #expect(try await !node.record([recording], alsoIn: recorded))
    }

    /// Samples are imported for a past day, after that day's samples of the pod `short` have expired.
    ///
    /// `reach` is the number of past days that the recording covers. With 10, the day of the import was never recorded.
    /// With 400, that day was recorded while the samples of `short` still existed.
    @Test(arguments: [(20, 10), (40, 10), (20, 400)] as [(Int64, Int64)], ["503", "500"])
    func `an import before the cutoff of other series brings a warning where its series returns`(
        past: (days: Int64, reach: Int64),
        code: String
    ) async throws {
        var limits = TenantLimits()
        limits.retentionRules = [
            RetentionRule(
                selector: "{}",
                matchers: [LabelMatcher(name: "pod", equals: "short")],
                period: 15 * Slots.day
            )
        ]
        let (earlier, node, recorded) = (MeshNode(), MeshNode(limits: limits), MeshNode())
        let objective = try MeshNode.objective(
            #"total: istio_requests_total, bad: 'istio_requests_total{response_code="503"}', period: 1h"#
        )
        var recording = objective.indicator.recording
        recording.reach = past.reach * Slots.day
        let start = -past.days * 1440
        for target in [earlier, node] {
            _ = try await target.offer([
                series(["pod": "short"], days: past.days) {
                    (start + 1...start + 60).contains($0) ? 0 : nil
                },
                series([:], days: 1) { 1e6 + Double($0) },
                series(["response_code": "503"]) { $0 < -25 ? nil : 8 },
            ])
            _ = await target.node.ingester.flushAll()
        }
        _ = try await earlier.record([recording]) { series in
            for target in [earlier, node, recorded] { try await target.write(series) }
            return true
        }
        try await node.write([
            series(["response_code": code], days: past.days) {
                (start + 1...start + 20).contains($0) ? 6 : nil
            }
        ])
        _ = await node.node.ingester.flushAll()
        try await node.record([recording], alsoIn: recorded)
        let budget = try await recorded.budget(of: objective)
        #expect(budget["bad"]?.number == 8)
        #expect(budget.text(of: "warnings").contains("have expired") == (code == "503"))
        #expect(try await !node.record([recording], alsoIn: recorded))
    }

    @Test(arguments: [false, true], [false, true])
    func `durations from before the longest lookback have a warning`(
        isOld: Bool,
        hasCount: Bool
    ) async throws {
        let node = try await durations(absentFor: isOld ? 40 : nil, hasCount: hasCount)
        let objective = try MeshNode.objective("workload: shop/cart, latency: 10ms, period: 1h")
        let warnings = try await node.budget(of: objective).text(of: "warnings")
        #expect(warnings.contains(UnreadHistory.warning.string) == isOld)
    }

    @Test(arguments: [false, true], [false, true])
    func `old durations count once, with or without the series of their count`(
        isOld: Bool,
        hasCount: Bool
    ) async throws {
        let node = try await durations(absentFor: isOld ? 2 : nil, hasCount: hasCount)
        let objective = try MeshNode.objective("workload: shop/cart, latency: 10ms, period: 1h")
        #expect(try await node.events(of: objective) == [isOld ? 62 : 68, 0])
    }

    /// Returns a node on which a histogram appears with 8 observations.
    ///
    /// If `days` is set, the histogram already existed with 6 observations until that many days ago.
    private func durations(absentFor days: Int64?, hasCount: Bool) async throws -> MeshNode {
        let (node, length) = (MeshNode(), (days ?? 2) + 2)
        for (suffix, le) in [("bucket", "10"), ("bucket", "+Inf")]
            + (hasCount ? [("count", "")] : [])
        {
            let labels: Labels = [
                "__name__": "istio_request_duration_milliseconds_\(suffix)", "le": le,
            ]
            try await node.write([
                series(labels, days: length) { 1e6 + Double($0) },
                series(labels.setting("response_code", to: "503"), days: length) { minute in
                    minute > -25 ? 8 : days.flatMap { minute < -1440 * $0 ? 6 : nil }
                },
            ])
        }
        _ = await node.node.ingester.flushAll()
        return node
    }
}
