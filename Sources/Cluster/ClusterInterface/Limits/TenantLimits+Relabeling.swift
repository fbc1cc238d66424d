public import MetricsModel

/// The two parts of ``relabeling``, which are limits of their own.
extension TenantLimits {
    /// Rules that change the labels of series; each must be one without a ``RelabelRule/fault``.
    public var metricRelabelConfigs: [RelabelRule] {
        get { relabeling?.rules ?? [] }
        set { relabel(by: newValue, dropping: dropLabels) }
    }

    /// Labels that are removed from all series after these rules.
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
