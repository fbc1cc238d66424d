public import MetricsModel

/// The two parts of ``relabeling``, each of which is configured as a separate limit.
extension TenantLimits {
    /// Rules that change the labels of series; no rule may have a ``RelabelRule/fault``.
    public var metricRelabelConfigs: [RelabelRule] {
        get { relabeling?.rules ?? [] }
        set { relabel(by: newValue, dropping: dropLabels) }
    }

    /// Labels that are removed from all series after ``metricRelabelConfigs`` have been applied.
    public var dropLabels: [String] {
        get { relabeling?.droppedLabels ?? [] }
        set { relabel(by: metricRelabelConfigs, dropping: newValue) }
    }

    private mutating func relabel(by rules: [RelabelRule], dropping labels: [String]) {
        guard !rules.isEmpty || !labels.isEmpty else {
            relabeling = nil
            return
        }
        do throws(RelabelRuleError) {
            relabeling = try Relabeling(rules: rules, droppedLabels: labels)
        } catch {
            preconditionFailure("a relabelling rule was not checked: \(error)")
        }
    }
}
