import ClusterInterface
import Ingestion
import JSONCoding
import MetricsModel
import TestSupport
import Testing

@testable import NetworkFixtures
@testable import Traffic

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

    @Test func `a round begins each hour, and once an import of old samples has ended`() {
        var queue = RecordingQueue()
        let start = MeshNode.end + 20 * MeshNode.minute
        let rounds = [0, 1, 2, 3, 54, 55].map { (minutes: Int64) in
            let now = start + minutes * MeshNode.minute
            queue.update(
                for: [Recording.ofMesh[0]],
                oldBlockAt: minutes < 2 ? 0 : start + 2 * MeshNode.minute,
                at: now
            )
            return queue.take(at: now) != nil
        }
        #expect(rounds == [true, false, false, true, false, true])
    }

    @Test func `a round does not wait for a clock that was set back`() {
        var queue = RecordingQueue()
        for now in [MeshNode.end + 24 * MeshNode.hour, MeshNode.end] {
            queue.update(for: [Recording.ofMesh[0]], oldBlockAt: 0, at: now)
            #expect(queue.hasWork(at: now))
        }
    }

    @Test(arguments: 0..<6 as Range<UInt64>)
    func `after any imports, flushes and rounds, a report is right or warns`(
        seed: UInt64
    ) async throws {
        var random = SeededGenerator(seed: seed)
        let (node, other) = (MeshNode(), MeshNode())
        func report() async throws -> (requests: Double?, warns: Bool) {
            let report = try await node.report(hours: 240)
            return (
                report.row("cart")?.counts[0],
                report.text(of: "warnings").contains("until the recordings")
            )
        }
        for count in 1...6 {
            var (labels, samples) = Input.steady(1, ["pod": "web-\(count)"])
            let age = Int64.random(in: 2...2 + Int64(seed), using: &random) * 24 * MeshNode.hour
            samples.timestamps = samples.timestamps.map { $0 - age }
            samples.values = samples.values.map { [first = samples.values[0]] in $0 - first }
            try await node.write([(labels, samples)])
            if Bool.random(using: &random) { _ = await node.node.ingester.flushAll() }
            let (expected, early) = (7200 * Double(count), try await report())
            #expect(early.warns || early.requests == expected)
            guard count == 1 || Bool.random(using: &random) else { continue }
            _ = await node.node.ingester.flushAll()
            try await node.record([Recording.ofMesh[0]], alsoIn: other)
            _ = await node.node.ingester.flushAll()
            #expect(try await report() == (expected, false))
        }
    }

    @Test func `only blocks of the counted metrics make a day unchecked`() async throws {
        let node = MeshNode()
        try await node.write([Input.steady(1)])
        _ = await node.node.ingester.flushAll()
        try await node.record(alsoIn: MeshNode())
        _ = await node.node.ingester.flushAll()
        func uncheckedDays() async throws -> Int {
            try await node.read {
                let reader = RecordingReader(recording: Recording.ofMesh[0], storage: $0)
                return try await UncheckedDays(in: 0...TestNode.now, inMemoryUntil: 0, reader).days
                    .count
            }
        }
        #expect(try await uncheckedDays() == 0)
        try await node.write([Input.series(["pod": "late"]) { $0 == -900 ? 1 : nil }])
        _ = await node.node.ingester.flushAll()
        #expect(try await uncheckedDays() == 1)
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
                "may be deleted or have expired"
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
                try await node.report(hours: 60).text(of: "warnings").contains(
                    "until the recordings"
                )
                    == isLate
            )
            try await node.record(alsoIn: other)
        }
        let report = try await node.report(hours: 60)
        #expect(report.row("cart")?.counts == [7200, 0] && report.text(of: "warnings") == "")
    }

    @Test(arguments: [false, true])
    func `an import that is smaller than what a retention rule has removed brings a warning`(
        isImported: Bool
    ) async throws {
        var limits = TenantLimits()
        limits.retentionRules = [
            RetentionRule(
                selector: #"{pod="short"}"#,
                matchers: [LabelMatcher(name: "pod", equals: "short")],
                period: MeshNode.hour
            )
        ]
        let (node, expired) = (MeshNode(), MeshNode(limits: limits))
        let series = [
            Input.steady(1),
            Input.steady(1, ["pod": "short", "destination_workload": "mail"], every: 5),
        ]
        for target in [node, expired] { try await target.write(series) }
        try await node.record(alsoIn: expired)
        if isImported { try await expired.write([Input.steady(1, ["pod": "web-2"])]) }
        try await expired.record(alsoIn: MeshNode())
        let report = try await expired.report()
        #expect(report.row("mail")?.counts == [3600, 0])
        #expect(report.text(of: "warnings").contains("have expired") == isImported)
    }

    @Test(arguments: [8, 30, 50] as [Int64])
    func `the hour after the cutoff of a retention rule has no warning`(minute: Int64) async throws
    {
        var limits = TenantLimits()
        let cutoff: Int64 = MeshNode.end - 2 * MeshNode.hour + minute * MeshNode.minute
        limits.retentionRules = [
            RetentionRule(
                selector: "istio_requests_total",
                matchers: [.metric("istio_requests_total")],
                period: TestNode.now - cutoff
            )
        ]
        let (node, expired) = (MeshNode(), MeshNode(limits: limits))
        for target in [node, expired] { try await target.write([Input.steady(1)]) }
        try await node.record(alsoIn: expired)
        try await expired.record(alsoIn: MeshNode())
        let recorded = try await expired.read {
            try await RecordingReader(recording: Recording.ofMesh[0], storage: $0).count(
                Slots(edges: [MeshNode.end - 2 * MeshNode.hour, MeshNode.end]),
                $0.memory
            )
        }
        #expect(recorded.doubts.isEmpty)
        #expect(recorded.flows.map(\.values.sum) == [7200])
    }

    private func node(expiring name: String, _ value: String) -> MeshNode {
        var limits = TenantLimits()
        limits.retentionRules = [
            RetentionRule(
                selector: #"{\#(name)="\#(value)"}"#,
                matchers: [LabelMatcher(name: name, equals: value)],
                period: MeshNode.hour
            )
        ]
        return MeshNode(limits: limits)
    }

    @Test(arguments: [-3600, -3000] as [Double])
    func `a filled gap counts once beside a retention rule for other series`(
        end: Double
    ) async throws {
        let (node, recorded) = (node(expiring: "env", "dev"), MeshNode())
        for isLate in [false, true] {
            try await node.write([
                Input.series { (-7199...end).contains($0) == isLate ? 1e6 + $0 : nil }
            ])
            try await node.record([Recording.ofMesh[0]], alsoIn: recorded)
        }
        #expect(try await recorded.report(hours: 3).row("cart")?.counts == [7200, 0])
    }

    @Test func `hours are corrected after a retention rule that hid their series is lifted`()
        async throws
    {
        let (hiding, lifted, recorded) = (
            node(expiring: "response_code", "503"), MeshNode(), MeshNode()
        )
        for node in [hiding, lifted] {
            try await node.write([Input.steady(1), Input.steady(1, failed)])
            _ = await node.node.ingester.flushAll()
        }
        _ = try await hiding.record([Recording.ofMesh[0]]) { series in
            for target in [hiding, lifted, recorded] { try await target.write(series) }
            return true
        }
        #expect(try await recorded.report().row("cart")?.counts == [3600, 0])
        try await lifted.record([Recording.ofMesh[0]], alsoIn: recorded)
        let report = try await recorded.report()
        #expect(report.row("cart")?.counts == [7200, 3600] && report.text(of: "warnings") == "")
    }

    @Test func `a workload that a rule has hidden is recorded when another rule replaces it`()
        async throws
    {
        let (hiding, changed, recorded) = (
            node(expiring: "pod", "short"), node(expiring: "env", "dev"), MeshNode()
        )
        for node in [hiding, changed] {
            try await node.write([
                Input.steady(1), Input.steady(1, ["pod": "short", "destination_workload": "mail"]),
            ])
            _ = await node.node.ingester.flushAll()
        }
        _ = try await hiding.record([Recording.ofMesh[0]]) { series in
            for target in [hiding, changed, recorded] { try await target.write(series) }
            return true
        }
        #expect(try await recorded.report().row("mail") == nil)
        try await changed.record([Recording.ofMesh[0]], alsoIn: recorded)
        #expect(try await recorded.report().row("mail")?.counts == [3600, 0])
    }

    /// Both histories have the same recording, but their true totals are 7200 and 10,830, so no correction fits both.
    @Test func `a filled gap and a burst of a removed pod look the same, so both warn`()
        async throws
    {
        var results: [[[Double]]] = []
        for hasBurst in [false, true] {
            let (before, after) = (MeshNode(), node(expiring: "pod", "short"))
            try await before.write([
                Input.series { $0 > -3600 || $0 == -7200 && !hasBurst ? 1e6 + $0 : nil },
                Input.series(["pod": "short"]) {
                    $0 > -3600 ? (hasBurst && $0 > -3500 ? 3630 : 0) : nil
                },
            ])
            try await before.record([Recording.ofMesh[0]], alsoIn: after)
            let recorded = try await after.read {
                try await RecordingReader(recording: Recording.ofMesh[0], storage: $0).count(
                    Slots(
                        MeshNode.end - 2 * MeshNode.hour...MeshNode.end,
                        length: Recording.interval
                    ),
                    $0.memory
                )
            }
            results.append(recorded.flows.map(\.values))
            try await after.write([Input.series { 1e6 + $0 }])
            try await after.record([Recording.ofMesh[0]], alsoIn: MeshNode())
            #expect(
                try await after.report(hours: 3).text(of: "warnings").contains(
                    "too high or too low"
                )
            )
        }
        #expect(results[0] == results[1] && results[0].map(\.sum) == [7200])
    }

    @Test func `events that move between buckets are a difference`() async throws {
        let span = MeshNode.end - MeshNode.hour...MeshNode.end
        let found = try await MeshNode().read { storage in
            let reader = RecordingReader(recording: Recording.ofMesh[4], storage: storage)
            let hour = try await SourceHour.all(in: span, reader)[0]
            var coverage = Coverage()
            coverage.add(span)
            let counts = try [1.0, 2].map { upper in
                var counts = TrafficCounts(Slots(span, length: Slots.hour), in: storage.memory)
                let flow = try counts.flow(["workload": "cart"], covering: coverage)
                try counts.add([5], to: flow, Bucket(lower: upper - 1, upper: upper))
                return counts
            }
            return counts.map { RecordingChange(from: counts[0], to: $0).differs(in: hour) }
        }
        #expect(found == [false, true])
    }

    @Test func `other tenants are served while the step of one tenant lasts`() throws {
        let tenants = Set(try ["a", "b"].map { try TenantID($0) })
        var schedule = RecordingSchedule()
        schedule.setTenants(tenants)
        let slow = schedule.take(at: 0)?.tenant
        for now in Int64(0)..<3 {
            schedule.setTenants(tenants)
            let taken = schedule.take(at: now)
            let (tenant, queue) = try #require(taken)
            schedule.putBack(queue, of: tenant, dueAt: now + 1)
            let early = schedule.take(at: now)?.tenant
            #expect(tenant != slow && early == nil)
        }
    }

    @Test(arguments: 0..<6 as Range<UInt64>)
    func `the parts of counters may arrive in any order`(seed: UInt64) async throws {
        var random = SeededGenerator(seed: seed)
        let (node, plain) = (MeshNode(), MeshNode())
        // `ScrapePauseTests` has the pauses of more than a day.
        var parts = [40, 42, 52, 64].map { ("web-1", $0) } + [40, 46].map { ("web-2", $0) }
        parts.shuffle(using: &random)
        func report(of node: MeshNode) async throws -> (requests: Double?, warns: Bool) {
            let report = try await node.report(hours: 80)
            return (
                report.row("cart")?.counts[0]?.rounded(),
                report.text(of: "warnings").contains("until the recordings")
            )
        }
        for (pod, age) in parts {
            var (labels, samples) = Input.series(["pod": pod], every: 300) {
                $0 > -7200 ? 1e6 + $0 - 3600 * Double(age) : nil
            }
            samples.timestamps = samples.timestamps.map { $0 - Int64(age) * MeshNode.hour }
            for target in [node, plain] { try await target.write([(labels, samples)]) }
            let (expected, early) = (
                try await report(of: plain).requests, try await report(of: node)
            )
            #expect(early.warns || early.requests == expected)
            try await node.record([Recording.ofMesh[0]], alsoIn: MeshNode())
            let (requests, warns) = try await report(of: node)
            #expect(
                requests == expected && !warns,
                "\(requests ?? 0) for \(expected ?? 0) after \(pod) at \(age) h of \(parts)"
            )
        }
    }

    @Test func `expired recordings are replaced by the series that remain`() async throws {
        var (labels, samples) = Input.steady(1)
        samples.timestamps = samples.timestamps.map { $0 - 48 * MeshNode.hour }
        let matchers = [
            try LabelMatcher(
                name: Labels.metricName,
                operation: .notEqual,
                value: "istio_requests_total"
            )
        ]
        var limits = TenantLimits()
        limits.retentionRules = [
            RetentionRule(
                selector: "{}",
                matchers: matchers,
                period: TestNode.now - samples.timestamps[53]
            )
        ]
        let (node, expired) = (MeshNode(), MeshNode(limits: limits))
        for target in [node, expired] { try await target.write([(labels, samples)]) }
        try await node.record(alsoIn: expired)
        let report = try await expired.report(hours: 60)
        #expect(report.row("cart")?.counts == [7200, 0] && report.text(of: "warnings") == "")
    }
}
