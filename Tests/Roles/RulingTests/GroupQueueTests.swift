import ClusterInterface
import MetricsModel
import Testing

@testable import Ruling

@Suite struct GroupQueueTests {
    private static let minute: Int64 = 60_000

    private static func key(_ tenant: String, _ number: Int) throws -> RuleGroupKey {
        RuleGroupKey(tenant: try TenantID(tenant), namespace: "n", name: "g\(number)")
    }

    @Test func `a group with a shorter interval is not evaluated at times before the change`()
        throws
    {
        let key = try Self.key("a", 0)
        var queue = GroupQueue(settings: RulingSettings())
        queue.replaceGroups([key: RuleGroup(name: "g0", interval: 60 * Self.minute)], at: 0)
        let schedule = EvaluationSchedule(interval: 60 * Self.minute, namespace: "n", group: "g0")
        queue.begin(queue.keep(HeldPartition.all), with: [:], at: schedule.offset)
        let change = schedule.offset + 40 * Self.minute
        queue.replaceGroups([key: RuleGroup(name: "g0", interval: Self.minute)], at: change)
        let due = queue.matchAndTakeDue(at: change + Self.minute, atMost: 1)
        #expect(due.map(\.times.count) == [1])
    }

    @Test func `stored states wait for the groups of a tenant that is loading`() throws {
        let (kept, gone, other) = (try Self.key("a", 0), try Self.key("a", 1), try Self.key("b", 0))
        let group = RuleGroup(name: "g0", interval: Self.minute)
        var state = GroupState()
        state.lastSlot =
            EvaluationSchedule(interval: Self.minute, namespace: "n", group: "g0").offset
        let now = try #require(state.lastSlot) + 5 * Self.minute
        var queue = GroupQueue(settings: RulingSettings())
        queue.replaceGroups([other: group], loading: [kept.tenant], at: 0)
        queue.begin(
            queue.keep(HeldPartition.all),
            with: [kept: state, gone: state, other: state],
            at: 0
        )
        let early = queue.matchAndTakeDue(at: now, atMost: 4)
        let ended = queue.takeRemoved(at: now) { _ in true }
        #expect(early.map(\.key) == [other] && ended.isEmpty)

        queue.replaceGroups([kept: group, other: group], at: now)
        let late = queue.matchAndTakeDue(at: now, atMost: 4)
        let removed = queue.takeRemoved(at: now + 10 * Self.minute) { _ in true }
        #expect(late.map(\.key) == [kept] && late.map(\.times.count) == [5])
        #expect(removed.map(\.key) == [gone])
    }

    /// The tenant `busy` has more due groups than can run at once, and the tenant `calm` has only three.
    @Test func `groups of a tenant do not wait for those of another one`() throws {
        var groups: [RuleGroupKey: RuleGroup] = [:]
        for number in 0..<100 {
            groups[try Self.key("busy", number)] = RuleGroup(name: "g\(number)")
        }
        var queue = GroupQueue(settings: RulingSettings())
        queue.replaceGroups(groups, at: 0)
        queue.begin(queue.keep(HeldPartition.all), with: [:], at: 0)
        let first = queue.matchAndTakeDue(at: 5 * Self.minute, atMost: 4)
        #expect(first.count == 4)

        for number in 0..<3 {
            groups[try Self.key("calm", number)] = RuleGroup(name: "g\(number)")
        }
        queue.replaceGroups(groups, at: 5 * Self.minute)
        let second = queue.matchAndTakeDue(at: 6 * Self.minute, atMost: 4)
        try #require(second.map(\.key.tenant.name) == ["calm", "calm"])
        // One slow group of the calm tenant does not block its other groups.
        queue.end(second[1].key)
        let third = queue.matchAndTakeDue(at: 6 * Self.minute, atMost: 4)
        #expect(third.map(\.key.tenant.name) == ["calm"])

        for group in first.prefix(2) + third { queue.end(group.key) }
        // Three of at most four evaluations are running. The calm tenant gets the fourth, because it has fewer running
        // than the busy tenant.
        let fourth = queue.matchAndTakeDue(at: 6 * Self.minute, atMost: 4)
        #expect(fourth.map(\.key.tenant.name) == ["calm"])
    }

    @Test func `tenants that arrive one by one each begin a group, up to a limit`() throws {
        var groups: [RuleGroupKey: RuleGroup] = [:]
        var queue = GroupQueue(settings: RulingSettings())
        queue.begin(queue.keep(HeldPartition.all), with: [:], at: 0)
        var counts: [Int] = []
        for tenant in 0..<12 as Range<Int64> {
            for number in 0..<5 {
                groups[try Self.key("t\(tenant)", number)] = RuleGroup(name: "g\(number)")
            }
            queue.replaceGroups(groups, at: tenant * Self.minute)
            counts.append(
                queue.matchAndTakeDue(at: (tenant + 1) * Self.minute, atMost: 4).count
            )
        }
        #expect(counts == [4, 2, 2, 1, 1, 1, 1, 1, 1, 1, 1, 0])
    }

    @Test func `a source tenant that the ingesters have forgotten still holds back its group`()
        throws
    {
        let (key, other) = (try Self.key("a", 0), try TenantID("b"))
        var group = RuleGroup(name: "g0", interval: Self.minute)
        group.sourceTenants = [key.tenant, other]
        var queue = GroupQueue(settings: RulingSettings())
        queue.replaceGroups([key: group], at: 0)
        queue.begin(queue.keep(HeldPartition.all), with: [:], at: 0)
        let reports: [[TenantID: Int64]] = [
            [key.tenant: 10], [key.tenant: 20, other: 15], [:], [key.tenant: 40],
            [key.tenant: 50, other: 60],
        ]
        let earliest = reports.map { queue.earliest(of: $0, readBy: key) }
        #expect(earliest == [10, 15, nil, 15, 50])
    }

    @Test func `a newest sample from a clock that was a day ahead is forgotten`() throws {
        let key = try Self.key("a", 0)
        let now = 100 * Self.minute
        let tomorrow = now + 1440 * Self.minute
        var queue = GroupQueue(settings: RulingSettings())
        var state = GroupState()
        _ = queue.note(newestSent: tomorrow, in: &state, of: key, at: tomorrow)
        #expect(state.arrival?.newest == tomorrow)
        _ = queue.note(newestSent: now, in: &state, of: key, at: now)
        #expect(state.arrival?.newest == now)

        // A few seconds of difference between the clocks are normal.
        _ = queue.note(newestSent: now + 5000, in: &state, of: key, at: now)
        _ = queue.note(newestSent: now, in: &state, of: key, at: now)
        #expect(state.arrival?.newest == now + 5000)

        // An ingester keeps reporting tomorrow's timestamp until it gets another sample. The queue ignores that
        // timestamp, and also clears the earlier timestamp in `state.arrival`.
        _ = queue.note(newestSent: tomorrow, in: &state, of: key, at: now)
        #expect(state.arrival == nil)
    }
}
