internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// A description of a request to the querier, as it appears in the lists of queries and in logs.
public struct QuerySubject: Sendable {
    /// The kind of request, such as `instant` or `series`; also the `kind` label of the querier's metrics.
    public var kind: String { measured.rawValue }
    let measured: QueryingMetrics.Kind
    public let tenants: TenantSet
    /// The expression, or the selectors.
    public let text: String
    /// The time of the first step, or the start of the requested time range if the request is not a PromQL query.
    ///
    /// In the same way, `end` is the time of the last step or the end of that range.
    public let start: Int64
    public let end: Int64
    /// The step, in milliseconds like all times in this type; 0 if the request has no steps.
    public let step: Int64
    public let origin: QueryOrigin
    /// Whether the request comes from a rule instead of a client.
    var isForRule: Bool

    /// The kind of request, as the ``QueryRejection`` rules classify it; nil if those rules do not apply to this
    /// request.
    let ruleKind: QueryRule.Kind?

    /// Whether the request has a PromQL expression to evaluate, as opposed to selectors only.
    var hasQuery: Bool { [.instant, .range, .part].contains(measured) }

    /// Whether the request needs a PromQL expression but its text is blank.
    var lacksQuery: Bool { hasQuery && text.allSatisfy(\.isWhitespace) }

    init(_ part: QueryPart) { self.init(part.request, as: .part) }

    init(_ request: QueryRequest, as kind: QueryingMetrics.Kind? = nil) {
        measured = kind ?? (request.step == 0 ? .instant : .range)
        ruleKind = request.step == 0 ? .instant : .range
        tenants = request.tenants
        text = request.text
        (start, end, step) = (request.start, request.end, request.step)
        origin = .current
        isForRule = request.isForRule
    }

    /// The subject of a request for the series that match any of some selectors.
    init(
        _ kind: QueryingMetrics.Kind,
        _ tenants: TenantSet,
        matching selectors: [[LabelMatcher]],
        in range: TimeRange,
        ruleKind: QueryRule.Kind? = nil
    ) {
        let text = selectors.map(\.selectorText).joined(separator: " or ")
        self.init(kind, tenants, text, in: range, ruleKind: ruleKind)
    }

    /// - Parameters:
    ///   - text: Selectors or a name; empty for all series.
    ///   - ruleKind: See ``ruleKind``.
    init(
        _ kind: QueryingMetrics.Kind,
        _ tenants: TenantSet,
        _ text: String,
        in range: TimeRange,
        ruleKind: QueryRule.Kind? = nil
    ) {
        measured = kind
        self.ruleKind = ruleKind
        self.tenants = tenants
        self.text = text
        (start, end, step) = (range.start, range.end, 0)
        origin = .current
        isForRule = false
    }
}

/// The sender of a request, as reported by the client itself.
public struct QueryOrigin: Sendable {
    /// The header `User-Agent`.
    public var userAgent = ""
    /// The dashboard and its panel, which Grafana sends.
    public var dashboard = ""
    public var panel = ""
    /// Whether the request only gives an overview of the stored data.
    ///
    /// The metric usage statistics do not count such a request as a use of the metrics that it reads.
    public var isOverview = false

    public init() {}

    /// The non-empty fields, with the names that they have in query lists and logs.
    package var fields: [(name: String, value: String)] {
        [("user_agent", userAgent), ("dashboard", dashboard), ("panel", panel)]
            .filter { !$0.value.isEmpty }
    }

    /// The client that the current task works for.
    @TaskLocal public static var current = QueryOrigin()
}
