extension TenantLimits {
    /// The limits on a tenant's recording and alerting rules.
    static let ruleLimits: [LimitDefinition] = [
        LimitDefinition(
            "maxRuleGroups",
            .number(\.maxRuleGroups, 0...1_000_000),
            usedBy: [.querier],
            externalName: "ruler_max_rule_groups_per_tenant",
            isUnlimitedAtZero: true,
            """
            Maximum number of rule groups that the tenant may set over HTTP; 0 is no limit. At the limit, groups can \
            still be changed and deleted.
            """
        ),
        LimitDefinition(
            "maxRulesPerRuleGroup",
            .number(\.maxRulesPerRuleGroup, 0...100_000),
            usedBy: [.querier],
            externalName: "ruler_max_rules_per_rule_group",
            isUnlimitedAtZero: true,
            "Maximum number of rules in each rule group that the tenant sets over HTTP; 0 is no limit."
        ),
        LimitDefinition(
            "externalLabels",
            .labels(\.externalLabels),
            usedBy: [.querier],
            externalName: "ruler_external_labels",
            """
            Labels that are added to the tenant's alerts, together with `rules.externalLabels`. If names conflict, an \
            alert's own label overrides this setting, which overrides `rules.externalLabels`.
            """
        ),
        LimitDefinition(
            "minRuleEvaluationInterval",
            .duration(\.minRuleEvaluationIntervalMilliseconds, .zero ... .days(7)),
            usedBy: [.querier],
            externalName: "ruler_min_rule_evaluation_interval",
            "Shortest `interval` of the rule groups that the tenant sets over HTTP."
        ),
        LimitDefinition(
            "maxRuleEvaluationResults",
            .number(\.maxRuleEvaluationResults, 0...10_000_000),
            usedBy: [.querier],
            externalName: "ruler_max_rule_evaluation_results",
            isUnlimitedAtZero: true,
            """
            Maximum number of series that a recording rule may produce, and of alerts that an alerting rule may \
            produce. A rule that produces more fails. A rule group's own `limit` can lower this maximum, but cannot \
            raise it. 0 is no limit.
            """
        ),
        LimitDefinition(
            "ruleFederation",
            .boolean(\.allowsRuleFederation),
            usedBy: [.querier],
            """
            Whether the tenant's rule groups may read the data of other tenants, named in `source_tenants`. If this is \
            on, anyone who can set the tenant's rules can read the data of every tenant.
            """
        ),
    ]
}
