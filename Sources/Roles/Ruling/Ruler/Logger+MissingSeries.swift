internal import ClusterInterface
internal import Logging
internal import MetricsModel

extension Logger {
    /// Warns of rules whose queries have found no series for a day.
    func note(rulesWithoutSeries names: [String], in group: RuleGroupKey) {
        for name in names {
            warning(
                "the query of a rule has found no series for a day",
                metadata: [
                    "tenant": "\(group.tenant.name)", "namespace": "\(group.namespace)",
                    "group": "\(group.name)", "rule": "\(name)",
                ]
            )
        }
    }
}
