internal import MetricsModel

extension Evaluation {
    /// The series of a range selector or subquery with their windows.
    func rangeInput(
        _ expression: Expression,
        _ grid: StepGrid
    ) throws(EvaluationError) -> RangeInput {
        switch expression.withoutParentheses {
        case .matrixSelector(let node):
            let source = source(of: node.selector.matchers, at: node.sourceRange)
            return RangeInput(
                source: source,
                hasOneName: source.hasOneName(node.selector.matchers),
                isStored: true,
                windows: WindowGrid(
                    grid: grid,
                    shift: node.selector.shift,
                    range: node.range,
                    edges: node.selector.edges,
                    lookback: parameters.lookbackDelta
                )
            )
        case .subquery(let node):
            let list = ListStream(try subqueryColumns(node, grid), grid)
            let dropsNames = list.columns.contains(where: \.dropsName)
            return RangeInput(
                source: ColumnSource(list, subqueryGrid(node, grid) ?? grid.first),
                hasOneName: list.hasOneName,
                isStored: false,
                namesToDrop: dropsNames ? list.columns.map(\.dropsName) : [],
                windows: WindowGrid(
                    grid: grid,
                    shift: node.shift,
                    range: node.range,
                    edges: .plain,
                    lookback: 0
                )
            )
        default:
            preconditionFailure("not a range vector: \(expression.valueType)")
        }
    }

    /// The fetched series of a selector.
    func source(of matchers: [LabelMatcher], at position: SourceRange) -> any SeriesSource {
        guard let index = plan.selectorIndex[position] else {
            preconditionFailure("selector at \(position) was not planned")
        }
        if plan.totalSelectors.contains(position), sources[index].hasDeltas {
            annotations.add(Annotation(.deltasAsTotals), at: position)
        }
        guard plan.countedSelectors.contains(position) else { return sources[index] }
        return HistogramTotals(source: sources[index], range: plan.selectors[index].range)
    }

    private func subqueryGrid(_ node: Subquery, _ grid: StepGrid) -> StepGrid? {
        node.innerGrid(over: grid, defaultStep: parameters.defaultSubqueryStep)
    }

    private func subqueryColumns(
        _ node: Subquery,
        _ grid: StepGrid
    ) throws(EvaluationError) -> [SeriesColumn] {
        guard let inner = subqueryGrid(node, grid) else { return [] }
        try budget.charge(stepsOf: inner)
        return try withinSubquery { () throws(EvaluationError) in
            try vector(node.expression, inner)
        }
    }
}

extension SeriesSource {
    /// Whether the matchers require one metric name, and no series has a `__type__` or `__unit__` label.
    func hasOneName(_ matchers: [LabelMatcher]) -> Bool {
        let isNamed = matchers.contains { $0.name == Labels.metricName && $0.operation == .equal }
        return isNamed && !hasLabels(in: .metadata)
    }
}

/// The results of a subquery's expression, in the form of stored samples.
struct ColumnSource: SeriesSource {
    private let list: ListStream
    /// The steps of the subquery.
    private let grid: StepGrid

    init(_ list: ListStream, _ grid: StepGrid) {
        self.list = list
        self.grid = grid
    }

    var count: Int { list.count }

    func labels(at index: Int) -> Labels { list.labels(at: index) }

    func place(at index: Int) -> UInt64 { list.place(at: index) }

    func read(_ index: Int, into samples: inout SampleColumns) {
        samples.removeAll()
        let column = list.columns[index]
        for (step, value) in zip(column.steps, column.values) where !value.isAbsent {
            samples.timestamps.append(grid.time(step))
            samples.values.append(value)
        }
        for (step, histogram) in zip(column.steps, column.histograms) {
            guard let histogram else { continue }
            samples.histograms.timestamps.append(grid.time(step))
            samples.histograms.values.append(histogram.withoutResetHint)
        }
    }
}

extension Histogram {
    /// The histogram without a `reset` or `notReset` hint.
    ///
    /// These hints refer to the previous stored sample, which need not be the previous result of the subquery.
    fileprivate var withoutResetHint: Histogram {
        guard resetHint == .reset || resetHint == .notReset else { return self }
        var histogram = self
        histogram.resetHint = .unknown
        return histogram
    }
}
