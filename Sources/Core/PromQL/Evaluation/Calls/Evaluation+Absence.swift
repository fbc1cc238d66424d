package import MetricsModel

extension Evaluation {
    /// Returns 1 for each step at which a vector is empty.
    func absent(_ call: Call, _ grid: StepGrid) throws(EvaluationError) -> [SeriesColumn] {
        let columns = try vector(call.arguments[0], grid)
        return absence(of: columns, call.absenceLabels, grid)
    }

    /// Returns 1 for each step at which no series has a sample in its window.
    func absentOverTime(_ call: Call, _ grid: StepGrid) throws(EvaluationError) -> [SeriesColumn] {
        let argument = call.arguments[0]
        let input = try rangeInput(argument, grid)
        try checkEdges(input.windows.edges, call.function, .samples(.presence))
        let function = RangeFunction(
            computation: .samples(.presence),
            parameters: [],
            place: call.sourceRange.pointing(to: argument),
            grid: grid,
            features: parameters.features
        )
        let stream = RangeFunctionStream(
            function,
            input,
            summarizing: call.function.summaryFact,
            .keep,
            memory: control.memory
        )
        let columns = try collect(stream, grid)
        return absence(of: columns, call.absenceLabels, grid)
    }

    private func absence(
        of columns: [SeriesColumn],
        _ labels: Labels,
        _ grid: StepGrid
    ) -> [SeriesColumn] {
        var values = [Double](repeating: 1, count: grid.count)
        for column in columns {
            for step in column.steps where column.isPresent(at: step) { values[step] = .absent }
        }
        var builder = ColumnBuilder()
        for (step, value) in values.enumerated() { builder.append(value, at: step) }
        return builder.column(labels, dropsName: false).map { [$0] } ?? []
    }
}

extension Call {
    /// The labels of the result of `absent` or `absent_over_time`.
    package var absenceLabels: Labels {
        switch arguments[0].withoutParentheses {
        case .vectorSelector(let node): Self.labels(impliedBy: node.matchers)
        case .matrixSelector(let node): Self.labels(impliedBy: node.selector.matchers)
        default: .empty
        }
    }

    /// The labels that a missing series would have according to the matchers.
    ///
    /// An equality matcher sets a label. The label is omitted if a later matcher tests the same label.
    private static func labels(impliedBy matchers: [LabelMatcher]) -> Labels {
        var builder = LabelsBuilder()
        var seen: Set<ByteString> = []
        for matcher in matchers where matcher.name != Labels.metricName {
            if matcher.operation == .equal, seen.insert(ByteString(matcher.name)).inserted {
                builder.set(matcher.name, matcher.value)
            } else {
                builder.set(matcher.name, "")
            }
        }
        return builder.build()
    }
}
