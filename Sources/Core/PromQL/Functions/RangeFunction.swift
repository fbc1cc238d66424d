internal import MetricsModel

/// A range function with the values of its scalar arguments.
struct RangeFunction: Sendable {
    let computation: RangeComputation
    /// The values of the scalar arguments: `parameters[i][step]` is the value of the i-th scalar argument at a step.
    let parameters: [[Double]]
    /// The position that annotations point to: the first argument, even if it is not the range vector.
    let place: SourceRange
    let grid: StepGrid
    let features: EvaluationFeatures

    /// Whether start timestamps influence the result.
    var usesStartTimestamps: Bool {
        features.contains(.startTimestamps) && computation.readsStartTimestamps
    }

    /// Whether the result depends only on the series' floats.
    func readsFloatsOnly(_ samples: SampleColumns) -> Bool {
        samples.histograms.isEmpty && (samples.startTimestamps.isEmpty || !usesStartTimestamps)
    }

    // MARK: Windows of floats

    /// Creates the kernel that computes the function over windows of floats.
    func makeRunner(_ edges: WindowEdges) -> WindowRunner {
        switch computation {
        case .growth(let isCounter, let isRate):
            guard edges == .plain else {
                return extendedGrowth(
                    isSmoothed: edges == .smoothed,
                    isCounter: isCounter,
                    isRate: isRate
                )
            }
            return WindowRunner(GrowthKernel(isCounter: isCounter, isRate: isRate))
        case .lastGrowth(let isRate):
            return isRate
                ? WindowRunner(FunctionKernel(function: InstantGrowth.rate))
                : WindowRunner(FunctionKernel(function: InstantGrowth.delta))
        case .pairs(.changes):
            return edges == .plain
                ? WindowRunner(NeighbourKernel<Change>())
                : WindowRunner(ExtendedCountKernel(matches: Change.matches))
        case .pairs(.resets):
            return edges == .plain
                ? WindowRunner(NeighbourKernel<Fall>())
                : WindowRunner(ExtendedCountKernel(matches: Fall.matches))
        case .sum(let isAverage): return WindowRunner(SumKernel(isAverage: isAverage))
        case .samples(let fact): return WindowRunner(FunctionKernel(function: fact.ofFloats))
        case .window(let function): return WindowRunner(FunctionKernel(function: function))
        case .kernel(let makeRunner, _): return makeRunner(self)
        }
    }

    /// The growth over anchored or smoothed windows.
    private func extendedGrowth(
        isSmoothed: Bool,
        isCounter: Bool,
        isRate: Bool
    ) -> WindowRunner {
        WindowRunner(
            FunctionKernel { window in
                guard let extended = ExtendedWindow(window, isSmoothed: isSmoothed) else {
                    return .absent
                }
                let increase = extended.increase(isCounter: isCounter)
                guard isRate else { return increase }
                return increase / (Double(window.end - window.start) / 1000)
            }
        )
    }

    // MARK: Functions with scalar arguments

    var quantile: WindowRunner { WindowRunner(QuantileKernel(quantiles: parameters[0])) }

    func checkQuantiles(_ memory: EvaluationMemory) {
        let column = memory.column
        for step in column.span
        where !column.values[step].isAbsent && !Quantile.isValid(parameters[0][step]) {
            memory.annotations.add(.invalidQuantile(parameters[0][step]), at: place)
        }
    }

    /// The runner for `predict_linear`, which evaluates the regression line `parameters[0]` seconds after each step.
    var prediction: WindowRunner {
        let seconds = parameters[0]
        let grid = grid
        return WindowRunner(
            FunctionKernel { window in
                guard window.count >= 2 else { return .absent }
                let line = LinearRegression(window, origin: grid.time(window.step))
                return line.slope * seconds[window.step] + line.intercept
            }
        )
    }

    var smoothing: WindowRunner {
        let parameters = parameters
        return WindowRunner(
            FunctionKernel {
                OverTimeFunctions.doubleExponentialSmoothing(
                    $0,
                    smoothing: parameters[0][$0.step],
                    trend: parameters[1][$0.step]
                )
            }
        )
    }

    func checkSmoothing(_ memory: EvaluationMemory) throws(EvaluationError) {
        let names = ["smoothing", "trend"]
        let letters = ["sf", "tf"]
        for (index, values) in parameters.enumerated() {
            for value in values where value <= 0 || value >= 1 {
                throw .execution(
                    message: "invalid \(names[index]) factor. Expected: 0 < \(letters[index]) "
                        + "< 1, got: \(FloatText.fixed(value))"
                )
            }
        }
    }

    // MARK: Remarks

    /// Checks scalar arguments after the function was computed for a series with samples.
    ///
    /// Invalid ones cause a warning or make the query fail.
    func checkParameters(_ memory: EvaluationMemory) throws(EvaluationError) {
        if case .kernel(_, let check?) = computation { try check(self)(memory) }
    }

    /// Adds an annotation if a counter function is applied to a metric that does not look like a counter.
    func noteNonCounter(
        _ index: Int,
        of source: any SeriesSource,
        _ memory: EvaluationMemory
    ) {
        guard case .growth(isCounter: true, _) = computation else { return }
        guard !features.contains(.typeAndUnitLabels) else {
            let labels = source.labels(at: index)
            let type = labels.value(of: "__type__") ?? ""
            guard type != "counter", type != "histogram" else { return }
            memory.annotations.add(
                Annotation(
                    .possibleNonCounterType(ByteString(type), metric: ByteString(labels.name))
                ),
                at: place
            )
            return
        }
        var isSuspect = false
        source.withName(at: index) { isSuspect = Self.isSuspect($0) }
        guard isSuspect else { return }
        let name = source.labels(at: index).name
        memory.annotations.add(Annotation(.possibleNonCounter(ByteString(name))), at: place)
    }

    /// Whether ``noteNonCounter(_:of:_:)`` has to be called for each series.
    ///
    /// The calls can be skipped if all series have the same metric name and that name has a counter suffix, unless the
    /// feature `type-and-unit-labels` is on.
    func mayNoteNonCounters(in input: RangeInput) -> Bool {
        var isSuspect = true
        if input.hasOneName, input.source.count > 0, !features.contains(.typeAndUnitLabels) {
            input.source.withName(at: 0) { isSuspect = Self.isSuspect($0) }
        }
        return isSuspect
    }

    /// Whether a metric's name has none of the suffixes of counters.
    private static func isSuspect(_ name: UnsafeBufferPointer<UInt8>) -> Bool {
        guard !name.isEmpty else { return false }
        return !counterSuffixes.contains { suffix in
            name.count >= suffix.count && name.suffix(suffix.count).elementsEqual(suffix)
        }
    }

    private static let counterSuffixes = ["_total", "_sum", "_count", "_bucket"].map {
        Array($0.utf8)
    }
}

extension RangeComputation.SampleFact {
    /// The function that computes this ``RangeComputation/SampleFact`` for a window that contains only floats.
    fileprivate var ofFloats: (Window) -> Double {
        switch self {
        case .count: OverTimeFunctions.count
        case .presence: { _ in 1 }
        case .first: OverTimeFunctions.first
        case .last: OverTimeFunctions.last
        case .firstTime: OverTimeFunctions.timeOfFirst
        case .lastTime: OverTimeFunctions.timeOfLast
        }
    }
}
