import ClusterInterface
import EmbeddedStorage
import Foundation
import Logging
import MetricsModel
import RuleScripts
import StorageSchema
import Synchronization
import Testing

@testable import Ruling

@Suite struct RulerTests {
    private static let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
    private static let minute: Int64 = 60_000

    /// A tenant whose reads and writes can be made to fail.
    private final class Tenant: ExpressionEvaluator, SampleWriter {
        struct Away: RetryableError { let isTemporary = true }
        struct Blocked: RetryableError { let isTemporary = false }

        let memory = MemoryTenant()
        let isAway = Mutex(false)
        /// Whether all writes are refused permanently.
        let isBlocked = Mutex(false)
        /// Queries that contain this text fail with a temporary error, and so do writes of the metric with this name.
        let unavailable = Mutex<String?>(nil)
        let newest = Mutex<Int64?>(nil)
        /// The evaluator's clock, which each expression with the text `slow` advances by a second.
        let seconds = Mutex(0.0)

        func newestSent(by tenant: TenantID) async throws -> Int64? {
            if isAway.withLock({ $0 }) { throw Away() }
            return newest.withLock { $0 }
        }

        /// A client sends `m`, whose value is its time in minutes.
        func send(minutes: ClosedRange<Int64>) async throws {
            for time in minutes {
                let samples = SampleColumns(timestamps: [time * minute], values: [Double(time)])
                _ = try await memory.write(
                    [SampledSeries(labels: ["__name__": "m"], samples: samples)],
                    of: .anonymous
                )
            }
            newest.withLock { $0 = minutes.upperBound * minute }
        }

        func evaluate(
            _ expression: String,
            of tenant: TenantID,
            reading sources: [TenantID],
            at time: Int64
        ) async throws -> [SampledSeries] {
            if unavailable.withLock({ $0.map(expression.contains) }) == true { throw Away() }
            if expression.contains("slow") { seconds.withLock { $0 += 1 } }
            return try await memory.evaluate(expression, of: tenant, at: time)
        }

        func write(
            _ series: [SampledSeries],
            of tenant: TenantID
        ) async throws -> SampleWriteAnswer {
            if isBlocked.withLock({ $0 }) { throw Blocked() }
            if unavailable.withLock({ $0 }) == series.first?.labels.name { throw Away() }
            return try await memory.write(series, of: tenant)
        }

        func timestamps(of name: String) -> [Int64] {
            memory.contents.first { $0.labels.name == name }?.samples.timestamps ?? []
        }

        /// Whether the series has ended.
        func isEnded(_ name: String) -> Bool {
            let series = memory.contents.first { $0.labels.name == name }
            return series?.samples.values.last.map(StaleMarker.isMarker) ?? false
        }
    }

    private func ruler(
        _ tenant: Tenant,
        _ store: any RuleStore,
        _ groups: [RuleGroupKey: RuleGroup],
        at now: Int64,
        sink: RecordingSink = RecordingSink(),
        logger: Logger = RulerTests.logger
    ) async throws -> Ruler {
        var settings = RulingSettings()
        settings.webhooks = ["hook"]
        let ruler = Ruler(
            evaluator: GroupEvaluator(
                evaluator: tenant,
                writer: tenant,
                settings: settings,
                clock: { tenant.seconds.withLock { $0 } }
            ),
            store: store,
            deletions: store as? any DeletionStore,
            sink: sink,
            logger: logger
        )
        ruler.replaceGroups(groups, at: now)
        try await ruler.share(at: now)
        return ruler
    }

    private func groups(_ rules: String, name: String = "g") throws -> [RuleGroupKey: RuleGroup] {
        let yaml = "groups:\n- name: \(name)\n  rules:\n" + rules
        let key = RuleGroupKey(tenant: .anonymous, namespace: "f.yml", name: name)
        return [key: try #require(try RuleFile(yaml: yaml).groups.first)]
    }

    private func withStore(_ body: (EmbeddedStore) async throws -> Void) async throws {
        let folder = FileManager.default.temporaryDirectory
            .appending(path: "engram-rules-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: folder) }
        let store = try EmbeddedStore(path: folder.appending(path: "engram.db").path)
        try await store.migrate()
        try await body(store)
        await store.close()
    }

    private func evaluateDue(_ ruler: Ruler, at now: Int64) async {
        for due in ruler.takeDue(at: now) { await ruler.evaluate(due, at: now) }
    }

    @Test func `groups that catch up take turns, and miss no evaluation`() async throws {
        try await withStore { store in
            let (tenant, start) = (Tenant(), 1000 * Self.minute)
            let names = (0..<Ruler.maximumConcurrent).map { "m\($0)" }
            var rules: [RuleGroupKey: RuleGroup] = [:]
            for name in names {
                rules.merge(try groups("  - {record: \(name), expr: absent(slow)}\n", name: name)) {
                    $1
                }
            }
            let ruler = try await ruler(tenant, store, rules, at: start)
            rules.merge(try groups("  - {record: quick, expr: vector(1)}\n")) { $1 }
            ruler.replaceGroups(rules, at: start + 19 * Self.minute)
            let now = start + 20 * Self.minute
            await evaluateDue(ruler, at: now)
            #expect(names.allSatisfy { tenant.timestamps(of: $0).count == 2 })
            await evaluateDue(ruler, at: now)
            #expect(tenant.timestamps(of: "quick").count == 1)

            // A group that waits for its turn is not blamed for a crash.
            let next = try await self.ruler(tenant, store, rules, at: now)
            #expect(next.groups(of: .anonymous).values.allSatisfy { $0.state.deathCount == 0 })
            for _ in 0..<9 { await evaluateDue(next, at: now) }
            #expect(names.allSatisfy { tenant.timestamps(of: $0).count == 20 })
        }
    }

    /// The group is due once a minute, and runs two evaluations in each turn.
    ///
    /// So it catches up only if its turns are less than two minutes apart.
    @Test(arguments: [1, 2, 3] as [Int64])
    func `a slow group warns, and holds back its alerts only while it gains time`(
        minutes: Int64
    ) async throws {
        try await withStore { store in
            let (tenant, sink, start) = (Tenant(), RecordingSink(), 1000 * Self.minute)
            let rules = try groups("  - {alert: A, expr: absent(slow)}\n")
            let ruler = try await ruler(tenant, store, rules, at: start, sink: sink)
            func warning() -> String? {
                ruler.groups(of: .anonymous).values.first?.state.rules[0].warning
            }
            await evaluateDue(ruler, at: start + 10 * Self.minute)
            #expect(sink.take().isEmpty && warning() == nil)
            let now = start + (10 + minutes) * Self.minute
            await evaluateDue(ruler, at: now)
            #expect(sink.take().isEmpty == (minutes == 1))
            #expect(warning()?.contains("behind their schedule") == true)
            for _ in 0..<5 { await evaluateDue(ruler, at: now) }
            #expect(!sink.take().isEmpty && warning() == nil)
        }
    }

    @Test func `every evaluation time has a sample, whatever was away`() async throws {
        try await withStore { store in
            let tenant = Tenant()
            let rules = try groups("  - {record: one, expr: vector(1)}\n")
            let start = 1000 * Self.minute
            var ruler = try await ruler(tenant, store, rules, at: start)
            for time in 0...3 as ClosedRange<Int64> {
                await evaluateDue(ruler, at: start + time * Self.minute)
            }
            tenant.isAway.withLock { $0 = true }
            await evaluateDue(ruler, at: start + 4 * Self.minute)
            let state = try #require(ruler.groups(of: .anonymous).values.first?.state)
            #expect(state.rules[0].health == .failed && state.rules[0].lastError.contains("Away"))
            tenant.isAway.withLock { $0 = false }
            // A new process.
            ruler = try await self.ruler(tenant, store, rules, at: start + 9 * Self.minute)
            await evaluateDue(ruler, at: start + 9 * Self.minute)
            let times = tenant.timestamps(of: "one")
            #expect(times.count == 9)
            #expect(zip(times, times.dropFirst()).allSatisfy { $1 - $0 == Self.minute })
            #expect(ruler.groups(of: .anonymous).values.first?.state.rules[0].health == .good)
        }
    }

    @Test(arguments: [false, true])
    func `firing alerts are sent every minute while they cannot be evaluated`(
        isClusterAway: Bool
    ) async throws {
        try await withStore { store in
            let (tenant, sink, start) = (Tenant(), RecordingSink(), 1000 * Self.minute)
            let rules = try groups("  - {alert: A, expr: vector(1)}\n")
            let ruler = try await ruler(tenant, store, rules, at: start, sink: sink)
            await evaluateDue(ruler, at: start + Self.minute)
            var end = try #require(sink.take().first).endsAt
            tenant.isAway.withLock { $0 = isClusterAway }
            tenant.unavailable.withLock { $0 = "vector" }
            for now in stride(from: start + Self.minute, to: start + 30 * Self.minute, by: 10_000) {
                await evaluateDue(ruler, at: now)
                ruler.followAlerts(at: now)
                end = sink.take().last { !$0.isResolved }?.endsAt ?? end
                try #require(end > now + Self.minute)
            }
        }
    }

    @Test(arguments: ["30d", "slow", "ALERTS"])
    func `a rule that cannot read or write holds up no alert, and catches up later`(
        part: String
    ) async throws {
        try await withStore { store in
            let (tenant, sink, start) = (Tenant(), RecordingSink(), 1000 * Self.minute)
            let rules = try groups(
                "  - {record: slow, expr: 'absent_over_time(x[30d])'}\n  - {alert: A, expr: vector(1)}\n"
            )
            let ruler = try await ruler(tenant, store, rules, at: start, sink: sink)
            tenant.unavailable.withLock { $0 = part }
            for now in stride(from: start, through: start + 90_000, by: 5000) {
                await evaluateDue(ruler, at: now)
            }
            #expect(sink.take().map(\.labels) == [["alertname": "A"]])
            #expect(ruler.counts.failingRules == 1 && ruler.counts.waiting == 0)
            await evaluateDue(ruler, at: start + 5 * Self.minute)
            tenant.unavailable.withLock { $0 = nil }
            await evaluateDue(ruler, at: start + 6 * Self.minute)
            #expect(tenant.timestamps(of: "slow").count == 6 && ruler.counts.failingRules == 0)
        }
    }

    @Test(arguments: [false, true], [false, true])
    func
        `after a restart or a pause, evaluations wait for the backlog of the sender, up to a limit`(
            isRestart: Bool,
            comes: Bool
        ) async throws
    {
        try await withStore { store in
            let (tenant, start) = (Tenant(), 1000 * Self.minute)
            let rules = try groups("  - {record: copy, expr: m}\n")
            var ruler = try await ruler(tenant, store, rules, at: start)
            try await tenant.send(minutes: 1000...1001)
            await evaluateDue(ruler, at: start + Self.minute)
            tenant.newest.withLock { $0 = nil }
            let back = start + 4 * Self.minute
            if isRestart {
                ruler = try await self.ruler(tenant, store, rules, at: back)
            } else {
                ruler.noteInterruption(at: back)
            }
            await evaluateDue(ruler, at: back + 20_000)
            let waited = tenant.timestamps(of: "copy").count
            #expect(waited <= 2)
            if comes { try await tenant.send(minutes: 1002...1005) }
            await evaluateDue(ruler, at: back + Self.minute)
            let copy = try #require(tenant.memory.contents.first { $0.labels.name == "copy" })
                .samples
            #expect(
                copy.values
                    == (comes ? [1000, 1001, 1002, 1003, 1004] : [1000, 1001, 1001, 1001, 1001])
            )
        }
    }

    @Test func `after a restart, an alert waits for the recordings of another group`() async throws
    {
        try await withStore { store in
            let (tenant, sink, start) = (Tenant(), RecordingSink(), 1000 * Self.minute)
            let rules = try groups("  - {record: one, expr: vector(1)}\n", name: "a")
                .merging(try groups("  - {alert: A, expr: one}\n", name: "b")) { $1 }
            var ruler = try await ruler(tenant, store, rules, at: start, sink: sink)
            for time in 1...2 as ClosedRange<Int64> {
                await evaluateDue(ruler, at: start + time * Self.minute)
            }
            let back = start + 30 * Self.minute
            ruler = try await self.ruler(tenant, store, rules, at: back, sink: sink)
            for now in [back, back + 1000] {
                for due in ruler.takeDue(at: now).sorted(by: { $0.key.name > $1.key.name }) {
                    await ruler.evaluate(due, at: now)
                }
            }
            let alerts = sink.take()
            #expect(
                alerts.last.map { $0.endsAt > back } == true
                    && Set(alerts.map(\.startsAt)).count == 1
            )
            #expect(alerts.allSatisfy { !$0.isResolved && $0.annotations.isEmpty })
        }
    }

    @Test(arguments: [false, true])
    func `the alerts of a rule or group that is removed are resolved once`(
        hasGroup: Bool
    ) async throws {
        try await withStore { store in
            let (tenant, sink, start) = (Tenant(), RecordingSink(), 1000 * Self.minute)
            let ruler = try await ruler(
                tenant,
                store,
                groups("  - {alert: A, expr: vector(1)}\n"),
                at: start,
                sink: sink
            )
            await evaluateDue(ruler, at: start + Self.minute)
            let firedAt = try #require(sink.take().first).startsAt
            ruler.replaceGroups(
                hasGroup ? try groups("  - {record: a, expr: up}\n") : [:],
                at: start + Self.minute
            )
            for now in stride(from: start + Self.minute, to: start + 9 * Self.minute, by: 30_000) {
                await evaluateDue(ruler, at: now)
                ruler.followAlerts(at: now)
                await ruler.endRemovedGroups(at: now)
            }
            let ends = sink.take()
            #expect(ends.map(\.isResolved) == [true] && ends.map(\.startsAt) == [firedAt])
        }
    }

    @Test func `an end that no webhook has taken survives a new alert and a restart`() async throws
    {
        try await withStore { store in
            let (tenant, sink, start) = (Tenant(), RecordingSink(), 1000 * Self.minute)
            let rules = try groups("  - {alert: A, expr: m % 2 == 0}\n")
            try await tenant.send(minutes: 1000...1002)
            var ruler = try await ruler(tenant, store, rules, at: start, sink: sink)
            for time in 1...3 as ClosedRange<Int64> {
                await evaluateDue(ruler, at: start + time * Self.minute)
            }
            let sent = sink.take()
            #expect(sent.map(\.isResolved) == [false, true, false])
            ruler = try await self.ruler(
                tenant,
                store,
                rules,
                at: start + 3 * Self.minute,
                sink: sink
            )
            ruler.followAlerts(at: start + 3 * Self.minute)
            #expect(sink.take().map(\.startsAt) == sent.dropFirst().map(\.startsAt))
        }
    }

    @Test func `what a webhook has taken is stored, and why alerts are not delivered`() async throws
    {
        try await withStore { store in
            let (tenant, sink, start) = (Tenant(), RecordingSink(), 1000 * Self.minute)
            let rules = try groups("  - {alert: A, expr: vector(1)}\n")
            let key = try #require(rules.keys.first)
            var ruler = try await ruler(tenant, store, rules, at: start, sink: sink)
            await evaluateDue(ruler, at: start + Self.minute)
            let alert = try #require(sink.take().first)
            var receipt = try #require(alert.receipts.first)
            #expect(receipt.status == .nothing)
            receipt.status = .firing
            sink.receipts.withLock { $0 = [AlertReceipt(receipt, for: alert, of: key)] }
            sink.error.withLock { $0 = "status 412" }
            ruler.followAlerts(at: start + Self.minute)
            await ruler.stop()
            ruler = try await self.ruler(tenant, store, rules, at: start + Self.minute, sink: sink)
            #expect(ruler.groups(of: .anonymous)[key]?.state.deliveryError == "status 412")
            ruler.followAlerts(at: start + Self.minute)
            #expect(sink.take().map(\.receipts) == [[receipt]])
            // After a long stop, the stored alert may have ended in the meantime, so it is not sent again.
            ruler = try await self.ruler(
                tenant,
                store,
                rules,
                at: start + 90 * Self.minute,
                sink: sink
            )
            ruler.followAlerts(at: start + 90 * Self.minute)
            #expect(sink.take() == [])
        }
    }

    @Test func `a clock that is set back does not stop rules`() async throws {
        try await withStore { store in
            let tenant = Tenant()
            let start = 1000 * Self.minute
            let rules = try groups("  - {record: one, expr: vector(1)}\n")
            let ruler = try await ruler(tenant, store, rules, at: start)
            await evaluateDue(ruler, at: start + Self.minute)
            await evaluateDue(ruler, at: start - 100 * Self.minute)
            let state = try #require(ruler.groups(of: .anonymous).values.first?.state)
            let slot = try #require(state.lastSlot)
            #expect(slot <= start - 100 * Self.minute)
            #expect(state.rules[0].lastError == "out of order sample")
        }
    }

    @Test func `a firing alert survives a restart, and is sent with its first start`() async throws
    {
        try await withStore { store in
            let tenant = Tenant()
            let rules = try groups("  - {alert: A, expr: vector(1) > 0, for: 2m}\n")
            let sink = RecordingSink()
            let start = 1000 * Self.minute
            for run in 0..<2 as Range<Int64> {
                let begin = start + run * 6 * Self.minute
                let ruler = try await ruler(tenant, store, rules, at: begin, sink: sink)
                for time in 0..<6 as Range<Int64> {
                    await evaluateDue(ruler, at: begin + time * Self.minute)
                }
                let state = try #require(ruler.groups(of: .anonymous).values.first?.state)
                #expect(state.rules[0].alerts.active.count == 1)
            }
            let alerts = sink.take()
            #expect(alerts.count > 3 && Set(alerts.map(\.startsAt)).count == 1)
        }
    }

    /// The rule moves from one group to another, whose name then changes.
    @Test func `a firing alert survives the moves of its rule`() async throws {
        try await withStore { store in
            let tenant = Tenant()
            let alert = "  - {alert: A, expr: vector(1) > 0, for: 2m}\n"
            let record = "  - {record: one, expr: vector(1)}\n"
            let sink = RecordingSink()
            let start = 1000 * Self.minute
            let first = try groups(record + alert, name: "a").merging(
                try groups(record, name: "b")
            ) { $1 }
            let ruler = try await ruler(tenant, store, first, at: start, sink: sink)
            let moved = try groups(record, name: "a").merging(
                try groups(record + alert, name: "b")
            ) { $1 }
            let renamed = try groups(record, name: "a").merging(
                try groups(alert, name: "c")
            ) { $1 }
            for time in 1...18 as ClosedRange<Int64> {
                let now = start + time * Self.minute
                if time == 6 || time == 12 {
                    ruler.replaceGroups(time == 6 ? moved : renamed, at: now)
                    // The old group may be evaluated before the new one.
                    await evaluateDue(ruler, at: now)
                    try await ruler.share(at: now)
                }
                await evaluateDue(ruler, at: now)
                await ruler.endRemovedGroups(at: now)
                ruler.followAlerts(at: now)
            }
            let alerts = sink.take()
            #expect(alerts.count > 6, "\(alerts)")
            #expect(Set(alerts.map(\.startsAt)).count == 1, "\(alerts)")
            #expect(alerts.allSatisfy { !$0.isResolved })
        }
    }

    /// The group stays loaded, as it does if it comes from a file or if a querier has not yet seen its removal.
    @Test func `a group stops when its tenant is deleted, until it changes`() async throws {
        try await withStore { store in
            let tenant = Tenant()
            let start = try await time(of: store) - 3 * Self.minute
            let rules = try groups("  - {record: one, expr: vector(1)}\n")
            var ruler = try await ruler(tenant, store, rules, at: start)
            _ = try await store.order(["other"], of: .anonymous, in: .all)
            _ = try await store.order([], of: try TenantID("other"), in: .all)
            await evaluateDue(ruler, at: start + Self.minute)
            #expect(tenant.timestamps(of: "one").count == 1)

            _ = try await store.order([], of: .anonymous, in: .all)
            await evaluateDue(ruler, at: start + 4 * Self.minute)
            ruler = try await self.ruler(tenant, store, rules, at: start + 5 * Self.minute)
            await evaluateDue(ruler, at: start + 6 * Self.minute)
            let state = try #require(ruler.groups(of: .anonymous).values.first?.state)
            #expect(state.rules[0].lastError.contains("its tenant was deleted"))
            #expect(ruler.counts.quarantined == 0 && ruler.counts.failingRules == 0)

            let changed = try groups("  - {record: two, expr: vector(1)}\n")
            ruler.replaceGroups(changed, at: start + 20 * Self.minute)
            await evaluateDue(ruler, at: start + 21 * Self.minute)
            #expect(tenant.timestamps(of: "one").count == 1)
            #expect(tenant.timestamps(of: "two").count == 1)
        }
    }

    @Test func `a group that stops for a deleted tenant releases its memory`() async throws {
        try await withStore { store in
            let start = try await time(of: store) - 3 * Self.minute
            let rules = try groups("  - {record: one, expr: vector(1)}\n")
            let ruler = try await ruler(Tenant(), store, rules, at: start)
            await evaluateDue(ruler, at: start + Self.minute)
            let before = ruler.claims.withLock { $0.count }
            _ = try await store.order([], of: .anonymous, in: .all)
            await evaluateDue(ruler, at: start + 4 * Self.minute)
            let after = ruler.claims.withLock { $0.count }
            #expect(before == 1 && after == 0)
        }
    }

    @Test func `groups that go with their tenant leave no markers, and keep their history`()
        async throws
    {
        try await withStore { store in
            let tenant = Tenant()
            let start = try await time(of: store) - 3 * Self.minute
            let rules = try groups("  - {record: one, expr: vector(1)}\n")
            let key = try #require(rules.keys.first)
            try await store.writeRuleGroups(
                [key: "name: g"],
                of: .anonymous,
                author: "",
                maximumCount: 0
            )
            let ruler = try await ruler(tenant, store, rules, at: start)
            await evaluateDue(ruler, at: start + Self.minute)

            try await store.deleteRuleGroups(of: .anonymous)
            _ = try await store.order([], of: .anonymous, in: .all)
            ruler.replaceGroups([:], at: start + 4 * Self.minute)
            await ruler.endRemovedGroups(at: start + 7 * Self.minute)
            #expect(tenant.timestamps(of: "one").count == 1)
            #expect(try await store.ruleStates(of: nil).isEmpty)
            #expect(
                try await store.ruleGroupHistory(key, limit: 9).map(\.document) == ["", "name: g"]
            )
        }
    }

    @Test func `series of a removed group end, and those of a renamed one go on`() async throws {
        try await withStore { store in
            let tenant = Tenant()
            let start = 1000 * Self.minute
            let gone = try groups("  - {record: gone, expr: vector(1)}\n", name: "gone")
            let old = try groups("  - {record: kept, expr: vector(1)}\n", name: "old")
            let new = try groups("  - {record: kept, expr: vector(1)}\n", name: "new")
            let ruler = try await ruler(tenant, store, gone.merging(old) { $1 }, at: start)
            for time in 1...2 as ClosedRange<Int64> {
                await evaluateDue(ruler, at: start + time * Self.minute)
            }
            ruler.replaceGroups(new, at: start + 2 * Self.minute)
            for time in 3...5 as ClosedRange<Int64> {
                await evaluateDue(ruler, at: start + time * Self.minute)
                await ruler.endRemovedGroups(at: start + time * Self.minute)
            }
            #expect(tenant.isEnded("gone") && !tenant.isEnded("kept"))
            #expect(try await store.ruleStates(of: nil).map(\.key.name) == ["new"])
        }
    }

    @Test func `a group that has not taken over its alerts is logged, and tries again`()
        async throws
    {
        try await withStore { store in
            let (log, start) = (WarnedGroups(), 1000 * Self.minute)
            let logger = Logger(label: "test") { _ in WarnedGroups.Handler(groups: log) }
            let rule = "  - {alert: A, expr: vector(1)}\n"
            let old = try groups(rule, name: "old")
            let ruler = try await ruler(Tenant(), store, old, at: start, logger: logger)
            ruler.replaceGroups(try groups(rule, name: "new"), at: start)
            // With no tries, the group is left as if the queue had rejected every result.
            ruler.takeOverAlerts(of: .anonymous, from: [:], tries: 0)
            #expect(log.names == ["new"])
            try await ruler.share(at: start)
            let waiting = ruler.queue.withLock { $0.tenantsWithNewAlerts }
            #expect(waiting.isEmpty && log.names == ["new"])
        }
    }

    @Test func `a removed group ends although its markers are refused permanently`() async throws {
        try await withStore { store in
            let (tenant, sink, start) = (Tenant(), RecordingSink(), 1000 * Self.minute)
            let rules = try groups("  - {alert: A, expr: vector(1)}\n")
            let ruler = try await ruler(tenant, store, rules, at: start, sink: sink)
            await evaluateDue(ruler, at: start + Self.minute)
            #expect(sink.take().map(\.isResolved) == [false])
            tenant.isBlocked.withLock { $0 = true }
            ruler.replaceGroups([:], at: start + Self.minute)
            await ruler.endRemovedGroups(at: start + 5 * Self.minute)
            #expect(sink.take().map(\.isResolved) == [true])
            #expect(try await store.ruleStates(of: nil).isEmpty)
        }
    }

    @Test func `removing many groups reads the states once`() async throws {
        let (tenant, store, start) = (Tenant(), SimulatedRuleStore(), 1000 * Self.minute)
        let names = (0..<5).map { "r\($0)" }
        let rules = try names.flatMap {
            try groups("  - {record: \($0), expr: vector(1)}\n", name: $0)
        }
        let ruler = try await ruler(
            tenant,
            store,
            rules.reduce(into: [:]) { $0[$1.key] = $1.value },
            at: start
        )
        for _ in names { await evaluateDue(ruler, at: start + Self.minute) }
        ruler.replaceGroups([:], at: start + 2 * Self.minute)
        store.state.withLock { $0.readCount = 0 }
        await ruler.endRemovedGroups(at: start + 5 * Self.minute)
        #expect(names.filter(tenant.isEnded) == names)
        #expect(store.state.withLock { ($0.readCount, $0.rows.count) } == (1, 0))
    }

    /// Returns the current time of the store's clock, which gives deletion requests their timestamps.
    private func time(of store: some DeletionStore) async throws -> Int64 {
        try await store.order(["up"], of: try TenantID("unrelated"), in: .all).requestedAt
    }
}

/// Records the rule groups that warnings name.
private final class WarnedGroups: Sendable {
    struct Handler: LogHandler {
        let groups: WarnedGroups
        var metadata: Logger.Metadata = [:]
        var logLevel = Logger.Level.warning

        subscript(metadataKey key: String) -> Logger.Metadata.Value? {
            get { metadata[key] }
            set { metadata[key] = newValue }
        }

        func log(event: LogEvent) {
            guard let name = event.metadata?["group"] else { return }
            groups.recorded.withLock { $0.append("\(name)") }
        }
    }

    private let recorded = Mutex<[String]>([])

    var names: [String] { recorded.withLock { $0 } }
}
