import ClusterInterface
import MetricsModel
import Ruling
import Testing

@Suite struct GroupQueueTests {
    private static let minute: Int64 = 60_000

    private static func key(_ tenant: String, _ number: Int) throws -> RuleGroupKey {
        RuleGroupKey(tenant: try TenantID(tenant), namespace: "n", name: "g\(number)")
    }

    /// A tenant with more work than can be done, and others.
    @Test func `groups of a tenant do not wait for those of another one`() throws {
        var groups: [RuleGroupKey: RuleGroup] = [:]
        for number in 0..<100 {
            groups[try Self.key("busy", number)] = RuleGroup(name: "g\(number)")
        }
        var queue = GroupQueue(settings: RulingSettings())
        queue.replaceGroups(groups, at: 0)
        queue.begin(queue.keep(HeldPartition.all), with: [:], at: 0)
        let first = queue.takeDue(at: 5 * Self.minute, atMost: 4) { _ in true }
        #expect(first.count == 4)

        for number in 0..<2 {
            groups[try Self.key("calm", number)] = RuleGroup(name: "g\(number)")
        }
        queue.replaceGroups(groups, at: 5 * Self.minute)
        let second = queue.takeDue(at: 6 * Self.minute, atMost: 4) { _ in true }
        #expect(second.map(\.key.tenant.name) == ["calm"])
        for group in first.prefix(2) { queue.end(group) }
        // Both have one group less than they could have; the calm tenant has fewer.
        let third = queue.takeDue(at: 6 * Self.minute, atMost: 4) { _ in true }
        #expect(third.map(\.key.tenant.name) == ["calm"])
    }
}
