internal import MetricsModel

/// A query that is prepared for its time range, with the data that it needs.
///
/// Planning is a series of passes, each a type in this folder. ``DurationResolver`` and ``ConstantFolding`` rewrite the
/// expression; ``CountedSelectors``, ``SelectorPlanner`` and ``CountPushdown`` find out what has to be fetched.
public struct QueryPlan: Sendable {
    /// The query with resolved durations, `@ start()` and `@ end()`, and with folded constants.
    public let expression: Expression
    /// The text of the query, to which the positions in annotations refer.
    public let text: String
    public private(set) var parameters: QueryParameters
    /// The selectors to fetch.
    ///
    /// The evaluation expects the data in this order.
    public private(set) var selectors: [PlannedSelector] = []
    /// For each selector in the expression, its index in ``selectors``.
    private(set) var selectorIndex: [SourceRange: Int] = [:]
    /// For each call of `info`, the index in ``selectors`` of the fetch that reads the call's info series.
    private(set) var infoIndex: [SourceRange: Int] = [:]
    /// Whether this is a range query that can be split by time with ``part(_:)`` without changing its results.
    package let isDivisible: Bool

    /// The selectors from whose histograms the query needs only the count and the sum.
    let countedSelectors: Set<SourceRange>
    /// The selectors whose samples the query treats as running totals; see ``TotalSelectors``.
    let totalSelectors: Set<SourceRange>

    /// - Throws: ``EvaluationError/invalidQuery(message:)`` if a duration is invalid, or if the result of a range query
    ///   is neither a scalar nor an instant vector.
    public init(
        expression: Expression,
        text: String = "",
        parameters: QueryParameters
    ) throws(EvaluationError) {
        let type = expression.valueType
        guard parameters.isInstant || type == .scalar || type == .vector else {
            throw .invalidQuery(
                message: "invalid expression type \"\(type.documentedName)\" for range query, "
                    + "must be Scalar or instant Vector"
            )
        }
        let resolved = ConstantFolding().fold(
            try DurationResolver(parameters: parameters).resolve(expression)
        )
        self.expression = resolved
        self.text = text
        self.parameters = parameters
        isDivisible = !parameters.isInstant && !expression.dependsOnQueryRange
        countedSelectors = CountedSelectors(resolved).positions
        totalSelectors = TotalSelectors(resolved).positions
        try planSelectors()
    }

    /// Returns the plan for a subrange of the steps.
    ///
    /// The new plan has the same expression. Only the fetches of its selectors are planned again.
    ///
    /// - Parameter steps: The times of the first and the last step, in milliseconds.
    /// - Precondition: ``isDivisible`` is true.
    package func part(_ steps: ClosedRange<Int64>) throws(EvaluationError) -> QueryPlan {
        precondition(isDivisible, "a part of \(text) means something else")
        var part = self
        part.parameters.start = steps.lowerBound
        part.parameters.end = steps.upperBound
        try part.planSelectors()
        return part
    }

    /// Whether the steps that this plan shares with `other` have the same results in both plans.
    ///
    /// The results may differ if the query uses `start()`, `end()` or `range()`.
    ///
    /// - Parameter other: The plan of the same query for another time range.
    public func hasSameSteps(as other: QueryPlan) -> Bool {
        let dependsOnRange = expression.contains { part in
            guard case .call(let call) = part else { return false }
            return [.start, .end, .range].contains(call.function)
        }
        return !dependsOnRange && expression.description == other.expression.description
    }

    /// Runs the passes that depend on the steps.
    private mutating func planSelectors() throws(EvaluationError) {
        let grid = StepGrid(parameters)
        var planner = SelectorPlanner(parameters: parameters)
        try planner.visit(expression, over: grid)
        selectors =
            grid.count == 1 ? CountPushdown(expression, planner).selectors : planner.selectors
        selectorIndex = planner.selectorIndex
        infoIndex = planner.infoIndex
    }
}
