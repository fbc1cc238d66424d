internal import MetricsModel

/// Builds the description of each node of a plan.
///
/// The builder applies the same rules as the evaluator to decide how each node is computed.
struct PlanTreeBuilder {
    private let plan: QueryPlan
    private let planner: SelectorPlanner
    /// For each fetch, the number of selectors that read it.
    private let uses: [Int: Int]

    /// A node's text that is longer than this many bytes is truncated to at most this many characters.
    private static let maximumTextSize = 120

    init(_ plan: QueryPlan) {
        self.plan = plan
        planner = SelectorPlanner(parameters: plan.parameters)
        var uses: [Int: Int] = [:]
        for index in plan.selectorIndex.values { uses[index, default: 0] += 1 }
        for index in plan.infoIndex.values { uses[index, default: 0] += 1 }
        self.uses = uses
    }

    /// Describes a node and all nodes below it.
    ///
    /// - Parameters:
    ///   - grid: The steps at which the node above is evaluated; nil if it never is.
    ///   - labels: The labels that the node above needs.
    func node(
        _ expression: Expression,
        over grid: StepGrid?,
        needing labels: NeededLabels
    ) -> PlanNode {
        // Nodes that change nothing are omitted.
        switch expression {
        case .parenthesized(let node):
            return self.node(node.expression, over: grid, needing: labels)
        case .unary(let node) where !node.isNegation:
            return self.node(node.operand, over: grid, needing: labels)
        default: break
        }
        let isInvariant = expression.isStepInvariant
        let own = isInvariant ? grid?.first : grid
        return PlanNode(
            text: Self.text(expression),
            sourceRange: expression.sourceRange,
            valueType: expression.valueType,
            method: method(expression),
            isStepInvariant: isInvariant,
            neededLabels: labels,
            grid: own.map(PlanNode.Grid.init),
            selector: selector(expression, over: own),
            children: children(expression, over: own, needing: labels)
        )
    }

    private static func text(_ expression: Expression) -> String {
        var text = CanonicalText(limit: maximumTextSize)
        text.append(expression)
        guard text.isTooLong else { return text.text }
        return text.text.prefix(maximumTextSize) + "…"
    }

    private func children(
        _ expression: Expression,
        over grid: StepGrid?,
        needing labels: NeededLabels
    ) -> [PlanNode] {
        switch expression {
        case .number, .string, .vectorSelector, .matrixSelector: []
        case .subquery(let node):
            [
                self.node(
                    node.expression,
                    over: grid.flatMap {
                        node.innerGrid(
                            over: $0,
                            defaultStep: plan.parameters.defaultSubqueryStep
                        )
                    },
                    needing: labels
                )
            ]
        case .call(let call): arguments(of: call, over: grid, needing: labels)
        case .aggregation(let node): operands(of: node, over: grid)
        case .binary(let node): operands(of: node, over: grid, needing: labels)
        case .unary(let node): [self.node(node.operand, over: grid, needing: labels)]
        case .parenthesized(let node):
            [self.node(node.expression, over: grid, needing: labels)]
        }
    }

    private func arguments(
        of call: Call,
        over grid: StepGrid?,
        needing labels: NeededLabels
    ) -> [PlanNode] {
        // The second argument of `info` is not evaluated as a selector; it determines what to fetch for the
        // call.
        let arguments = call.function == .info ? call.arguments.prefix(1) : call.arguments[...]
        let own = NeededLabels(argumentOf: call, needing: labels)
        return arguments.map { node($0, over: grid, needing: needed(of: $0, own)) }
    }

    /// Returns `labels` for an instant or range vector, and no labels for a scalar or string.
    private func needed(of operand: Expression, _ labels: NeededLabels) -> NeededLabels {
        operand.valueType == .vector || operand.valueType == .matrix ? labels : .none
    }

    private func operands(of node: Aggregation, over grid: StepGrid?) -> [PlanNode] {
        let parameter = node.parameter.map { self.node($0, over: grid, needing: .none) }
        let operand = self.node(node.expression, over: grid, needing: NeededLabels(node))
        return (parameter.map { [$0] } ?? []) + [operand]
    }

    private func operands(
        of node: BinaryOperation,
        over grid: StepGrid?,
        needing labels: NeededLabels
    ) -> [PlanNode] {
        var needed = (
            left: needed(of: node.left, labels), right: needed(of: node.right, labels)
        )
        if node.left.valueType == .vector, node.right.valueType == .vector {
            needed = NeededLabels.operands(of: node, needing: labels)
        }
        return [
            self.node(node.left, over: grid, needing: needed.left),
            self.node(node.right, over: grid, needing: needed.right),
        ]
    }

    private func selector(_ expression: Expression, over grid: StepGrid?) -> PlanNode.Selector? {
        switch expression {
        case .vectorSelector(let node):
            return selector(node, window: nil, plan.selectorIndex[node.sourceRange], over: grid)
        case .matrixSelector(let node):
            let index = plan.selectorIndex[node.sourceRange]
            return selector(node.selector, window: node.range, index, over: grid)
        case .call(let call) where call.function == .info:
            guard let request = try? InfoRequest(call) else { return nil }
            let selector = VectorSelector(
                name: "",
                matchers: request.fetchedMatchers,
                shift: request.shift,
                sourceRange: call.sourceRange
            )
            return self.selector(
                selector,
                window: nil,
                plan.infoIndex[call.sourceRange],
                over: grid
            )
        default: return nil
        }
    }

    private func selector(
        _ node: VectorSelector,
        window: Int64?,
        _ fetch: Int?,
        over grid: StepGrid?
    ) -> PlanNode.Selector? {
        guard let fetch else { return nil }
        return PlanNode.Selector(
            fetch: fetch,
            isShared: uses[fetch, default: 0] > 1,
            matchers: node.matchers,
            offset: node.shift.offset,
            at: node.shift.fixedTime,
            window: window,
            range: planner.range(of: node, window: window, over: grid)
        )
    }

    private func method(_ expression: Expression) -> PlanNode.Method {
        switch expression {
        case .number, .string: return .constant
        case .vectorSelector, .matrixSelector: return .streamed
        case .subquery: return .materialised
        case .aggregation(let node): return node.operation.isFolded ? .folded : .materialised
        case .parenthesized(let node): return method(node.expression)
        case .unary, .binary, .call:
            guard expression.valueType == .vector else { return .scalar }
            guard let base = expression.streamedOperand else { return .materialised }
            // If dropping the metric name may give several elements the same labels, all elements have to be computed
            // first, so that their labels can be compared.
            let mayCollide = expression.dropsNames && !base.hasOneName
            return mayCollide && !plan.parameters.features.contains(.delayedNameRemoval)
                ? .materialised : .streamed
        }
    }
}

extension AggregationOperator {
    /// Whether elements are added to their groups as they are computed.
    fileprivate var isFolded: Bool {
        switch self {
        case .sum, .average, .minimum, .maximum, .count, .group, .standardDeviation,
            .standardVariance:
            true
        case .bottomK, .topK, .limitK, .limitRatio, .quantile, .countValues: false
        }
    }
}

extension Expression {
    /// The operand whose elements this operation transforms one by one; nil if it needs all elements at once.
    fileprivate var streamedOperand: Expression? {
        switch self {
        case .unary(let node): return node.operand
        case .binary(let node):
            if node.left.valueType == .scalar { return node.right }
            return node.right.valueType == .scalar ? node.left : nil
        case .call(let call):
            switch call.function.definition.implementation {
            case .range: return call.arguments[call.rangeIndex]
            case .floats, .histograms, .dates, .elements: return call.arguments.first
            case .vector, .parameter, .scalar: return nil
            }
        default: return nil
        }
    }

    /// Whether elements lose their metric names in this operation.
    fileprivate var dropsNames: Bool {
        switch self {
        case .binary(let node):
            node.returnsBool || !(node.operation.isComparison || node.operation.isTrim)
        case .call(let call):
            if case .range(let computation) = call.function.definition.implementation {
                !computation.keepsName
            } else {
                true
            }
        default: true
        }
    }

    /// Whether the plan assumes that the elements of this expression do not differ in their metric names.
    ///
    /// For a selector, this requires an `=` matcher on the metric name. Even with a single name, two elements may
    /// differ only in `__type__` or `__unit__`, and become equal when these labels are dropped with the name. The plan
    /// ignores such a collision, because it cannot be detected before the evaluation.
    fileprivate var hasOneName: Bool {
        switch self {
        case .parenthesized(let node): node.expression.hasOneName
        case .vectorSelector(let node): node.matchers.contains(where: \.namesMetric)
        case .matrixSelector(let node): node.selector.matchers.contains(where: \.namesMetric)
        case .unary(let node) where !node.isNegation: node.operand.hasOneName
        case .binary, .call, .unary:
            dropsNames ? true : streamedOperand?.hasOneName ?? true
        default: true
        }
    }
}

extension LabelMatcher {
    fileprivate var namesMetric: Bool { name == Labels.metricName && operation == .equal }
}
