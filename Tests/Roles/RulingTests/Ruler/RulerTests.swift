import ClusterInterface
import EmbeddedStorage
import Foundation
import Logging
import Machine
import MetricsModel
import RuleScripts
import StorageSchema
import Synchronization
import Testing

@testable import Ruling

@Suite struct RulerTests {
    private static let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
    private static let minute: Int64 = 60_000

    /// A tenant whose data and store can be away.
    private final class Tenant: ExpressionEvaluator, SampleWriter {
        struct Away: Error {}

        let memory = MemoryTenant()
        let isAway = Mutex(false)

        func evaluate(
            _ expression: String,
            of tenant: TenantID,
            reading sources: [TenantID],
            at time: Int64
        ) async throws -> [SampledSeries] {
            if isAway.withLock({ $0 }) { throw Away() }
            return try await memory.evaluate(expression, of: tenant, at: time)
        }

        func write(
            _ series: [SampledSeries],
            of tenant: TenantID
        ) async throws -> SampleWriteAnswer {
            try await memory.write(series, of: tenant)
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
        notify: @escaping @Sendable ([AlertNotification]) -> Void = { _ in }
    ) async throws -> Ruler {
        let ruler = Ruler(
            evaluator: GroupEvaluator(
                evaluator: tenant,
                writer: tenant,
                settings: RulingSettings(),
                clock: { 0 },
                isTemporary: { $0 is Tenant.Away }
            ),
            store: store,
            deletions: store as? any DeletionStore,
            logger: Self.logger,
            notify: { _, alerts in notify(alerts) }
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
            let sent = Mutex<[AlertNotification]>([])
            let start = 1000 * Self.minute
            for run in 0..<2 as Range<Int64> {
                let begin = start + run * 6 * Self.minute
                let ruler = try await ruler(tenant, store, rules, at: begin) { alerts in
                    sent.withLock { $0 += alerts }
                }
                for time in 0..<6 as Range<Int64> {
                    await evaluateDue(ruler, at: begin + time * Self.minute)
                }
                let state = try #require(ruler.groups(of: .anonymous).values.first?.state)
                #expect(state.rules[0].alerts.active.count == 1)
            }
            let alerts = sent.withLock { $0 }
            #expect(alerts.count > 3 && Set(alerts.map(\.startsAt)).count == 1)
        }
    }

    /// The rule moves from one group to another, whose name then changes.
    @Test func `a firing alert survives the moves of its rule`() async throws {
        try await withStore { store in
            let tenant = Tenant()
            let alert = "  - {alert: A, expr: vector(1) > 0, for: 2m}\n"
            let record = "  - {record: one, expr: vector(1)}\n"
            let sent = Mutex<[AlertNotification]>([])
            let start = 1000 * Self.minute
            let first = try groups(record + alert, name: "a").merging(
                try groups(record, name: "b")
            ) { $1 }
            let ruler = try await ruler(tenant, store, first, at: start) { alerts in
                sent.withLock { $0 += alerts }
            }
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
            }
            let alerts = sent.withLock { $0 }
            #expect(alerts.count > 6, "\(alerts)")
            #expect(Set(alerts.map(\.startsAt)).count == 1, "\(alerts)")
            #expect(alerts.allSatisfy { !$0.isResolved })
        }
    }

    /// As for a file, and for a querier that has not read yet that the groups are gone.
    @Test func `a group stops when its tenant is deleted, until it changes`() async throws {
        try await withStore { store in
            let tenant = Tenant()
            // The store has the real time.
            let start = SystemClock.now() - 3 * Self.minute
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
            #expect(ruler.counts.setAside == 0 && ruler.counts.failingRules == 0)

            let changed = try groups("  - {record: two, expr: vector(1)}\n")
            ruler.replaceGroups(changed, at: start + 20 * Self.minute)
            await evaluateDue(ruler, at: start + 21 * Self.minute)
            #expect(tenant.timestamps(of: "one").count == 1)
            #expect(tenant.timestamps(of: "two").count == 1)
        }
    }

    @Test func `groups that go with their tenant leave no markers, and keep their history`()
        async throws
    {
        try await withStore { store in
            let tenant = Tenant()
            let start = SystemClock.now() - 3 * Self.minute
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
}
