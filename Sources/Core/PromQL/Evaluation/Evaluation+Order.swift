internal import MetricsModel

/// The order of the elements of an instant vector.
///
/// Elements are sorted by labels, unless the query chooses an order with `sort`, `topk` or a similar call. Operators and
/// functions keep such an order, as they do in Prometheus.
extension Evaluation {
    /// Sorts the elements of an expression by their labels, unless they already have an order.
    func ordered(
        _ columns: [SeriesColumn],
        of expression: Expression
    ) throws(EvaluationError) -> [SeriesColumn] {
        ordersAllOperands || expression.hasChosenOrder ? columns : try sortedByLabels(columns)
    }

    /// Sorts an operand's elements by labels if their order is undefined and ``EvaluationFeatures/operandOrder`` is on.
    func ordered(
        operand columns: [SeriesColumn],
        _ expression: Expression
    ) throws(EvaluationError) -> [SeriesColumn] {
        ordersAllOperands && !expression.hasOrder ? try sortedByLabels(columns) : columns
    }

    /// Whether the results of an operator between two vectors must keep the order of the operands' elements.
    func keepsOrder(_ node: BinaryOperation, _ grid: StepGrid) -> Bool {
        !grid.isRange && (ordersAllOperands || node.hasChosenOrder)
    }

    private var ordersAllOperands: Bool { parameters.features.contains(.operandOrder) }

    private func sortedByLabels(
        _ columns: [SeriesColumn]
    ) throws(EvaluationError) -> [SeriesColumn] {
        try control.sorted(columns) { $0.labels < $1.labels }
    }
}

extension Expression {
    /// Whether the expression itself determines the order of its elements, as `sort` does.
    private var ordersElements: Bool {
        switch withoutParentheses {
        case .call(let call): call.function.definition.ordersElements
        case .aggregation(let node): node.operation == .topK || node.operation == .bottomK
        default: false
        }
    }

    /// Whether the query sets the order of this expression's elements explicitly, for example with `sort`.
    ///
    /// The order may be set by the expression itself, or by the operand that supplies its elements.
    fileprivate var hasChosenOrder: Bool {
        switch withoutParentheses {
        case .binary(let node): node.hasChosenOrder
        case .unary(let node): node.operand.hasChosenOrder
        case .call(let call): ordersElements || call.source?.hasChosenOrder == true
        default: ordersElements
        }
    }

    /// Whether the elements of the result have a defined order.
    ///
    /// This assumes that operands without an order are sorted by labels before they are used.
    fileprivate var hasOrder: Bool {
        guard valueType == .vector else { return false }
        return switch withoutParentheses {
        case .binary(let node):
            node.left.valueType == node.right.valueType || node.left.hasOrder || node.right.hasOrder
        case .unary(let node): node.operand.hasOrder
        case .call(let call): ordersElements || call.arguments.contains(where: \.hasOrder)
        default: ordersElements
        }
    }
}

extension BinaryOperation {
    /// Whether the query explicitly orders the operand that supplies the result's elements, for example with `sort`.
    fileprivate var hasChosenOrder: Bool {
        if operation == .or { return left.hasChosenOrder || right.hasChosenOrder }
        let isRight = matching?.cardinality == .oneToMany || left.valueType == .scalar
        return (isRight ? right : left).hasChosenOrder
    }
}

extension Call {
    /// The instant vector from which the function takes its elements; nil if there is none.
    fileprivate var source: Expression? {
        function == .scalar ? nil : arguments.first { $0.valueType == .vector }
    }
}
