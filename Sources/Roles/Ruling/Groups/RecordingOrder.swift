internal import MetricsModel

/// The order in which recording rules can be backfilled: each after the rules whose results it reads.
package struct RecordingOrder: Sendable {
    /// Rules that read their own results, directly or through each other.
    package struct Cycle: Error, CustomStringConvertible {
        package var names: [String]

        package var description: String {
            "the past of \(names.joined(separator: ", ")) cannot be computed, because "
                + (names.count == 1
                    ? "the rule reads its own results" : "the rules read each other")
        }
    }

    /// The indexes of the rules, in backfill order.
    package let positions: [Int]

    /// - Parameter rules: The rules in file order, which is kept among rules that do not read each other.
    /// - Throws: ``Cycle``.
    package init(_ rules: [Rule]) throws(Cycle) {
        let needed = rules.map { rule in
            let selectors = rule.selectors
            return rules.indices.filter { other in
                selectors.contains { Self.canMatch($0, rules[other].name) }
            }
        }
        var rest = Array(rules.indices)
        var positions: [Int] = []
        while !rest.isEmpty {
            guard let next = rest.first(where: { Set(needed[$0]).isDisjoint(with: rest) }) else {
                throw Cycle(names: Self.cycle(in: rest, needed).map { rules[$0].name })
            }
            rest.removeAll { $0 == next }
            positions.append(next)
        }
        self.positions = positions
    }

    /// Whether a selector can match the given metric name.
    ///
    /// A selector without a matcher on the name is assumed to read no recorded series.
    private static func canMatch(_ matchers: [LabelMatcher], _ name: String) -> Bool {
        let tests = matchers.filter { $0.name == Labels.metricName }
        return !tests.isEmpty && tests.allSatisfy { $0.matches(name) }
    }

    /// Returns the indexes of rules that form a dependency cycle, found by following the dependencies from the first
    /// rule in `rest`.
    private static func cycle(in rest: [Int], _ needed: [[Int]]) -> [Int] {
        var path = [rest[0]]
        while let next = needed[path[path.count - 1]].first(where: rest.contains) {
            if let start = path.firstIndex(of: next) { return Array(path[start...]) }
            path.append(next)
        }
        return path
    }
}
