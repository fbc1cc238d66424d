import ClusterInterface
import Logging
import MetricsModel
import Synchronization
import TestSupport
import Testing

@testable import Ruling

@Suite struct StoredRulesTests {
    @Test(arguments: UInt64(0)..<8)
    func `skipping unchanged rows gives the same groups as parsing all rows`(
        seed: UInt64
    ) async throws {
        var random = SeededGenerator(seed: seed)
        let (store, logger) = (SimulatedRuleStore(), Logger(label: "test"))
        let rules = StoredRules(
            store: store,
            parsed: ParsedRules(executors: { _ in nil }, logger: logger),
            logger: logger
        )
        var history: [[RuleGroupRow]] = [[]]
        for version in Int64(1)...60 {
            // With few names, intervals and times, many rows equal an earlier one.
            let name = "g\(Int.random(in: 0..<3, using: &random))"
            let seconds = Int.random(in: 0..<3, using: &random)
            let row = RuleGroupRow(
                key: RuleGroupKey(tenant: .anonymous, namespace: "n", name: name),
                version: version,
                document: seconds == 0
                    ? "" : "{name: \(name), interval: \(seconds)s, rules: [{record: a, expr: b}]}",
                author: "",
                changedAt: .random(in: 0..<2, using: &random)
            )
            let rows = history[history.count - 1].filter { $0.key != row.key } + [row]
            history.append(rows)
            store.state.withLock { $0.groups = rows }
            var expected = rows
            if Int.random(in: 0..<4, using: &random) == 0 {
                expected = history[.random(in: history.indices, using: &random)]
                rules.restore(expected)
            } else {
                await rules.poll()
            }
            await rules.parsed.wait(for: .anonymous)
            let live = Dictionary(
                uniqueKeysWithValues: expected.filter { !$0.document.isEmpty }.map { ($0.key, $0) }
            )
            let intervals = try live.mapValues {
                try RuleGroupDocument(yaml: $0.document).group.interval
            }
            #expect(rules.parsed.snapshot.groups.mapValues(\.interval) == intervals)
            #expect(rules.parsed.snapshot.storedAt == live.mapValues(\.changedAt))
        }
    }
}
