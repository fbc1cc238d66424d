internal import MetricsModel

/// A query that is prepared for its time range, with the data that it needs.
public struct QueryPlan: Sendable {
    /// The query with resolved durations, `@ start()` and `@ end()`, and with folded constants.
    public let expression: Expression
    /// The text of the query, to which the positions in annotations refer.
    public let text: String
    public let parameters: QueryParameters
    /// What to fetch.
    ///
    /// The evaluation expects the data in this order.
    public let selectors: [PlannedSelector]
    /// For each selector in the expression its index in ``selectors``.
    let selectorIndex: [SourceRange: Int]
    /// For each call of `info` the index of its info series in ``selectors``.
    let infoIndex: [SourceRange: Int]

    /// Selectors of which only the counts and sums of histograms are needed.
    let countedSelectors: Set<SourceRange>

    /// - Throws: ``EvaluationError/invalidQuery(message:)`` for invalid durations, and for types that a range
    ///   query cannot have.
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
        var planner = SelectorPlanner(parameters: parameters)
        try planner.visit(resolved, over: StepGrid(parameters))
        self.expression = resolved
        self.text = text
        self.parameters = parameters
        selectors = planner.selectors
        selectorIndex = planner.selectorIndex
        infoIndex = planner.infoIndex
        countedSelectors = CountedSelectors(resolved).positions
    }

    /// Whether steps that both plans have get the same results.
    ///
    /// - Parameter other: The same query for another time range. With `start()`, `end()` or `range()` it means something
    ///   else there.
    public func hasSameSteps(as other: QueryPlan) -> Bool {
        let dependsOnRange = expression.contains { part in
            guard case .call(let call) = part else { return false }
            return [.start, .end, .range].contains(call.function)
        }
        return !dependsOnRange && expression.description == other.expression.description
    }
}
