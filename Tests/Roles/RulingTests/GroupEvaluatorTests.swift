import ClusterInterface
import Foundation
import MetricsModel
import QueryScripts
import RuleScripts
import Synchronization
import TestSupport
import Testing

@testable import Ruling

@Suite struct GroupEvaluatorTests {
    private static let minute: Int64 = 60_000

    /// A reader that always reports some samples as read, even if the query's range has none.
    ///
    /// An ingester does the same if a chunk overlaps the range and all its samples lie outside it.
    private struct ChunkReader: ExpressionEvaluator, StalenessReader {
        let tenant: MemoryTenant

        func ending(
            matching matchers: [LabelMatcher],
            of id: TenantID,
            reading sources: [TenantID],
            at times: ClosedRange<Int64>
        ) -> SeriesEnding {
            tenant.ending(matching: matchers, of: id, reading: sources, at: times)
        }

        func evaluate(
            _ expression: String,
            of id: TenantID,
            reading sources: [TenantID],
            at time: Int64
        ) async throws -> [SampledSeries] {
            try await tenant.evaluate(expression, of: id, reading: sources, at: time)
        }

        func result(
            of expression: String,
            of id: TenantID,
            reading sources: [TenantID],
            at time: Int64
        ) async throws -> ExpressionResult {
            ExpressionResult(
                elements: try await evaluate(expression, of: id, reading: sources, at: time),
                samplesRead: 5
            )
        }
    }

    /// A reader whose first query finds nothing, as if the samples arrived just after it.
    private final class LateReader: ExpressionEvaluator, StalenessReader {
        private let tenant: MemoryTenant
        private let isFirst = Atomic(true)

        init(_ tenant: MemoryTenant) { self.tenant = tenant }

        func ending(
            matching matchers: [LabelMatcher],
            of id: TenantID,
            reading sources: [TenantID],
            at times: ClosedRange<Int64>
        ) -> SeriesEnding {
            tenant.ending(matching: matchers, of: id, reading: sources, at: times)
        }

        func evaluate(
            _ expression: String,
            of id: TenantID,
            reading sources: [TenantID],
            at time: Int64
        ) async throws -> [SampledSeries] {
            if isFirst.exchange(false, ordering: .relaxed) { return [] }
            return try await tenant.evaluate(expression, of: id, reading: sources, at: time)
        }
    }

    /// Cannot read more than one lookback period, as if older samples were in a store that does not answer.
    private struct RecentReader: ExpressionEvaluator, StalenessReader {
        let tenant: MemoryTenant

        func ending(
            matching matchers: [LabelMatcher],
            of id: TenantID,
            reading sources: [TenantID],
            at times: ClosedRange<Int64>
        ) throws -> SeriesEnding {
            guard times.count == 1 else { throw RuleFault(message: "the store does not answer") }
            return tenant.ending(matching: matchers, of: id, reading: sources, at: times)
        }

        func evaluate(
            _ expression: String,
            of id: TenantID,
            reading sources: [TenantID],
            at time: Int64
        ) async throws -> [SampledSeries] {
            try await tenant.evaluate(expression, of: id, reading: sources, at: time)
        }

        func result(
            of expression: String,
            of id: TenantID,
            reading sources: [TenantID],
            at time: Int64
        ) async throws -> ExpressionResult {
            try await ChunkReader(tenant: tenant).result(
                of: expression,
                of: id,
                reading: sources,
                at: time
            )
        }
    }

    /// Fails every query.
    private struct FailingReader: ExpressionEvaluator {
        func evaluate(
            _ expression: String,
            of id: TenantID,
            reading sources: [TenantID],
            at time: Int64
        ) async throws -> [SampledSeries] {
            throw RuleFault(message: "the store does not answer")
        }
    }

    /// Fails every write that has more than `maximumCount` series.
    private struct LimitedWriter: SampleWriter {
        struct Refusal: RetryableError { let isTemporary: Bool }

        let tenant: MemoryTenant
        let maximumCount: Int
        var isTemporary = false

        func write(_ series: [SampledSeries], of id: TenantID) async throws -> SampleWriteAnswer {
            guard series.count <= maximumCount else { throw Refusal(isTemporary: isTemporary) }
            return try await tenant.write(series, of: id)
        }
    }

    /// Evaluates one rule group over the series `up{job="api"}`, which has a sample each minute.
    private struct Bench {
        let tenant: MemoryTenant
        var group: RuleGroup
        var state = GroupState()
        var settings = RulingSettings()
        var options = EvaluationOptions()
        /// If set, the rules run their queries on this evaluator instead of `tenant`.
        var reader: (any ExpressionEvaluator)?
        /// If set, the rules write their samples to this writer instead of `tenant`.
        var writer: (any SampleWriter)?

        var alerts: [Alert] { state.rules.flatMap(\.alerts.active) }

        mutating func replace(_ rules: String) throws {
            group = try RuleFile(yaml: "groups:\n- name: g\n  rules:\n" + rules).groups[0]
        }

        init(up points: String, _ rules: String) throws {
            tenant = MemoryTenant([
                try SeriesNotation.series("up{job=\"api\"}", points, from: 0, step: minute)
            ])
            group = try #require(
                try RuleFile(yaml: "groups:\n- name: g\n  rules:\n" + rules).groups.first
            )
        }

        /// Evaluates the group at minute `time`.
        mutating func evaluate(
            _ time: Int64,
            isCatchUp: Bool = false,
            sentUntil newest: Int64? = nil,
            limits: TenantLimits = TenantLimits()
        ) async throws -> [AlertNotification] {
            state.adapt(to: group)
            var options = options
            options.isCatchUp = isCatchUp
            options.newestSent = newest.map { min($0, time) * minute } ?? options.newestSent
            return try await GroupEvaluator(
                evaluator: reader ?? tenant,
                writer: writer ?? tenant,
                settings: settings,
                limits: LimitsTable(defaults: limits),
                clock: { 0 }
            ).evaluate(group, of: .anonymous, &state, at: time * minute, options: options)
        }

        func values(_ expression: String, at time: Int64) async throws -> [Double] {
            try await tenant.evaluate(expression, of: .anonymous, at: time * minute)
                .flatMap(\.samples.values)
        }
    }

    private static let down = """
          - alert: Down
            expr: up == 0
            for: 2m

        """

    @Test func `an alert is pending, fires, and is resolved`() async throws {
        var bench = try Bench(up: "1 0 0 0 1", Self.down)
        #expect(try await bench.evaluate(0).isEmpty)
        #expect(try await bench.evaluate(1).isEmpty)
        #expect(bench.state.rules[0].alerts.active.map(\.state) == [.pending])
        #expect(try await bench.values("ALERTS{alertstate='pending'}", at: 1) == [1])
        #expect(try await bench.evaluate(2).isEmpty)
        let fired = try await bench.evaluate(3)
        #expect(fired.map(\.labels) == [["alertname": "Down", "job": "api"]])
        #expect(fired.map(\.startsAt) == [3 * Self.minute])
        #expect(fired.map(\.endsAt) == [7 * Self.minute])
        #expect(try await bench.values("ALERTS", at: 3) == [1])
        #expect(try await bench.values("ALERTS_FOR_STATE", at: 3) == [60])
        let resolved = try await bench.evaluate(4)
        #expect(resolved.map(\.endsAt) == [4 * Self.minute])
        #expect(try await bench.values("ALERTS", at: 4) == [])
    }

    @Test func `an alert goes on in another group, and after Prometheus`() async throws {
        var bench = try Bench(up: "0x9", Self.down)
        for time in 0...1 as ClosedRange<Int64> { _ = try await bench.evaluate(time) }
        // The state of a renamed group begins anew.
        bench.state = GroupState()
        #expect(try await bench.evaluate(2).map(\.startsAt) == [2 * Self.minute])
        #expect(bench.state.rules[0].alerts.active.map(\.activeAt) == [0])
    }

    /// Simulates a sender that is down for some minutes, and then sends all samples that it has buffered.
    @Test func `an alert goes on while no data comes, and recordings get no gap`() async throws {
        let rules = Self.down + "  - {record: a, expr: up + 1}\n"
        var bench = try Bench(up: "0x3", rules)
        for time in 0...20 as ClosedRange<Int64> {
            let sent = try await bench.evaluate(time, sentUntil: 3)
            #expect(sent.allSatisfy { !$0.isResolved && $0.startsAt == 2 * Self.minute })
        }
        #expect(
            bench.alerts.map { $0.annotations["engram_held"] }
                == [
                    "no samples of the tenant have arrived for the time after 1970-01-01T00:03:00.000Z"
                ]
        )
        #expect(try await bench.values("ALERTS", at: 20) == [1])
        #expect(try await bench.values("count_over_time(a[1h])", at: 20) == [8])
        for time in 4...21 as ClosedRange<Int64> {
            let sample = SampleColumns(timestamps: [time * Self.minute], values: [Double(time)])
            let series = SampledSeries(labels: ["__name__": "up", "job": "api"], samples: sample)
            _ = try await bench.tenant.write([series], of: .anonymous)
        }
        let end = try await bench.evaluate(21, sentUntil: 21)
        #expect(end.map(\.isResolved) == [true] && end.map(\.annotations) == [[:]])
        #expect(try await bench.values("count_over_time(a[1h])", at: 21) == [22])
        #expect(try await bench.values("a", at: 15) == [16])
    }

    @Test func `an alert without data is resolved after an hour`() async throws {
        var bench = try Bench(up: "0x3", Self.down)
        for time in 0...68 as ClosedRange<Int64> {
            _ = try await bench.evaluate(time, sentUntil: 3)
        }
        #expect(bench.state.rules[0].alerts.active.isEmpty)
        #expect(bench.state.rules[0].alerts.alerts.map(\.resolvedAt) == [63 * Self.minute])
    }

    @Test(
        arguments: [
            // The tenant goes on sending other series.
            (points: "0x3", expression: "up == 0", sentUntil: 99, end: 8),
            (points: "0x3 stale", expression: "max_over_time(up[5m]) == 0", sentUntil: 99, end: 8),
            // The tenant stops sending. In the first case it has sent a staleness marker before that. In the second
            // case the alert's condition does not depend on any samples.
            (points: "0x3 stale", expression: "max_over_time(up[5m]) == 0", sentUntil: 4, end: 8),
            (points: "0x3", expression: "vector(time()) < 300", sentUntil: 3, end: 5),
        ] as [(String, String, Int64, Int64)]
    )
    func `an alert ends as in Prometheus unless samples are missing`(
        points: String,
        expression: String,
        sentUntil: Int64,
        end: Int64
    ) async throws {
        var bench = try Bench(
            up: points,
            "  - {alert: A, expr: '\(expression)'}\n  - {record: a, expr: '\(expression)'}\n"
        )
        for time in 0...end { _ = try await bench.evaluate(time, sentUntil: sentUntil) }
        #expect(bench.state.rules[0].alerts.alerts.map(\.resolvedAt) == [end * Self.minute])
        #expect(try await bench.values("a", at: end) == [])
    }

    @Test(arguments: ["up{job!=\"api\"} == 0", "up > 0"])
    func `the alert of a narrowed rule ends, also while the sender is away`(
        expression: String
    ) async throws {
        var bench = try Bench(up: "0", "  - {alert: A, expr: up == 0}\n")
        for time in 0...9 as ClosedRange<Int64> { _ = try await bench.evaluate(time, sentUntil: 0) }
        #expect(bench.alerts.count == 1)
        try bench.replace("  - {alert: A, expr: '\(expression)'}\n")
        #expect(try await bench.evaluate(10, sentUntil: 0).map(\.isResolved) == [true])
    }

    @Test(arguments: [(points: "0x3", isHeld: true), (points: "0x3 stale", isHeld: false)])
    func `an alert over a recording that the outage of the store has stopped is held`(
        points: String,
        isHeld: Bool
    ) async throws {
        let rules = ["up == 0", "absent(up)", "absent(never)"].enumerated().map {
            "  - {alert: A\($0), expr: \($1)}\n"
        }
        var bench = try Bench(up: points, rules.joined())
        bench.options.mayLackRecording = { _ in true }
        for time in 0...20 as ClosedRange<Int64> {
            _ = try await bench.evaluate(time, sentUntil: 99)
        }
        let texts = bench.alerts.map {
            ($0.labels.value(of: "alertname") ?? "")
                + ($0.annotations["engram_held"].map { ": " + $0 } ?? "")
        }
        #expect(texts == [isHeld ? "A0: an outage has stopped the recording of up" : "A1", "A2"])
    }

    @Test(arguments: [("0x3", 0), ("0x3 stale", 1), ("0x3 _x8 0", 0), ("0x3 stale _x7 0", 1)])
    func `a late evaluation tells a gap of a recording from its end`(
        points: String,
        ends: Int
    ) async throws {
        var bench = try Bench(up: points, "  - {alert: A, expr: up == 0}\n")
        (bench.options.mayLackRecording, bench.options.newestSent) = (
            { _ in true }, 12 * Self.minute
        )
        bench.reader = ChunkReader(tenant: bench.tenant)
        var sent: [AlertNotification] = []
        for time in 0...11 as ClosedRange<Int64> { sent += try await bench.evaluate(time) }
        #expect(Set(sent.filter(\.isResolved).map(\.endsAt)).count == ends)
    }

    /// The recorded series `up` has a sample each minute until minute `last`.
    ///
    /// With even seeds, a staleness marker follows one minute later.
    @Test(arguments: Effort.seeds(0..<200 as Range<UInt64>))
    func `only a marker ends the alert over a recording, whichever evaluations fail or are missed`(
        seed: UInt64
    ) async throws {
        var random = SeededGenerator(seed: seed)
        let (last, hasMarker) = (Int.random(in: 1...20, using: &random), seed.isMultiple(of: 2))
        var bench = try Bench(
            up: "0x\(last)" + (hasMarker ? " stale" : ""),
            "  - {alert: A, expr: up == 0}\n  - {alert: B, expr: absent(up)}\n"
        )
        bench.options.mayLackRecording = { _ in true }
        var time: Int64 = 0
        while time < 90 {
            bench.reader = nil
            _ = try await bench.evaluate(time, sentUntil: 99)
            #expect(
                bench.alerts.map { $0.labels.value(of: "alertname") }
                    == [hasMarker && time > last ? "B" : "A"],
                "at \(time) with samples up to \(last)"
            )
            let outage = Bool.random(using: &random) ? 0 : Int64.random(in: 1...30, using: &random)
            bench.reader = FailingReader()
            for failing in time + 1..<time + 1 + outage where seed % 4 < 2 {
                _ = try await bench.evaluate(failing, sentUntil: 99)
            }
            time += 1 + outage
        }
    }

    @Test(
        arguments: [
            (expression: "up == 0", alerts: 1), ("max_over_time(up[15m]) == 0", 1),
            ("vector(time() % 120) > 0 unless on() up", 0),
        ],
        [false, true]
    )
    func
        `a stopped recording is found long before the result changes, or assumed if the search fails`(
            rule: (expression: String, alerts: Int),
            searchFails: Bool
        ) async throws
    {
        var bench = try Bench(up: "0x3", "  - {alert: A, expr: '\(rule.expression)'}\n")
        if searchFails { bench.reader = RecentReader(tenant: bench.tenant) }
        for time in 0...30 as ClosedRange<Int64> {
            if time == 4 { bench.options.mayLackRecording = { _ in true } }
            _ = try await bench.evaluate(time, sentUntil: 99)
            #expect(bench.alerts.count == rule.alerts, "at \(time)")
        }
    }

    @Test(arguments: [(delay: 0, isHeld: false), (delay: 60_000, isHeld: true)] as [(Int64, Bool)])
    func `a rule with a short window is held if the sender has stayed silent since`(
        delay: Int64,
        isHeld: Bool
    ) async throws {
        let expression = "max_over_time(up[50s]) == 0"
        var bench = try Bench(
            up: "0",
            "  - {alert: A, expr: '\(expression)'}\n  - {record: a, expr: '\(expression)'}\n"
        )
        _ = try await bench.evaluate(0)
        (bench.options.newestSent, bench.options.delay) = (40_000, delay)
        _ = try await bench.evaluate(1)
        #expect(bench.alerts.count == (isHeld ? 1 : 0))
        #expect(try await bench.values("a", at: 1) == (isHeld ? [0] : []))
    }

    @Test(arguments: [false, true])
    func `an alert over a stopped recording is held for at most a day`(
        searchFails: Bool
    ) async throws {
        var bench = try Bench(
            up: "0x3",
            "  - {alert: A, expr: up == 0}\n  - {alert: B, expr: absent(up)}\n"
        )
        if searchFails { bench.reader = RecentReader(tenant: bench.tenant) }
        bench.options.mayLackRecording = { _ in true }
        for hour in 0...26 as ClosedRange<Int64> {
            _ = try await bench.evaluate(hour * 60, sentUntil: hour * 60)
            let names = bench.alerts.map { $0.labels.value(of: "alertname") ?? "" }
            #expect(names == [hour <= 24 ? "A" : "B"], "after \(hour) hours")
        }
    }

    @Test func `an alert goes on if its recording catches up during the evaluation`() async throws {
        var bench = try Bench(up: "0x3", "  - {alert: A, expr: up == 0}\n")
        bench.options.mayLackRecording = { _ in true }
        _ = try await bench.evaluate(0)
        bench.reader = LateReader(bench.tenant)
        _ = try await bench.evaluate(1)
        #expect(bench.alerts.count == 1)
    }

    @Test func `an alert is held while its sender is back, but not yet its recording`() async throws
    {
        var bench = try Bench(up: "0x3", "  - {alert: A, expr: up == 0}\n")
        bench.options.mayLackRecording = { _ in true }
        for time in 0...15 as ClosedRange<Int64> {
            _ = try await bench.evaluate(time, sentUntil: 3)
        }
        _ = try await bench.evaluate(16, sentUntil: 16)
        #expect(
            bench.alerts.map { $0.annotations["engram_held"] } == [
                "an outage has stopped the recording of up"
            ]
        )
    }

    @Test func `of evaluations that catch up, only the ends of alerts are sent at once`()
        async throws
    {
        var bench = try Bench(up: "0 0 0 1 0 0 0 0", Self.down)
        var sent: [AlertNotification] = []
        for time in 0...7 as ClosedRange<Int64> {
            sent += try await bench.evaluate(time, isCatchUp: time < 7)
        }
        #expect(
            sent.map { [$0.startsAt, $0.endsAt].map { $0 / Self.minute } } == [[2, 3], [6, 11]]
        )
        #expect(sent.map(\.isResolved) == [true, false] && sent.allSatisfy(\.isNew))
    }

    @Test func `alerts name their tenant from when there are several, and keep their labels`()
        async throws
    {
        var bench = try Bench(up: "0x9", "  - {alert: A, expr: up == 0}\n")
        #expect(try await bench.evaluate(0).map(\.labels) == [["alertname": "A", "job": "api"]])
        bench.options.hasSeveralTenants = true
        try bench.replace(
            "  - {alert: A, expr: up == 0}\n  - {alert: B, expr: up == 0, labels: {engram_tenant: other}}\n"
        )
        #expect(
            try await bench.evaluate(2).map(\.labels) == [
                ["alertname": "A", "job": "api"],
                [
                    "alertname": "B", "job": "api", "engram_tenant": "anonymous",
                    "exported_engram_tenant": "other",
                ],
            ]
        )
        bench.settings.tenantLabel = "tenant"
        #expect(
            try await bench.evaluate(4).map { $0.labels["tenant"] } == ["anonymous", "anonymous"]
        )
    }

    @Test func `an alert that an earlier release has sent keeps its labels`() async throws {
        var bench = try Bench(up: "0x9", "  - {alert: A, expr: up == 0}\n")
        let sent = try await bench.evaluate(0).map(\.labels)
        let stored = String(decoding: try JSONEncoder().encode(bench.state), as: UTF8.self)
        let earlier = stored.replacing("\"hasTenantLabel\"", with: "\"unknown\"")
        #expect(earlier != stored && sent.count == 1)
        bench.state = try JSONDecoder().decode(GroupState.self, from: Data(earlier.utf8))
        bench.options.hasSeveralTenants = true
        #expect(try await bench.evaluate(2).map(\.labels) == sent)
    }

    @Test(arguments: [([1, 2, 3], [2, 3]), ([2, 3], [1, 2, 3]), ([1, 2], [2, 1])])
    func `rules of one name keep their series and alerts when others come and go`(
        before: [Int],
        after: [Int]
    ) async throws {
        func rules(_ codes: [Int]) -> String {
            codes.map { code in
                let expression = "'label_replace(vector(1), \"code\", \"\(code)\", \"\", \"\")'"
                return
                    "  - {record: x, expr: \(expression)}\n  - {alert: A, expr: \(expression), for: 1m}\n"
            }.joined()
        }
        var bench = try Bench(up: "1", rules(before))
        for time in 0...1 as ClosedRange<Int64> { _ = try await bench.evaluate(time) }
        try bench.replace(rules(after))
        _ = try await bench.evaluate(2)
        #expect(bench.state.rules.allSatisfy { $0.health == .good })
        #expect(try await bench.values("count(x)", at: 2) == [Double(after.count)])
        #expect(bench.alerts.map(\.state) == after.map { before.contains($0) ? .firing : .pending })
    }

    @Test func `an alert of two rules is resolved when both have ended it`() async throws {
        var bench = try Bench(
            up: "0 1 2 3",
            "  - {alert: A, expr: up < 1}\n  - {alert: A, expr: up < 3}\n"
        )
        for time in 0...3 as ClosedRange<Int64> {
            #expect(
                try await bench.evaluate(time).count(where: \.isResolved) == (time == 3 ? 1 : 0)
            )
        }
    }

    @Test(arguments: [false, true])
    func `a repeated evaluation is no failure`(mayBeRepeated: Bool) async throws {
        var bench = try Bench(up: "1", "  - {record: n, expr: sum(n) + 1 or vector(1)}\n")
        bench.options.mayBeRepeated = mayBeRepeated
        for _ in 0..<2 { _ = try await bench.evaluate(0) }
        #expect(bench.state.rules[0].health == (mayBeRepeated ? .good : .failed))
        #expect(try await bench.values("n", at: 0) == [1])
    }

    @Test(arguments: [
        ("up or vector(0)", "7"), ("(up * 2 or vector(0)) + 1", "15"),
        ("sort_desc(up or vector(0)) * 2", "14"), ("vector(0) or up", "0"),
    ])
    func `a query in a template keeps the order of Prometheus`(
        query: String,
        first: String
    ) async throws {
        let rule =
            "  - {alert: A, expr: up, annotations: {a: '{{ query \"\(query)\" | first | value }}'}}\n"
        var bench = try Bench(up: "7", rule)
        #expect(try await bench.evaluate(0).map { $0.annotations["a"] } == [first])
    }

    @Test func `a rule sees the results of those before, and ended series are marked`() async throws
    {
        var bench = try Bench(
            up: "1 1 stale",
            """
              - {record: "a:up", expr: up, labels: {job: "", x: y}}
              - {record: "b:up", expr: "a:up * 2"}

            """
        )
        _ = try await bench.evaluate(0)
        #expect(try await bench.values("{x='y'}", at: 0) == [1, 2])
        _ = try await bench.evaluate(2)
        #expect(try await bench.values("{x='y'}", at: 2) == [])
        _ = try await bench.evaluate(1)
        #expect(bench.state.rules.map(\.health) == [.failed, .failed])
        #expect(bench.state.rules[0].lastError == "out of order sample")
    }

    @Test func `series of a removed rule end with the next evaluation`() async throws {
        var bench = try Bench(up: "1x9", "  - {record: a, expr: up}\n  - {record: b, expr: up}\n")
        _ = try await bench.evaluate(0)
        bench.group.rules.removeFirst()
        _ = try await bench.evaluate(1)
        #expect(try await bench.values("a", at: 1) == [])
        #expect(try await bench.values("b", at: 1) == [1])
    }

    @Test(arguments: [false, true])
    func `the series of a failed write are remembered only if they may be stored`(
        isTemporary: Bool
    ) async throws {
        var bench = try Bench(up: "0 1 2 3", "  - {record: a, expr: 'count_values(\"n\", up)'}\n")
        bench.options.skipsUnavailable = true
        _ = try await bench.evaluate(0)
        let stored = bench.state.rules[0].written
        bench.writer = LimitedWriter(
            tenant: bench.tenant,
            maximumCount: 0,
            isTemporary: isTemporary
        )
        for time in 1...3 as ClosedRange<Int64> { _ = try await bench.evaluate(time) }
        #expect(stored.count == 1 && bench.state.rules[0].health == .failed)
        #expect((bench.state.rules[0].written == stored) == !isTemporary)
    }

    @Test func `a rule recovers after its markers are refused permanently`() async throws {
        var bench = try Bench(up: "1x9", "  - {record: a, expr: up}\n")
        _ = try await bench.evaluate(0)
        bench.state.rules[0].written = [["__name__": "a", "n": "1"], ["__name__": "a", "n": "2"]]
        bench.writer = LimitedWriter(tenant: bench.tenant, maximumCount: 1)
        _ = try await bench.evaluate(1)
        #expect(bench.state.rules[0].health == .failed)
        _ = try await bench.evaluate(2)
        #expect(bench.state.rules[0].health == .good && bench.state.rules[0].written.count == 1)
    }

    @Test(arguments: [false, true])
    func `the markers of a removed rule are kept only after a temporary error`(
        isTemporary: Bool
    ) async throws {
        var bench = try Bench(up: "1x9", "  - {record: a, expr: up}\n")
        _ = try await bench.evaluate(0)
        bench.group.rules.removeFirst()
        bench.writer = LimitedWriter(
            tenant: bench.tenant,
            maximumCount: 0,
            isTemporary: isTemporary
        )
        _ = try await bench.evaluate(1)
        #expect(bench.state.abandoned.count == (isTemporary ? 1 : 0))
    }

    @Test func `the limit of the tenant holds if the group has none or a greater one`() async throws
    {
        var bench = try Bench(up: "1x9", "  - {record: a, expr: up or vector(1)}\n")
        var limits = TenantLimits()
        limits.maxRuleEvaluationResults = 1
        for (limit, error) in [
            (0, "exceeded limit of 1 with 2 series"), (5, "exceeded limit of 1 with 2 series"),
        ] {
            bench.group.limit = limit
            _ = try await bench.evaluate(1, limits: limits)
            #expect(bench.state.rules[0].lastError == error)
        }
        limits.maxRuleEvaluationResults = 2
        _ = try await bench.evaluate(1, limits: limits)
        #expect(bench.state.rules[0].lastError == "")
    }

    @Test func `only with the right to do so a rule reads other tenants`() async throws {
        var bench = try Bench(up: "1x9", "  - {record: a, expr: up}\n")
        bench.group.sourceTenants = [.anonymous]
        _ = try await bench.evaluate(1)
        #expect(bench.state.rules[0].lastError.contains("limits.ruleFederation"))
        var limits = TenantLimits()
        limits.allowsRuleFederation = true
        _ = try await bench.evaluate(2, limits: limits)
        #expect(bench.state.rules[0].health == .good)
    }

    @Test func `too many alerts are an error that keeps those before`() async throws {
        var bench = try Bench(up: "0x9", "  - {alert: A, expr: up == 0}\n")
        bench.group.limit = 1
        #expect(try await bench.evaluate(0).count == 1)
        let expression = "label_replace(up, 'n', '1', 'x', '') or up"
        bench.group.rules[0] = Rule(kind: .alerting, name: "A", expression: expression)
        #expect(try await bench.evaluate(2).isEmpty)
        #expect(bench.state.rules[0].lastError == "exceeded limit of 1 with 2 alerts")
        #expect(bench.state.rules[0].alerts.active.count == 1)
    }
}

/// Tests what is reported for a rule whose selectors match no series.
@Suite struct MissingSeriesTests {
    @Test func `a rule without any series for a day says so once`() async throws {
        let rules = """
            groups:
            - name: g
              rules:
              - {alert: Misspelled, expr: upp == 0}
              - {alert: Healthy, expr: up == 0}
              - {alert: Constant, expr: vector(1) > 1}
              - {alert: Absent, expr: absent(upp)}
            """
        let group = try #require(try RuleFile(yaml: rules).groups.first)
        let hour: Int64 = 3_600_000
        let tenant = MemoryTenant([
            try SeriesNotation.series("up{job=\"api\"}", "1x30", from: 0, step: hour)
        ])
        var state = GroupState()
        state.adapt(to: group)
        var reports: [[String]] = []
        for time in 0...26 as ClosedRange<Int64> {
            _ = try await GroupEvaluator(
                evaluator: tenant,
                writer: tenant,
                settings: RulingSettings(),
                clock: { 0 }
            ).evaluate(group, of: .anonymous, &state, at: time * hour)
            reports.append(state.takeRulesWithoutSeries())
        }
        #expect(reports[24] == ["Misspelled"])
        #expect(reports.joined().count == 1)
        #expect(state.rules.map(\.noSeriesSince) == [0, nil, nil, nil])
        #expect(state.rules[0].health == .good)
    }
}
