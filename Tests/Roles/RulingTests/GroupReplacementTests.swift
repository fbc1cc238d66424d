import ClusterInterface
import Foundation
import MetricsModel
import TestSupport
import Testing

@testable import Ruling

@Suite struct GroupReplacementTests {
    private static let minute: Int64 = 60_000

    private static func key(_ name: String) -> RuleGroupKey {
        RuleGroupKey(tenant: .anonymous, namespace: "n", name: name)
    }

    private static func group(_ names: [String], _ kind: Rule.Kind = .recording) -> RuleGroup {
        RuleGroup(name: "g", rules: names.map { Rule(kind: kind, name: $0, expression: "up") })
    }

    private static func queue(_ groups: [RuleGroupKey: RuleGroup]) -> GroupQueue {
        var queue = GroupQueue(settings: RulingSettings())
        queue.replaceGroups(groups, at: 0)
        let partitions = queue.keep(HeldPartition.all)
        queue.begin(partitions, with: [:], at: 0)
        queue.matchRules()
        return queue
    }

    @Test func `only a changed group is read, and the queue leaves its matching to the caller`() {
        let (large, small) = (Self.key("large"), Self.key("small"))
        var groups = [large: Self.group((0..<200).map { "m\($0)" }), small: Self.group(["a"])]
        var queue = Self.queue(groups)
        groups[small] = Self.group(["b", "a"])
        let replacement = queue.replaceGroups(groups, at: 0)
        #expect(Array(replacement.changes.keys) == [small])
        #expect(queue.groupsToMatch == [small])
        #expect(queue.entries[small]?.state.rules.map(\.name) == ["a"])
        let due = queue.takeDue(at: 5 * Self.minute, atMost: 4) { _ in true }
        #expect(due.map(\.key) == [large])
        queue.matchRules()
        #expect(queue.entries[small]?.state.rules.map(\.name) == ["b", "a"])
    }

    @Test func `an evaluation that ends during the matching keeps its alerts`() throws {
        let (key, now) = (Self.key("g"), 5 * Self.minute)
        var queue = Self.queue([key: Self.group(["A"], .alerting)])
        queue.skipTakeOvers()
        let taken = queue.matchAndTakeDue(at: now, atMost: 1)
        let due = try #require(taken.first)
        queue.replaceGroups([key: Self.group(["B", "A"], .alerting)], at: now)
        var early = try #require(queue.matching(of: key))
        early.adapt()

        var state = due.state
        let alert = Alert(
            AlertDraft(labels: ["alertname": "A"], annotations: state.rules[0].labels, value: 1),
            activeAt: now
        )
        state.rules[0].alerts = try JSONDecoder().decode(
            AlertList.self,
            from: try JSONEncoder().encode(["alerts": [alert]])
        )
        queue.evaluated(due, state, at: now)
        queue.finishMatching(early)
        #expect(queue.groupsToMatch == [key])
        queue.matchRules()
        let rules = try #require(queue.entries[key]).state.rules
        #expect(rules.map(\.name) == ["B", "A"])
        #expect(rules.last?.alerts.alerts == [alert])
    }

    @Test func `a rule that has not been evaluated looks for its alerts after each change`() {
        let (old, new) = (Self.key("old"), Self.key("new"))
        let group = Self.group(["A"], .alerting)
        var queue = Self.queue([old: group, new: group])
        for matching in queue.takeOvers(of: .anonymous) { queue.finishTakeOver(matching) }
        #expect(queue.tenantsWithNewAlerts.isEmpty)
        queue.replaceGroups([new: group], at: 0)
        #expect(queue.takeOvers(of: .anonymous).map(\.key) == [new])
    }

    @Test(arguments: 0..<20 as Range<UInt64>)
    func `skipping unchanged groups gives the same as reading all groups`(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        var queue = Self.queue([:])
        var groups: [RuleGroupKey: RuleGroup] = [:]
        var storedAt: [RuleGroupKey: Int64] = [:]
        var running: [DueGroup] = []
        for step in 1...40 as ClosedRange<Int64> {
            let now = step * Self.minute
            let changed = Self.key("g\(Int.random(in: 0..<4, using: &random))")
            let names = ["a", "b", "c"].filter { _ in Bool.random(using: &random) }
            switch Int.random(in: 0..<7, using: &random) {
            case 0: groups[changed] = nil
            case 1: groups[changed]?.limit += 1
            case 2: groups[changed]?.rules.reverse()
            case 3: storedAt[changed] = now
            case 4: groups[changed] = Self.group(names, .alerting)
            default: groups[changed] = Self.group(names)
            }
            queue.replaceGroups(groups, storedAt: storedAt, at: now)
            if Bool.random(using: &random) { queue.matchRules() }
            for due in running {
                var state = due.state
                if Bool.random(using: &random) { state.postpone(because: "failed") }
                queue.evaluated(due, state, at: now)
                queue.end(due.key)
            }
            queue.matchRules()
            queue.skipTakeOvers()
            running = queue.matchAndTakeDue(at: now, atMost: 4).sorted { $0.key < $1.key }

            var recorders: [ByteString: Set<RuleGroupKey>] = [:]
            var failingCount = 0
            for (key, group) in groups {
                for rule in group.rules where rule.kind == .recording {
                    recorders[ByteString(rule.name), default: []].insert(key)
                }
                let entry = try #require(queue.entries[key])
                var adapted = entry.state
                adapted.adapt(to: group)
                #expect(entry.state == adapted)
                #expect(
                    entry.state.standing?.version == GroupVersion(group, storedAt: storedAt[key])
                )
                failingCount += entry.state.rules.count { $0.health == .failed }
            }
            let found = queue.recorders[TenantID.anonymous] ?? [:]
            #expect(found == recorders)
            #expect(queue.counts.failingRules == failingCount)
        }
    }
}
