internal import MetricsModel

extension Evaluation {
    /// An instant vector whose elements are computed on demand.
    ///
    /// An operation that transforms each element independently wraps the stream of its operand. Any other operation
    /// computes all its elements immediately.
    func stream(
        _ expression: Expression,
        _ grid: StepGrid
    ) throws(EvaluationError) -> any ElementStream {
        if grid.isRange, expression.isStepInvariant {
            return ListStream(try vector(expression, grid), grid)
        }
        recorder?.begin(expression, self)
        let stream = try streamNode(expression, grid)
        recorder?.end(elementCount: stream.count, self)
        return stream
    }

    private func streamNode(
        _ expression: Expression,
        _ grid: StepGrid
    ) throws(EvaluationError) -> any ElementStream {
        switch expression {
        case .vectorSelector(let node): return selectorStream(node, grid)
        case .parenthesized(let node): return try stream(node.expression, grid)
        case .unary(let node):
            let base = try stream(node.operand, grid)
            guard node.isNegation else { return base }
            return try renamed(base, grid) { memory throws(EvaluationError) in
                try memory.column.negate(&memory.stopCheck)
            }
        case .call(let call): return try callStream(call, grid)
        case .binary(let node)
        where node.left.valueType == .scalar || node.right.valueType == .scalar:
            return try scalarOperationStream(node, grid)
        case .binary, .aggregation: return ListStream(try vector(expression, grid), grid)
        case .number, .string, .matrixSelector, .subquery:
            preconditionFailure("not an instant vector: \(expression.valueType)")
        }
    }

    private func callStream(
        _ call: Call,
        _ grid: StepGrid
    ) throws(EvaluationError) -> any ElementStream {
        switch call.function.definition.implementation {
        case .floats(let function):
            return try renamed(try stream(call.arguments[0], grid), grid) { memory in
                memory.column.mapFloats { _, value in function(value) }
            }
        case .histograms(let function):
            return try renamed(try stream(call.arguments[0], grid), grid) {
                memory throws(EvaluationError) in
                try memory.column.mapSamples(&memory.stopCheck) { _, value in
                    guard case .histogram(let histogram) = value else { return nil }
                    return .float(function(histogram))
                }
            }
        case .dates(let function):
            return try renamed(try dates(call, grid), grid) { memory in
                memory.column.mapFloats { _, value in Double(function(CalendarDate(value))) }
            }
        case .range(let computation): return try rangeStream(computation, call, grid)
        case .elements(let body): return try body(self)(call, grid)
        case .vector(let body): return ListStream(try body(self)(call, grid), grid)
        case .parameter, .scalar:
            preconditionFailure("not an instant vector: \(call.function.rawValue)")
        }
    }

    /// Returns the argument of a date function, or the times of the steps if the call has no argument.
    private func dates(_ call: Call, _ grid: StepGrid) throws(EvaluationError) -> any ElementStream
    {
        guard call.arguments.isEmpty else { return try stream(call.arguments[0], grid) }
        let times = SeriesColumn(labels: .empty, firstStep: 0, values: time(call, grid))
        return ListStream([times], grid)
    }

    /// Computes all elements of a stream, in parallel.
    func collect(
        _ stream: any ElementStream,
        _ grid: StepGrid
    ) throws(EvaluationError) -> [SeriesColumn] {
        let budget = budget
        return try ParallelSpans(stream).run(self, grid, into: [SeriesColumn]()) {
            span,
            memory throws(EvaluationError) in
            var columns: [SeriesColumn] = []
            columns.reserveCapacity(span.count)
            for index in span {
                try memory.stopCheck.count(StopCheck.seriesWeight + memory.column.stepCount)
                try stream.compute(index, memory)
                let column = memory.column.column(
                    stream.labels(at: index),
                    dropsName: stream.dropsName(at: index)
                )
                guard let column else { continue }
                try budget.charge(column)
                columns.append(column)
            }
            return columns
        } merge: { all, columns in
            all.append(contentsOf: columns)
        }
    }

    /// How an operation that changes values removes the metric name: immediately, or at the end of the query.
    var namePolicy: NamePolicy { delaysNameRemoval ? .markToDrop : .drop }

    /// Returns a stream that transforms the values of its elements and drops their metric names.
    ///
    /// Elements whose labels become equal are merged, provided that they never have values at the same step.
    func renamed(
        _ base: any ElementStream,
        _ grid: StepGrid,
        _ transform: @escaping MappedStream.Transform
    ) throws(EvaluationError) -> any ElementStream {
        let stream = MappedStream(base, namePolicy, transform)
        guard namePolicy == .drop, !base.hasOneName else { return stream }
        return ListStream(try merged(try collect(stream, grid)), grid)
    }
}

extension StepColumn {
    /// Changes the sign of all values.
    func negate(_ stopCheck: inout StopCheck) throws(EvaluationError) {
        for step in span where !values[step].isAbsent { values[step] = values[step].negated }
        guard !histograms.isEmpty else { return }
        try mapSamples(&stopCheck) { _, value in
            if case .histogram(let histogram) = value {
                .histogram(histogram.negated)
            } else {
                value
            }
        }
    }
}
