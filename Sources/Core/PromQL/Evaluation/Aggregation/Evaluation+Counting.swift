internal import MetricsModel

extension Evaluation {
    /// Evaluates an expression only once, because its value is the same at all steps.
    ///
    /// Samples are counted as in Prometheus: `samplesProcessed` for every step, `samplesRead` only for the first step.
    func once<Value>(
        for grid: StepGrid,
        _ body: () throws(EvaluationError) -> Value
    ) throws(EvaluationError) -> Value {
        let processed = samplesProcessed
        let read = samplesRead
        var counts = stepCounts.take()
        let value = try body()
        let processedOnce = samplesProcessed - processed
        samplesProcessed = processed + processedOnce * grid.count
        counts?.addInvariant(processed: processedOnce, read: samplesRead - read)
        stepCounts = counts
        return value
    }

    /// Evaluates the expression of a subquery.
    ///
    /// The samples that the expression processes are left out of `samplesProcessed`. Its results are counted later
    /// instead, as samples in the windows of the subquery.
    func withinSubquery<Value>(
        _ body: () throws(EvaluationError) -> Value
    ) throws(EvaluationError) -> Value {
        let processed = samplesProcessed
        let read = samplesRead
        var counts = stepCounts.take()
        let value = try body()
        samplesProcessed = processed
        counts?.addInnerRead(samplesRead - read)
        stepCounts = counts
        return value
    }

    /// The sample counts for each step of the query, for its statistics; empty unless per-step statistics were
    /// requested.
    func steps(_ counts: [Int]?, total: Int) -> [QueryStatistics.StepCount] {
        guard control.recording.contains(.steps) else { return [] }
        let grid = StepGrid(parameters)
        guard grid.count > 1, let counts else {
            return [QueryStatistics.StepCount(timestamp: grid.start, count: total)]
        }
        return counts.enumerated().map {
            QueryStatistics.StepCount(timestamp: grid.time($0.offset), count: $0.element)
        }
    }
}

extension EvaluationMemory {
    /// Adds the samples that an instant selector used from the current series to the per-step statistics.
    func countSteps(lookingAt end: (Int) -> Int64) {
        guard stepCounts != nil else { return }
        countRead(end)
        for step in column.span {
            if let histogram = column.histogram(at: step) {
                stepCounts?.addProcessed(SampleValue.histogram(histogram).budget, at: step)
            } else if !column.values[step].isAbsent {
                stepCounts?.addProcessed(1, at: step)
            }
        }
    }

    /// Adds the samples of the current series in each step's window to the per-step statistics.
    func countSteps(in windows: WindowGrid) {
        guard stepCounts != nil else { return }
        countRead(windows.end)
        count(samples.timestamps, in: windows) { _ in 1 }
        let histograms = samples.histograms.values
        count(samples.histograms.timestamps, in: windows) {
            SampleValue.histogram(histograms[$0]).budget
        }
    }

    private func countRead(_ end: (Int) -> Int64) {
        stepCounts?.addRead(samples.timestamps, end: end)
        stepCounts?.addRead(samples.histograms.timestamps, end: end)
    }

    private func count(
        _ timestamps: [Int64],
        in windows: WindowGrid,
        _ weight: (Int) -> Int
    ) {
        guard !timestamps.isEmpty else { return }
        var (lower, upper, sum) = (0, 0, 0)
        for step in 0..<windows.grid.count {
            let end = windows.end(step)
            let start = end.saturatingSubtract(windows.range)
            let bounds = windows.bounds(from: start, to: end)
            while upper < timestamps.count, timestamps[upper] <= bounds.through {
                sum += weight(upper)
                upper += 1
            }
            while lower < upper, timestamps[lower] <= bounds.after {
                sum -= weight(lower)
                lower += 1
            }
            stepCounts?.addProcessed(sum, at: step)
        }
    }
}
