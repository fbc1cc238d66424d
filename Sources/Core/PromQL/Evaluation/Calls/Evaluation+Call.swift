internal import MetricsModel

extension Evaluation {
    /// A call that returns a scalar.
    func scalarCall(_ call: Call, _ grid: StepGrid) throws(EvaluationError) -> [Double] {
        switch call.function.definition.implementation {
        case .parameter(let body): return constant(body(parameters), grid)
        case .scalar(let body): return try body(self)(call, grid)
        case .floats, .histograms, .dates, .range, .elements, .vector:
            preconditionFailure("not a scalar: \(call.function.rawValue)")
        }
    }

    private func constant(_ value: Double, _ grid: StepGrid) -> [Double] {
        [Double](repeating: value, count: grid.count)
    }

    // MARK: Scalars

    func pi(_ call: Call, _ grid: StepGrid) -> [Double] { constant(.pi, grid) }

    /// The time of each step in seconds.
    func time(_ call: Call, _ grid: StepGrid) -> [Double] {
        (0..<grid.count).map { Double(grid.time($0)) / 1000 }
    }

    func minOf(_ call: Call, _ grid: StepGrid) throws(EvaluationError) -> [Double] {
        zip(try scalar(call.arguments[0], grid), try scalar(call.arguments[1], grid))
            .map(ClampBounds.minimum)
    }

    func maxOf(_ call: Call, _ grid: StepGrid) throws(EvaluationError) -> [Double] {
        zip(try scalar(call.arguments[0], grid), try scalar(call.arguments[1], grid))
            .map(ClampBounds.maximum)
    }

    /// The value of the vector's only float at each step; NaN unless there is exactly one float.
    ///
    /// Histograms are ignored.
    func onlyValue(_ call: Call, _ grid: StepGrid) throws(EvaluationError) -> [Double] {
        var counts = [Int32](repeating: 0, count: grid.count)
        var values = [Double](repeating: .nan, count: grid.count)
        for column in try vector(call.arguments[0], grid) {
            for (step, value) in zip(column.steps, column.values) where !value.isAbsent {
                counts[step] += 1
                values[step] = counts[step] == 1 ? value : .nan
            }
        }
        return values
    }

    // MARK: Vectors

    /// `vector(s)`: returns one element, which has the value of the scalar `s` and no labels.
    func vectorOfScalar(
        _ call: Call,
        _ grid: StepGrid
    ) throws(EvaluationError) -> [SeriesColumn] {
        let values = try scalar(call.arguments[0], grid)
        return [SeriesColumn(labels: .empty, firstStep: 0, values: values)]
    }

    func clamp(_ call: Call, _ grid: StepGrid) throws(EvaluationError) -> any ElementStream {
        try clamp(call, grid, minimum: 1, maximum: 2)
    }

    func clampMin(_ call: Call, _ grid: StepGrid) throws(EvaluationError) -> any ElementStream {
        try clamp(call, grid, minimum: 1, maximum: nil)
    }

    func clampMax(_ call: Call, _ grid: StepGrid) throws(EvaluationError) -> any ElementStream {
        try clamp(call, grid, minimum: nil, maximum: 1)
    }

    /// Limits floats to the range between two scalars.
    ///
    /// - Parameters:
    ///   - minimum: The position of the argument with the lower bound; nil if there is none.
    ///   - maximum: The position of the argument with the upper bound; nil if there is none.
    private func clamp(
        _ call: Call,
        _ grid: StepGrid,
        minimum: Int?,
        maximum: Int?
    ) throws(EvaluationError) -> any ElementStream {
        let base = try stream(call.arguments[0], grid)
        var low = constant(-.infinity, grid)
        if let minimum { low = try scalar(call.arguments[minimum], grid) }
        var high = constant(.infinity, grid)
        if let maximum { high = try scalar(call.arguments[maximum], grid) }
        return try renamed(base, grid) { [low, high] memory in
            memory.column.mapFloats { step, value in
                high[step] < low[step] ? .absent : ClampBounds.clamp(value, low[step], high[step])
            }
        }
    }

    func round(_ call: Call, _ grid: StepGrid) throws(EvaluationError) -> any ElementStream {
        let base = try stream(call.arguments[0], grid)
        let nearest =
            call.arguments.count > 1 ? try scalar(call.arguments[1], grid) : constant(1, grid)
        return try renamed(base, grid) { memory in
            memory.column.mapFloats { step, value in
                // Multiply by the inverse of `nearest` instead of dividing by `nearest`. This avoids rounding errors
                // for decimal fractions such as 0.1, whose inverse is a whole number.
                let inverse = 1 / nearest[step]
                return (value * inverse + 0.5).rounded(.down) / inverse
            }
        }
    }

    /// The times of the samples if the argument is a selector, otherwise the times of the steps.
    func timestamp(_ call: Call, _ grid: StepGrid) throws(EvaluationError) -> any ElementStream {
        if let times = try sampleTimes(call, grid, .time) { return times }
        return try renamed(try stream(call.arguments[0], grid), grid) {
            memory throws(EvaluationError) in
            try memory.column.mapSamples(&memory.stopCheck) { step, _ in
                .float(Double(grid.time(step)) / 1000)
            }
        }
    }

    /// Returns the start timestamps of the samples.
    ///
    /// The result is empty unless the argument is a selector and the feature `use-start-timestamps` is enabled.
    func startTimestamp(
        _ call: Call,
        _ grid: StepGrid
    ) throws(EvaluationError) -> any ElementStream {
        if parameters.features.contains(.startTimestamps),
            let times = try sampleTimes(call, grid, .startTime)
        {
            return times
        }
        return try renamed(try stream(call.arguments[0], grid), grid) { memory in
            memory.column.removeAll()
        }
    }

    /// The times of the samples that a selector finds; nil if the argument is not a selector.
    private func sampleTimes(
        _ call: Call,
        _ grid: StepGrid,
        _ content: SelectorStream.Content
    ) throws(EvaluationError) -> (any ElementStream)? {
        guard case .vectorSelector(let selector) = call.arguments[0].withoutParentheses,
            selector.edges == .plain
        else { return nil }
        return try renamed(selectorStream(selector, grid, content), grid) { _ in }
    }
}
