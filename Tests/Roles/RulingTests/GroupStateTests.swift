import MetricsModel
import TestSupport
import Testing

@testable import Ruling

@Suite struct GroupStateTests {
    /// Draws from so few names, labels and expressions that many rules share them.
    private static func group(using random: inout SeededGenerator) -> RuleGroup {
        let rules = (0..<Int.random(in: 0...12, using: &random)).map { _ in
            Rule(
                kind: Bool.random(using: &random) ? .alerting : .recording,
                name: Bool.random(using: &random) ? "a" : "b",
                expression: "vector(\(Int.random(in: 0...2, using: &random)))",
                labels: Bool.random(using: &random) ? [] : [Rule.Field(name: "l", text: "v")]
            )
        }
        return RuleGroup(name: "g", rules: rules)
    }

    @Test(arguments: 0..<50 as Range<UInt64>)
    func `rules get the states that a search through all states finds`(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let first = Self.group(using: &random)
        let second = seed.isMultiple(of: 10) ? first : Self.group(using: &random)
        var state = GroupState()
        state.adapt(to: first)
        for index in state.rules.indices { state.rules[index].written = [["number": "\(index)"]] }

        var old = state.rules
        func take(_ new: RuleState, isUnchanged: Bool) -> RuleState? {
            old.firstIndex {
                ($0.kind, $0.name, $0.labels) == (new.kind, new.name, new.labels)
                    && (!isUnchanged || $0.digest == new.digest)
            }.map { old.remove(at: $0) }
        }
        let fresh = second.rules.map(RuleState.init)
        let unchanged = fresh.map { take($0, isUnchanged: true) }
        let expected = zip(fresh, unchanged).map { $1 ?? take($0, isUnchanged: false) ?? $0 }

        state.adapt(to: second)
        #expect(state.rules.map(\.written) == expected.map(\.written))
        #expect(state.rules.map(\.digest) == fresh.map(\.digest))
        #expect(state.abandoned == old.flatMap(\.written))
    }

    @Test(arguments: 0..<50 as Range<UInt64>)
    func `each group takes over the states that a search through all of them finds`(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        var departed = Self.group(using: &random).rules.map(RuleState.init)
        for index in departed.indices { departed[index].evaluatedAt = Int64(index) }
        let pool = RuleStatePool(departed)
        for _ in 0..<3 {
            var state = GroupState()
            state.adapt(to: Self.group(using: &random))
            var rest = departed
            var expected = state.rules
            for (index, rule) in state.rules.enumerated() where rule.kind == .alerting {
                let same = rest.indices.filter { rest[$0].identity == rule.identity }
                let unchanged = same.filter { rest[$0].digest == rule.digest }
                guard let position = unchanged.first ?? same.first else { continue }
                expected[index] = rest.remove(at: position)
            }
            state.takeOver(pool)
            #expect(state.rules == expected)
        }
    }

    @Test func `taking a state from a copy of a pool copies no other state`() {
        let states = (0..<100).map {
            RuleState(Rule(kind: .alerting, name: "a\($0)", expression: "up"))
        }
        let pool = RuleStatePool(states)
        for (index, state) in states.enumerated() {
            var copy = pool
            let found = copy.take(unchanged: state)
            #expect(found == state)
            #expect(copy.taken == [index])
            #expect(copy.states.isCopy(of: pool.states))
        }
    }
}
