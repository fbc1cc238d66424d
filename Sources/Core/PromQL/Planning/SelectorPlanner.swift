internal import MetricsModel

/// Collects the selectors of a query with the time ranges that they need.
struct SelectorPlanner {
    let parameters: QueryParameters
    private(set) var selectors: [PlannedSelector] = []
    private(set) var selectorIndex: [SourceRange: Int] = [:]
    private(set) var infoIndex: [SourceRange: Int] = [:]
    /// For each list of matchers, the index of its planned selector.
    ///
    /// The key is made of bytes, because `String` treats canonically equivalent texts with different bytes as equal.
    private var known: [[UInt8]: Int] = [:]

    init(parameters: QueryParameters) {
        self.parameters = parameters
    }

    /// Collects the selectors of an expression, with the time ranges that they need.
    ///
    /// - Parameters:
    ///   - grid: The steps at which the expression is evaluated; nil if it is never evaluated.
    ///   - caller: The function that has the expression as an argument.
    mutating func visit(
        _ expression: Expression,
        over grid: StepGrid?,
        in caller: Function? = nil
    ) throws(EvaluationError) {
        switch expression {
        case .number, .string: return
        case .vectorSelector(let node):
            selectorIndex[node.sourceRange] = add(
                node.matchers,
                range(of: node, window: nil, over: grid),
                caller == .startTimestamp
                    ? nil : use(by: .lastOverTime, of: node, window: nil, over: grid)
            )
        case .matrixSelector(let node):
            selectorIndex[node.sourceRange] = add(
                node.selector.matchers,
                range(of: node.selector, window: node.range, over: grid),
                use(by: caller, of: node.selector, window: node.range, over: grid)
            )
        case .subquery(let node):
            let inner = grid.flatMap {
                node.innerGrid(over: $0, defaultStep: parameters.defaultSubqueryStep)
            }
            try visit(node.expression, over: inner)
        case .call(let node):
            if node.function == .info {
                try visitInfo(node, over: grid)
            } else {
                for argument in node.arguments {
                    try visit(argument, over: grid, in: node.function)
                }
            }
        case .aggregation(let node):
            try visit(node.expression, over: grid)
            if let parameter = node.parameter { try visit(parameter, over: grid) }
        case .binary(let node):
            try visit(node.left, over: grid)
            try visit(node.right, over: grid)
        case .unary(let node): try visit(node.operand, over: grid)
        case .parenthesized(let node): try visit(node.expression, over: grid, in: caller)
        }
    }

    private mutating func visitInfo(_ call: Call, over grid: StepGrid?) throws(EvaluationError) {
        try visit(call.arguments[0], over: grid)
        let request = try InfoRequest(call)
        let selector = VectorSelector(
            name: "",
            matchers: request.fetchedMatchers,
            shift: request.shift,
            sourceRange: call.sourceRange
        )
        infoIndex[call.sourceRange] = add(
            selector.matchers,
            range(of: selector, window: nil, over: grid),
            nil
        )
    }

    /// The time range of the samples that a selector needs at the steps of a grid.
    ///
    /// - Parameter window: The length of a range selector's window in milliseconds; nil for an instant
    ///   selector.
    func range(
        of selector: VectorSelector,
        window: Int64?,
        over grid: StepGrid?
    ) -> TimeRange {
        guard let grid else { return TimeRange(start: 0, end: 0) }
        let lookback = parameters.lookbackDelta
        var after = selector.shift.reference(at: grid.start)
        var through = selector.shift.reference(at: grid.last)
        if let window {
            after = after.saturatingSubtract(window)
            if selector.edges != .plain { after = after.saturatingSubtract(lookback) }
        } else {
            after = after.saturatingSubtract(lookback)
        }
        if selector.edges == .smoothed { through = through.saturatingAdd(lookback) }
        return TimeRange(start: after.saturatingAdd(1), end: through.saturatingAdd(1))
    }

    /// The conditions under which summaries may replace a selector's samples; nil if the selector needs all samples.
    private func use(
        by function: Function?,
        of selector: VectorSelector,
        window: Int64?,
        over grid: StepGrid?
    ) -> SummaryUse? {
        guard let grid else { return SummaryUse(edges: [], needs: []) }
        guard let function, let fact = function.summaryFact else { return nil }
        var needs = function.summaryNeeds
        if parameters.features.contains(.startTimestamps) {
            guard fact != .resets else { return nil }
            if fact == .counter || function == .irate { needs.insert(.starts) }
        }
        func edges(before distance: Int64, windowLength: Int64? = nil) -> SummaryUse.Edges? {
            SummaryUse.Edges(
                firstEnd: selector.shift.reference(at: grid.start).saturatingSubtract(distance),
                lastEnd: selector.shift.reference(at: grid.last).saturatingSubtract(distance),
                count: grid.count,
                windowLength: windowLength
            )
        }
        var all = [edges(before: 0, windowLength: window)]
        if selector.edges != .plain {
            guard let window, fact == .counter || function == .delta else { return nil }
            // A summary has to keep the samples around each edge in `all`. Anchored and smoothed windows need the
            // samples on both sides of the window's start and end. They look for these samples up to the lookback delta
            // outside the window, so the times at which that search stops are added as edges too.
            let lookback = parameters.lookbackDelta
            all += [edges(before: window), edges(before: window.saturatingAdd(lookback))]
            if selector.edges == .smoothed { all.append(edges(before: -lookback)) }
        }
        return all.contains(nil)
            ? nil : SummaryUse(edges: all.compactMap(\.self), needs: needs)
    }

    /// Adds a selector and returns its index in ``selectors``.
    ///
    /// If a selector with the same matchers is already planned, this function extends the time range of that selector
    /// instead.
    private mutating func add(
        _ matchers: [LabelMatcher],
        _ range: TimeRange,
        _ use: SummaryUse?
    ) -> Int {
        let key = Self.key(matchers)
        if let index = known[key] {
            selectors[index].range = selectors[index].range.union(range)
            if let use {
                selectors[index].summaryUse?.edges += use.edges
                selectors[index].summaryUse?.needs.formUnion(use.needs)
            } else {
                selectors[index].summaryUse = nil
            }
            return index
        }
        known[key] = selectors.count
        selectors.append(PlannedSelector(matchers: matchers, range: range, summaryUse: use))
        return selectors.count - 1
    }

    private static func key(_ matchers: [LabelMatcher]) -> [UInt8] {
        var key: [UInt8] = []
        for matcher in matchers {
            for text in [matcher.name, matcher.operation.rawValue, matcher.value] {
                withUnsafeBytes(of: text.utf8.count.littleEndian) { key.append(contentsOf: $0) }
                key.append(contentsOf: text.utf8)
            }
        }
        return key
    }
}

extension Subquery {
    /// The steps at which the subquery's inner expression is evaluated.
    ///
    /// They cover the subquery's windows for all steps of `grid`, which is the grid of the enclosing expression.
    func innerGrid(over grid: StepGrid, defaultStep: Int64) -> StepGrid? {
        StepGrid(
            multiplesOf: step > 0 ? step : defaultStep,
            after: shift.reference(at: grid.start).saturatingSubtract(range),
            through: shift.reference(at: grid.last)
        )
    }
}
