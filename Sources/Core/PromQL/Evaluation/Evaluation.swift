internal import MetricsModel

/// The state of one evaluation while it walks over the syntax tree.
///
/// Every node is evaluated for all steps of a grid at once.
final class Evaluation {
    let plan: QueryPlan
    /// The series for each of the plan's selectors.
    let sources: [any SeriesSource]
    let control: EvaluationControl
    let workers: any EvaluationWorkers
    var annotations = Annotations()
    let budget: SampleBudget
    /// See ``QueryStatistics``.
    var samplesProcessed = 0
    var samplesRead = 0
    /// The sample counts for each step of the query; nil if this was not requested, and during subqueries.
    var stepCounts: StepCounts?
    /// Records the work of each node; nil if this was not requested.
    let recorder: WorkRecorder?
    /// The time it took to sort the result.
    var resultSort = Duration.zero
    var sharding = Sharding.none

    init(
        plan: QueryPlan,
        sources: [any SeriesSource],
        control: EvaluationControl,
        workers: any EvaluationWorkers
    ) {
        self.plan = plan
        self.sources = sources
        self.control = control
        self.workers = workers
        budget = SampleBudget(limit: plan.parameters.maxSamples, memory: control.memory)
        let now = control.now ?? { .zero }
        recorder = control.recording.contains(.nodes) ? WorkRecorder(now: now) : nil
    }

    var parameters: QueryParameters { plan.parameters }

    var delaysNameRemoval: Bool { parameters.features.contains(.delayedNameRemoval) }

    /// Evaluates an instant vector at all steps.
    func vector(
        _ expression: Expression,
        _ grid: StepGrid
    ) throws(EvaluationError) -> [SeriesColumn] {
        if grid.isRange, expression.isStepInvariant {
            let columns = try once(for: grid) { () throws(EvaluationError) in
                try vector(expression, grid.first)
            }
            return try repeating(columns, grid)
        }
        try control.check()
        let mark = budget.mark
        recorder?.begin(expression, self)
        let columns = try ordered(operand: try vectorNode(expression, grid), expression)
        recorder?.end(elementCount: columns.count, self)
        let count = columns.reduce(0) { $0 + $1.values.count }
        budget.release(to: mark)
        try budget.charge(count, extraSize: columns.reduce(0) { $0 + $1.extraSize })
        return columns
    }

    private func vectorNode(
        _ expression: Expression,
        _ grid: StepGrid
    ) throws(EvaluationError) -> [SeriesColumn] {
        switch expression {
        case .aggregation(let node): return try aggregation(node, grid)
        case .parenthesized(let node): return try vector(node.expression, grid)
        case .binary(let node)
        where node.left.valueType == .vector && node.right.valueType == .vector:
            return try vectorOperation(node, grid)
        case .vectorSelector, .call, .unary, .binary:
            let stream = try stream(expression, grid)
            if let list = stream as? ListStream { return list.columns }
            return try collect(stream, grid)
        case .number, .string, .matrixSelector, .subquery:
            preconditionFailure("not an instant vector: \(expression.valueType)")
        }
    }

    /// Evaluates a scalar at each step.
    func scalar(_ expression: Expression, _ grid: StepGrid) throws(EvaluationError) -> [Double] {
        if grid.isRange, expression.isStepInvariant {
            let value = try once(for: grid) { () throws(EvaluationError) in
                try scalar(expression, grid.first)[0]
            }
            try budget.charge(grid.count - 1)
            return [Double](repeating: value, count: grid.count)
        }
        try control.check()
        let mark = budget.mark
        try budget.charge(grid.count)
        let values = try scalarNode(expression, grid)
        budget.release(to: mark)
        try budget.charge(grid.count)
        return values
    }

    private func scalarNode(
        _ expression: Expression,
        _ grid: StepGrid
    ) throws(EvaluationError) -> [Double] {
        switch expression {
        case .number(let node): return [Double](repeating: node.value, count: grid.count)
        case .parenthesized(let node): return try scalar(node.expression, grid)
        case .unary(let node):
            let values = try scalar(node.operand, grid)
            return node.isNegation ? values.map { $0.negated } : values
        case .binary(let node): return try scalarOperation(node, grid)
        case .call(let node): return try scalarCall(node, grid)
        case .string, .vectorSelector, .matrixSelector, .subquery, .aggregation:
            preconditionFailure("not a scalar: \(expression.valueType)")
        }
    }

    /// The text of a string expression, which is always a literal.
    func string(_ expression: Expression) -> String {
        guard case .string(let literal) = expression.withoutParentheses else {
            preconditionFailure("not a string: \(expression.valueType)")
        }
        return literal.value
    }

    /// Repeats the single value of each column for all steps of a grid.
    private func repeating(
        _ columns: [SeriesColumn],
        _ grid: StepGrid
    ) throws(EvaluationError) -> [SeriesColumn] {
        var columns = columns
        for index in columns.indices {
            let slotSize = columns[index].hasHistograms ? MemoryLayout<Histogram?>.stride : 0
            try budget.charge(grid.count - 1, extraSize: slotSize * grid.count)
            columns[index].values = [Double](
                repeating: columns[index].values[0],
                count: grid.count
            )
            if let histogram = columns[index].histograms.first {
                columns[index].histograms = [Histogram?](repeating: histogram, count: grid.count)
            }
        }
        return columns
    }
}

extension Double {
    /// The value with the opposite sign.
    ///
    /// NaN becomes the ordinary NaN, never the marker for absent values.
    var negated: Double { isNaN ? .nan : -self }
}
