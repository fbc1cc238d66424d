public import ClusterInterface
public import PromQL

/// The optional features of PromQL that are enabled for a tenant.
public struct QueryFeatures: Sendable, Hashable {
    /// Features of the parser.
    public var language: LanguageFeatures
    /// Features of the evaluation.
    public var evaluation: EvaluationFeatures

    /// What Prometheus enables by default.
    public static let standard = QueryFeatures(language: .standard, evaluation: [])

    public init(language: LanguageFeatures, evaluation: EvaluationFeatures) {
        self.language = language
        self.evaluation = evaluation
    }

    /// The default with additional features, named as in Prometheus' `--enable-feature`.
    ///
    /// Unknown names are ignored here; the configuration refuses them.
    public init(named names: [String]) {
        self = .standard
        for name in names {
            switch name {
            case "promql-experimental-functions": language.insert(.experimentalFunctions)
            case "promql-duration-expr": language.insert(.durationExpressions)
            case "promql-extended-range-selectors": language.insert(.extendedRangeSelectors)
            case "promql-binop-fill-modifiers": language.insert(.fillModifiers)
            case "promql-delayed-name-removal": evaluation.insert(.delayedNameRemoval)
            case "use-start-timestamps": evaluation.insert(.startTimestamps)
            case "type-and-unit-labels": evaluation.insert(.typeAndUnitLabels)
            default: break
            }
        }
    }

    /// The features that all of the tenants have, because a query must have the same meaning for each of them.
    public init(of tenants: TenantSet, by limits: LimitsTable) {
        var names = limits.limits(for: tenants.tenants[0]).promqlFeatures
        for tenant in tenants.tenants.dropFirst() where !names.isEmpty {
            let own = limits.limits(for: tenant).promqlFeatures
            names.removeAll { !own.contains($0) }
        }
        self.init(named: names)
    }
}
