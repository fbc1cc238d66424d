package import MetricsModel
package import PromQL
package import Traffic

/// A recording or alerting rule.
package struct Rule: Sendable {
    package enum Kind: String, Sendable, Codable {
        case recording
        case alerting
    }

    /// A label or an annotation.
    package struct Field: Sendable {
        package var name: String
        package var text: String
        /// The parsed template; nil for labels of recording rules, which are plain text.
        package var template: Template?

        package init(name: String, text: String, template: Template? = nil) {
            self.name = name
            self.text = text
            self.template = template
        }
    }

    package var kind: Kind
    /// The name of the alert, or of the series that is written.
    package var name: String
    /// The expression in its canonical form.
    package let expression: String
    /// Whether the expression selects any series.
    let hasSelectors: Bool
    /// The error message if a selector of the expression has more matchers than a read accepts.
    let excessMessage: String?
    /// The metrics that the expression selects by name.
    let selectedMetrics: Set<ByteString>
    /// How long an alert is pending before it fires (`for`), in milliseconds.
    package var pendingTime: Int64
    /// How long an alert keeps firing after its condition has ended (`keep_firing_for`), in milliseconds.
    package var keepFiringTime: Int64
    /// The labels of the rule and of its group, sorted by name.
    package var labels: [Field]
    /// Sorted by name.
    package var annotations: [Field]

    /// - Parameter parsed: The syntax tree of `expression`, if the caller has it already.
    package init(
        kind: Kind,
        name: String,
        expression: String,
        parsed: Expression? = nil,
        pendingTime: Int64 = 0,
        keepFiringTime: Int64 = 0,
        labels: [Field] = [],
        annotations: [Field] = []
    ) {
        self.kind = kind
        self.name = name
        self.expression = expression
        // Keep the metric names but not the selectors themselves. Selectors hold compiled regular expressions, which
        // may take a lot of memory across all rules.
        let selectors = Self.selectors(of: parsed ?? Self.parse(expression))
        hasSelectors = !selectors.isEmpty
        excessMessage = selectors.lazy.compactMap(\.excessMessage).first
        selectedMetrics = Set(selectors.compactMap(\.metric))
        self.pendingTime = pendingTime
        self.keepFiringTime = keepFiringTime
        self.labels = labels
        self.annotations = annotations
    }

    /// The labels of the series that a recording rule writes for an element of its result.
    package func recordedLabels(of element: Labels) -> Labels {
        var labels = LabelsBuilder(element)
        labels.set(Labels.metricName, name)
        // Drop the label that marks a series of deltas. Recorded results must not be added up like deltas, because
        // consecutive evaluations may include the same increase.
        if element.areOfDeltas { labels.set(Labels.temporality, "") }
        for field in self.labels { labels.set(field.name, field.text) }
        return labels.build()
    }
}

/// Rules that are evaluated together, one after the other.
package struct RuleGroup: Sendable {
    /// Unique within its namespace.
    package var name: String
    /// The evaluation interval in milliseconds; nil for ``RulingSettings/evaluationInterval``.
    package var interval: Int64?
    /// How much older than the evaluation time the queried data is, in milliseconds; nil for
    /// ``RulingSettings/queryOffset``.
    package var queryOffset: Int64?
    /// The maximum number of series of a recording rule, or of alerts of an alerting rule; 0 for no limit.
    package var limit: Int
    /// The tenants whose data the rules read; empty to read only the group's own tenant.
    package var sourceTenants: [TenantID] = []
    package var rules: [Rule]
    var objectiveRules: ObjectiveRules?

    /// The objective from which the rules were made; nil for an ordinary group.
    package var objective: Objective? { objectiveRules?.objective }

    package init(
        name: String,
        interval: Int64? = nil,
        queryOffset: Int64? = nil,
        limit: Int = 0,
        rules: [Rule] = []
    ) {
        self.name = name
        self.interval = interval
        self.queryOffset = queryOffset
        self.limit = limit
        self.rules = rules
    }

    /// Whether one group is an unmodified copy of the other.
    ///
    /// The check's cost does not depend on the number of rules. Groups that were parsed separately are not copies, even
    /// from the same text, unless they have no rules.
    func isCopy(of other: RuleGroup) -> Bool {
        rules.isCopy(of: other.rules) && objectiveRules === other.objectiveRules
            && interval == other.interval && queryOffset == other.queryOffset
            && limit == other.limit
            && sourceTenants == other.sourceTenants && ByteString(name) == ByteString(other.name)
    }
}
