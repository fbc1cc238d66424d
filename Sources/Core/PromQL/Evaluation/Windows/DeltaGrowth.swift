internal import MetricsModel

/// `increase`, `rate` and `irate` of a series of deltas.
struct DeltaGrowth {
    let function: RangeFunction
    let windows: WindowGrid
    let samples: SampleColumns
    /// The metric name of the series, for annotations.
    let name: String
    /// Whether the process that sent the deltas is known to have stopped.
    ///
    /// If so, its rate must not be extrapolated to the end of the window.
    var hasStopped = false

    /// Computes the function at all steps.
    func run(_ memory: EvaluationMemory) throws(EvaluationError) {
        memory.column.removeAll()
        for step in 0..<windows.grid.count {
            if let value = try value(at: step, memory) { memory.column.append(value, at: step) }
        }
    }

    /// The float samples in a step's window; if the window contains no float, its histogram samples.
    func window(at step: Int) -> DeltaWindow? {
        window(samples.timestamps, samples.startTimestamps, at: step)
            ?? window(samples.histograms.timestamps, samples.histograms.startTimestamps, at: step)
    }

    func value(at step: Int, _ memory: EvaluationMemory) throws(EvaluationError) -> SampleValue? {
        let floats = window(samples.timestamps, samples.startTimestamps, at: step)
        let histograms = window(
            samples.histograms.timestamps,
            samples.histograms.startTimestamps,
            at: step
        )
        let (floatIndexes, histogramIndexes) = (floats?.indexes, histograms?.indexes ?? 0..<0)
        try memory.stopCheck.count(
            (floatIndexes?.count ?? 0) + histogramIndexes.count * StopCheck.histogramWeight
        )
        memory.samplesProcessed += floatIndexes?.count ?? 0
        for index in histogramIndexes {
            memory.samplesProcessed += samples.histograms.values[index].budget
        }
        if case .growth = function.computation, windows.edges != .anchored,
            (floats ?? histograms)?.isTooShort == true
        {
            memory.annotations.add(Annotation(.shortDeltaWindow), at: function.place)
        }
        switch (floats, histograms) {
        case (nil, nil): return nil
        case (let window?, nil):
            return float(over: window).map { .float($0) }
        case (nil, let window?):
            let outcome = histogram(over: window)
            memory.annotations.add(outcome.notes, metricName: name, at: function.place)
            return outcome.value.map { .histogram($0) }
        case (_?, _?):
            let annotation = Annotation(.mixedKinds, metricName: name)
            memory.annotations.add(annotation, at: function.place)
            return nil
        }
    }

    /// Returns the window of a step over the given timestamps; nil if it contains none of them.
    private func window(_ timestamps: [Int64], _ starts: [Int64], at step: Int) -> DeltaWindow? {
        let end = windows.end(step)
        let start = end.saturatingSubtract(windows.range)
        let indexes = timestamps.withUnsafeBufferPointer { $0.indexes(in: (start, end)) }
        guard !indexes.isEmpty else { return nil }
        return DeltaWindow(
            timestamps: timestamps,
            starts: starts,
            indexes: indexes,
            start: start,
            end: end
        )
    }

    private func float(over window: DeltaWindow) -> Double? {
        guard let (indexes, divisor) = terms(of: window) else { return nil }
        var sum = KahanSum()
        for index in indexes { sum.add(samples.values[index]) }
        return sum.total / divisor
    }

    private func histogram(over window: DeltaWindow) -> HistogramOutcome {
        guard let (indexes, divisor) = terms(of: window) else { return HistogramOutcome(nil) }
        let series = HistogramSeries(
            timestamps: samples.histograms.timestamps,
            values: samples.histograms.values
        )
        var outcome = series.sum(
            over: HistogramWindow(indexes: indexes, start: window.start, end: window.end)
        )
        outcome.value?.divide(by: divisor)
        outcome.value?.resetHint = .gauge
        return outcome
    }

    /// The samples to add up, and what to divide their sum by.
    private func terms(of window: DeltaWindow) -> (indexes: Range<Int>, divisor: Double)? {
        guard case .growth(_, let isRate) = function.computation else {
            return window.lastInterval.map { ($0.indexes, $0.seconds) }
        }
        let seconds =
            windows.edges == .anchored || hasStopped ? window.seconds : window.coveredSeconds
        return (window.indexes, isRate ? seconds : seconds / window.seconds)
    }
}
