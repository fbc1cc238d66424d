import ClusterInterface
import Logging
import MetricsModel
import Synchronization
import Testing

@testable import Ruling

/// Tests rule groups whose evaluation crashes the process.
@Suite struct CrashingRuleGroupTests {
    private static let minute: Int64 = 60_000

    /// Processes that follow each other on one store.
    ///
    /// A crash is simulated by resetting the store to its state at the time of a query.
    private final class World: ExpressionEvaluator, SampleWriter {
        struct Away: RetryableError { let isTemporary = true }

        let store = SimulatedRuleStore()
        let isShared: Bool
        /// The expression at which the process dies.
        let fatal = Mutex<String?>(nil)
        let isAway = Atomic(false)
        private let rowsAtDeath = Mutex<[RuleGroupKey: RuleStateRow]?>(nil)

        /// - Parameter isShared: Whether the processes are queriers, which have leases.
        init(isShared: Bool) { self.isShared = isShared }

        var now: Int64 { store.state.withLock { $0.now } }

        func wait() { store.state.withLock { $0.now += minute } }

        /// Starts a process, after the leases of the one before have ended.
        ///
        /// - Parameter expressions: The expression of each group, by group name.
        func start(_ expressions: [String: String]) async throws -> Ruler {
            wait()
            let leases = WorkerLeases(worker: "\(now)", holder: "", store: store) { self.now }
            let ruler = Ruler(
                evaluator: GroupEvaluator(
                    evaluator: self,
                    writer: self,
                    settings: RulingSettings(),
                    clock: { 0 }
                ),
                store: store,
                leases: isShared ? leases : nil,
                sink: RecordingSink(),
                logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
            )
            ruler.replaceGroups(groups(expressions), at: now)
            try await ruler.share(at: now)
            return ruler
        }

        func groups(_ expressions: [String: String]) -> [RuleGroupKey: RuleGroup] {
            expressions.reduce(into: [:]) { groups, entry in
                let rule = Rule(kind: .recording, name: "r", expression: entry.value)
                let key = RuleGroupKey(tenant: .anonymous, namespace: "n", name: entry.key)
                groups[key] = RuleGroup(name: entry.key, rules: [rule])
            }
        }

        /// Advances the clock by a minute, and evaluates due groups until none is left or the process dies.
        ///
        /// Groups that one call of `takeDue` returns count as running concurrently. If one of them crashes the process,
        /// none of them finishes.
        ///
        /// - Returns: The names of the groups from each call of `takeDue`.
        @discardableResult
        func run(_ ruler: Ruler) async throws -> [[String]] {
            wait()
            try await ruler.share(at: now)
            var rounds: [[String]] = []
            while case let taken = ruler.takeDue(at: now), !taken.isEmpty {
                rounds.append(taken.map(\.key.name).sorted())
                let dies = taken.contains { due in
                    fatal.withLock { $0 == due.group.rules[0].expression }
                }
                for due in taken {
                    rowsAtDeath.withLock { $0 = nil }
                    await ruler.evaluate(due, at: now)
                    guard dies, let rows = rowsAtDeath.withLock({ $0 }) else { continue }
                    store.state.withLock { $0.rows = rows }
                }
                if dies { break }
            }
            return rounds
        }

        func evaluate(
            _ expression: String,
            of tenant: TenantID,
            reading sources: [TenantID],
            at time: Int64
        ) async throws -> [SampledSeries] {
            if isAway.load(ordering: .relaxed) { throw Away() }
            let rows = store.state.withLock { $0.rows }
            rowsAtDeath.withLock { $0 = $0 ?? rows }
            return []
        }

        func write(_ series: [SampledSeries], of tenant: TenantID) async throws -> SampleWriteAnswer
        {
            SampleWriteAnswer(writtenCount: series.count)
        }
    }

    @Test(arguments: [false, true])
    func `after two deaths a group is set aside until it changes, and its neighbours go on`(
        isShared: Bool
    ) async throws {
        let world = World(isShared: isShared)
        let groups = ["a": "one", "bad": "poison", "c": "one"]
        world.fatal.withLock { $0 = "poison" }
        #expect(try await world.run(world.start(groups)) == [["a", "bad", "c"]])
        // All three are suspects, so each is evaluated alone.
        let second = try await world.run(world.start(groups))
        #expect(second.last == ["bad"] && second.allSatisfy { $0.count == 1 })

        for _ in 0..<2 {
            let ruler = try await world.start(groups)
            #expect(try await world.run(ruler).joined().sorted() == ["a", "c"])
            #expect(ruler.counts.quarantined == 1 && ruler.counts.failingRules == 0)
            // The error is in the stored state, so that every querier can show it.
            let row = try #require(
                try await world.store.ruleStates(of: nil).first { $0.key.name == "bad" }
            )
            let rule = try GroupState(document: row.document).rules[0]
            #expect(rule.health == .failed && rule.lastError.hasPrefix("the group is set aside"))
        }

        let ruler = try await world.start(groups)
        ruler.replaceGroups(world.groups(groups.merging(["bad": "cured"]) { $1 }), at: world.now)
        #expect(try await world.run(ruler).joined().sorted() == ["a", "bad", "c"])
        #expect(ruler.counts.quarantined == 0)
        let state = try #require(ruler.groups(of: .anonymous).first { $0.key.name == "bad" }).value
            .state
        #expect(state.rules[0].health == .good && state.catchUpCount == 0)
    }

    @Test func `processes that are killed between evaluations set nothing aside`() async throws {
        let world = World(isShared: false)
        for _ in 0..<4 {
            #expect(try await world.run(world.start(["a": "one", "b": "one"])) == [["a", "b"]])
        }
    }

    @Test func `deaths count only in a row`() async throws {
        let world = World(isShared: false)
        for start in 0..<6 {
            world.fatal.withLock { $0 = start.isMultiple(of: 2) ? "one" : nil }
            #expect(try await world.run(world.start(["a": "one"])) == [["a"]])
        }
    }

    @Test func `a group that waits for the cluster is not under way`() async throws {
        let world = World(isShared: false)
        world.isAway.store(true, ordering: .relaxed)
        for _ in 0..<4 {
            let ruler = try await world.start(["a": "one"])
            #expect(try await world.run(ruler) == [["a"]])
            #expect(ruler.counts.waiting == 1 && ruler.counts.failingRules == 1)
        }
    }

    @Test func `a group that is stored again is evaluated again`() async throws {
        let world = World(isShared: false)
        world.fatal.withLock { $0 = "one" }
        for _ in 0..<2 { try await world.run(world.start(["a": "one"])) }
        let ruler = try await world.start(["a": "one"])
        #expect(try await world.run(ruler) == [])
        let groups = world.groups(["a": "one"])
        ruler.replaceGroups(groups, storedAt: groups.mapValues { _ in world.now }, at: world.now)
        #expect(try await world.run(ruler) == [["a"]])
    }
}
