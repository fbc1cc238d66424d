internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Traffic

/// An objective, with shortcuts that compute the results of its rules directly from event counts, without a query.
///
/// It is a class so that copying a group stays cheap, because the ruler copies groups often.
final class ObjectiveRules: Sendable {
    enum Shortcut: Sendable {
        typealias Windows = (short: Int64, long: Int64, factor: Double)

        /// The series of one metric of the objective.
        case series(String)
        /// The result of a burn rate alert: one element for each error budget that is being used up too fast.
        ///
        /// That is the case if, for any of the window pairs, the burn rate exceeds the pair's factor in both windows.
        case burning([Windows])
        /// The result of `absent()` on the counters of total events.
        case absent

        /// The result of the expression; nil if it has to be evaluated by a query after all.
        func elements(in sample: ObjectiveSample, at time: Int64) -> [SampledSeries]? {
            switch self {
            case .series(let name):
                sample.series.filter { $0.labels.name == name }.map {
                    SampledSeries(labels: $0.labels, samples: $0.samples)
                }
            case .burning(let pairs):
                sample.burnRates.compactMap { labels, rates in
                    let pair = pairs.first {
                        min(rates[$0.short] ?? 0, rates[$0.long] ?? 0) > $0.factor
                    }
                    return pair.flatMap { rates[$0.short] }.map {
                        SampledSeries(labels: labels, .float($0), at: time)
                    }
                }
            case .absent: sample.isScraped ? [] : nil
            }
        }
    }

    let objective: Objective
    /// The shortcuts, by the text of their expression.
    let shortcuts: [ByteString: Shortcut]

    /// - Parameter shortcuts: One entry for each rule: the rule's shortcut, or nil if the caller knows none. For a nil
    ///   entry, the initializer checks whether the rule's expression applies `absent()` to the counters of total
    ///   events. If so, the rule gets the shortcut `absent`.
    init(_ objective: Objective, rules: [Rule], shortcuts: [Shortcut?]) {
        self.objective = objective
        self.shortcuts = zip(rules, shortcuts).reduce(into: [:]) { all, pair in
            if let shortcut = pair.1 {
                all[ByteString(pair.0.expression)] = shortcut
            } else if case .call(let call)? = try? Parser.parse(
                pair.0.expression,
                features: .standard
            ), call.function == .absent,
                case .vectorSelector(let selector) = call.arguments[0], selector.isPlain,
                objective.indicator.isTotal(selector.matchers)
            {
                all[ByteString(pair.0.expression)] = .absent
            }
        }
    }
}

extension RuleGroup {
    /// The metrics that an evaluation selects by name.
    var selectedMetrics: Set<ByteString> {
        var metrics = Set((objective?.indicator.selectors ?? []).compactMap(\.metric))
        for rule in rules where objectiveRules?.shortcuts[bytesOf: rule.expression] == nil {
            metrics.formUnion(rule.selectedMetrics)
        }
        return metrics
    }
}
