public import MetricsModel

/// Queries of a tenant that are refused or slowed down.
public struct QueryRejection: Sendable, Equatable {
    /// Whether the rules apply.
    public var isEnabled = false
    /// The rules; the first one that matches a query applies.
    public var rules: [QueryRule] = []

    public init() {}

    /// The first rule that matches a query, with its 1-based position; nil if none matches or rules are disabled.
    public func rule(for query: QueryTraits) -> (number: Int, rule: QueryRule)? {
        guard isEnabled, let index = rules.firstIndex(where: { $0.matches(query) }) else {
            return nil
        }
        return (index + 1, rules[index])
    }
}

/// The properties of a query that the rules of ``QueryRejection`` can match.
///
/// Times are milliseconds.
public struct QueryTraits: Sendable {
    public var kind = QueryRule.Kind.instant
    /// The text of the query; for a request without a query, the text of its selectors.
    public var text = ""
    /// The time range of the samples that the query reads; nil if it reads none.
    public var range: TimeRange?
    /// The step; nil if the query has none.
    public var step: Int64?
    public var now: Int64 = 0
    public var userAgent = ""
    /// The dashboard and its panel, as Grafana names them.
    public var dashboard = ""
    public var panel = ""

    public init() {}
}

/// A set of conditions on a query, and the action to take if all of them hold.
///
/// Empty conditions are ignored. Times are in milliseconds.
public struct QueryRule: Sendable, Equatable {
    /// What happens to a query.
    public enum Action: String, Sendable, CaseIterable {
        case reject
        /// The query runs only while no other query waits for a core.
        case slow
    }

    /// The kinds of queries, named after the API endpoints that serve them.
    public enum Kind: String, Sendable, CaseIterable {
        case instant = "query"
        case range = "query_range"
        case series
        case labels
        case labelValues = "label_values"
    }

    public var action = Action.reject
    public var kind: Kind?
    /// A pattern to search for in the text of the query.
    public var text: SearchPattern?
    /// A pattern to search for in the `User-Agent` header.
    public var userAgent: SearchPattern?
    public var dashboard = ""
    public var panel = ""
    /// The maximum (`first`) and minimum (`second`) age of the samples that the query reads; 0 means no bound.
    public var ages = Bounds()
    /// The minimum and maximum length of the time range that the query reads.
    public var length = Bounds()
    /// The minimum and maximum step of a range query; ignored for other queries.
    public var step = Bounds()

    /// A pair of durations that bound a range; 0 means no bound.
    public struct Bounds: Sendable, Equatable {
        public var first: Int64 = 0
        public var second: Int64 = 0

        public init(first: Int64 = 0, second: Int64 = 0) {
            self.first = first
            self.second = second
        }

        var isEmpty: Bool { first == 0 && second == 0 }

        /// Whether a duration is at least `first` and at most `second`; a bound of 0 is ignored.
        func contain(_ duration: Int64) -> Bool {
            duration >= first && (second == 0 || duration <= second)
        }
    }

    public init() {}

    /// Whether there is no condition; such a rule matches nothing.
    public var isEmpty: Bool {
        var bare = QueryRule()
        bare.action = action
        return self == bare
    }

    func matches(_ query: QueryTraits) -> Bool {
        guard let step = query.step else {
            var rule = self
            rule.step = Bounds()
            return rule.matchesAll(query)
        }
        return self.step.contain(step) && matchesAll(query)
    }

    /// Whether a query meets all conditions of the rule, ignoring the condition on the step.
    private func matchesAll(_ query: QueryTraits) -> Bool {
        !isEmpty && (kind == nil || kind == query.kind)
            && (text?.isFound(in: query.text) ?? true)
            && (userAgent?.isFound(in: query.userAgent) ?? true)
            && (dashboard.isEmpty || dashboard.hasSameBytes(as: query.dashboard))
            && (panel.isEmpty || panel.hasSameBytes(as: query.panel))
            && matches(query.range, now: query.now)
    }

    private func matches(_ range: TimeRange?, now: Int64) -> Bool {
        guard !ages.isEmpty || !length.isEmpty else { return true }
        guard let range else { return false }
        let (size, isEndless) = range.end.subtractingReportingOverflow(range.start)
        guard length.isEmpty || length.contain(isEndless ? .max : size) else { return false }
        // The age bounds are meant to be approximate, so allow a minute of tolerance.
        let minute: Int64 = 60_000
        return (ages.first == 0 || range.start >= now - ages.first - minute)
            && (ages.second == 0 || range.end <= now - ages.second + minute)
    }
}

/// A regular expression that is searched in a text.
public struct SearchPattern: Sendable, Equatable {
    public let pattern: String
    private let expression: RegularExpression

    public init(_ pattern: String) throws(RegularExpressionError) {
        // The pattern is wrapped in a group below. Validate it on its own first, because the group's parentheses could
        // make an invalid pattern such as `a)(b` valid.
        _ = try RegularExpression(pattern)
        self.pattern = pattern
        expression = try RegularExpression(".*(?:\(pattern)).*")
    }

    public func isFound(in text: String) -> Bool { expression.matches(text) }

    public static func == (left: Self, right: Self) -> Bool {
        left.pattern.hasSameBytes(as: right.pattern)
    }
}
