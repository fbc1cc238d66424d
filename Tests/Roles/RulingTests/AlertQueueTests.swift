import MetricsModel
import RuleScripts
import Ruling
import Testing

@Suite struct AlertQueueTests {
    /// Notifications of alerts with these names, each of which began at a time.
    private func alerts(_ names: String..., from time: Int64) async throws -> [AlertNotification] {
        let rules = names.map { "  - {alert: \($0), expr: vector(1)}" }.joined(separator: "\n")
        let file = try RuleFile(yaml: "groups:\n- name: g\n  rules:\n" + rules)
        var state = GroupState()
        state.adapt(to: file.groups[0])
        let tenant = MemoryTenant()
        return try await GroupEvaluator(
            evaluator: tenant,
            writer: tenant,
            settings: RulingSettings(),
            clock: { 0 }
        ).evaluate(file.groups[0], of: .anonymous, &state, at: time)
    }

    @Test func `only the newest state of an alert waits`() async throws {
        var queue = AlertQueue()
        queue.add(try await alerts("A", "B", from: 1000), of: "red")
        queue.add(try await alerts("A", from: 2000), of: "red")
        queue.add(try await alerts("A", from: 3000), of: "blue")
        #expect(queue.count == 3)
        let first = queue.takeBatch()
        let batch = try #require(first)
        #expect(batch.tenant == "red" && batch.alerts.map(\.startsAt) == [2000, 1000])
        queue.add(try await alerts("B", from: 4000), of: "red")
        queue.putBack(batch)
        #expect(queue.count == 3)
        let second = queue.takeBatch()
        let again = try #require(second)
        #expect(again.alerts.map(\.startsAt).sorted() == [2000, 4000])
        #expect(queue.takeBatch()?.tenant == "blue")
        #expect(queue.takeBatch() == nil)
    }

    @Test func `the oldest alerts are dropped when too many wait`() async throws {
        var queue = AlertQueue(capacity: 2)
        queue.add(try await alerts("A", "B", "C", from: 1000), of: "red")
        #expect(queue.droppedCount == 1)
        #expect(queue.takeBatch()?.alerts.map { $0.labels["alertname"] } == ["B", "C"])
    }
}
