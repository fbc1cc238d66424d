internal import MetricsModel

/// Computes a range function for a series that has histograms, or whose start timestamps influence the result.
///
/// For each step there are two windows with the same times: one of floats and one of histograms.
struct MixedWindows {
    private let function: RangeFunction
    private let windows: WindowGrid
    private let runner: WindowRunner
    private let samples: SampleColumns
    /// The metric name of the series, for annotations.
    private let name: String
    private var histograms: HistogramSeries

    init(
        _ function: RangeFunction,
        _ windows: WindowGrid,
        _ runner: WindowRunner,
        _ samples: SampleColumns,
        name: String
    ) {
        self.function = function
        self.windows = windows
        self.runner = runner
        self.samples = samples
        self.name = name
        let usesStarts = function.usesStartTimestamps
        histograms = HistogramSeries(
            timestamps: samples.histograms.timestamps,
            values: samples.histograms.values,
            startTimestamps: usesStarts ? samples.histograms.startTimestamps : []
        )
        switch function.computation {
        case .growth, .lastGrowth, .pairs(.resets): histograms.prepareResets()
        case .pairs(.changes): histograms.prepareChanges()
        case .sum, .samples, .window, .kernel: break
        }
    }

    /// Computes the function at all steps.
    func run(omitting omitted: [OmittedSamples], _ memory: EvaluationMemory) throws(EvaluationError)
    {
        memory.column.removeAll()
        let omitted = weighted(omitted)
        try samples.withFloats { (floats) throws(EvaluationError) in
            runner.begin(floats)
            let starts = function.usesStartTimestamps ? samples.startTimestamps : []
            let growth = StartedGrowth(floats, starts: starts)
            var (hasSamples, inside) = (false, OmittedCursor())
            for step in 0..<windows.grid.count {
                let end = windows.end(step)
                let start = end.saturatingSubtract(windows.range)
                let bounds = windows.bounds(from: start, to: end)
                let floatRange = floats.timestamps.indexes(in: bounds)
                let histogramRange = samples.histograms.timestamps.withUnsafeBufferPointer {
                    $0.indexes(in: bounds)
                }
                guard !floatRange.isEmpty || !histogramRange.isEmpty else { continue }
                hasSamples = true
                omitted.withUnsafeBufferPointer {
                    inside.move(after: bounds.after, through: bounds.through, in: $0)
                }
                var own = floats.window(floatRange, from: start, through: end, step: step)
                own.omittedCount = samples.histograms.isEmpty ? inside.count : 0
                let window = MixedWindow(
                    floats: own,
                    histograms: histogramRange,
                    omittedCount: inside.count,
                    growth: growth
                )
                try memory.stopCheck.count(
                    floatRange.count + histogramRange.count * StopCheck.histogramWeight
                )
                memory.samplesProcessed += floatRange.count + own.omittedCount + inside.pairCount
                let size = histogramRange.reduce(0) { $0 + samples.histograms.values[$1].budget }
                try memory.stopCheck.count(size)
                memory.samplesProcessed += size
                if let value = value(window, memory) { memory.column.append(value, at: step) }
            }
            if hasSamples { try function.checkParameters(memory) }
        }
    }

    /// Returns the runs of omitted histograms, with each run's `pairCount` set to its weight in the query statistics.
    ///
    /// The weight is the number of histograms in the run times the ``SampleValue/budget`` of one of them. `pairCount`
    /// can be reused for this, because no range function reads it for these runs.
    private func weighted(_ omitted: [OmittedSamples]) -> [OmittedSamples] {
        omitted.map { run in
            // Omitted histograms have the same buckets as the kept histogram after them, and so the same weight.
            let next = histograms.timestamps.partitioningIndex { $0 > run.after }
            let weight = next < histograms.values.count ? histograms.values[next].budget : 0
            return OmittedSamples(after: run.after, count: run.count, pairCount: weight * run.count)
        }
    }

    private func value(_ window: MixedWindow, _ memory: EvaluationMemory) -> SampleValue? {
        switch function.computation {
        case .samples(let fact): return value(of: fact, window)
        case .pairs(let kind): return countPairs(window, isChanges: kind == .changes)
        case .growth, .lastGrowth, .sum, .window, .kernel: break
        }
        if window.histograms.isEmpty { return floatValue(window, memory) }
        if window.floats.count == 0 { return histogramValue(window, memory) }
        switch function.computation {
        case .lastGrowth: return lastPair(window, memory)
        case .growth, .sum:
            note(.mixedKinds, memory)
            return nil
        case .window, .kernel, .samples, .pairs:
            note(.ignoredHistogramsInRange, memory)
            return floatValue(window, memory)
        }
    }

    private func value(
        of fact: RangeComputation.SampleFact,
        _ window: MixedWindow
    ) -> SampleValue {
        let floats = window.floats
        let times = samples.histograms.timestamps
        let histograms = window.histograms
        let firstIsFloat =
            histograms.isEmpty
            || (floats.count > 0 && floats.timestamps[0] < times[histograms.lowerBound])
        let lastIsFloat =
            histograms.isEmpty
            || (floats.count > 0
                && floats.timestamps[floats.count - 1] > times[histograms.upperBound - 1])
        func seconds(_ time: Int64) -> SampleValue { .float(Double(time) / 1000) }
        switch fact {
        case .count: return .float(Double(floats.count + histograms.count + window.omittedCount))
        case .presence: return .float(1)
        case .first:
            return firstIsFloat
                ? .float(floats.values[0])
                : .histogram(samples.histograms.values[histograms.lowerBound])
        case .last:
            return lastIsFloat
                ? .float(floats.values[floats.count - 1])
                : .histogram(samples.histograms.values[histograms.upperBound - 1])
        case .firstTime:
            return seconds(firstIsFloat ? floats.timestamps[0] : times[histograms.lowerBound])
        case .lastTime:
            return seconds(
                lastIsFloat
                    ? floats.timestamps[floats.count - 1] : times[histograms.upperBound - 1]
            )
        }
    }

    /// Counts changes or resets.
    ///
    /// A float next to a histogram always counts as a change or reset.
    private func countPairs(_ window: MixedWindow, isChanges: Bool) -> SampleValue? {
        var float = window.floats.indexes
        var histogram = window.histograms
        if windows.edges != .plain {
            guard let first = anchor(window) else { return nil }
            float = max(float.lowerBound, first.float)..<float.upperBound
            histogram = max(histogram.lowerBound, first.histogram)..<histogram.upperBound
        }
        var count = 0
        if !histogram.isEmpty {
            count +=
                isChanges ? histograms.changes(in: histogram) : histograms.resets(in: histogram)
        }
        let values = samples.values
        let times = samples.histograms.timestamps
        // Returns the amount to add to `count` for the histogram at `index`, which directly follows a float. The float
        // and the histogram always count as 1. However, `count` already includes the comparison of this histogram with
        // the previous histogram. The float lies between these two histograms, so the result of that comparison is
        // subtracted.
        func countBehindFloat(_ index: Int) -> Int {
            guard index > histogram.lowerBound else { return 1 }
            let pair = index - 1..<index + 1
            return 1 - (isChanges ? histograms.changes(in: pair) : histograms.resets(in: pair))
        }
        var place = histogram.lowerBound
        for index in float {
            let before = place
            while place < histogram.upperBound, times[place] < samples.timestamps[index] {
                place += 1
            }
            let isFirst = index == float.lowerBound
            if place > before {
                count += 1 + (isFirst ? 0 : countBehindFloat(before))
            } else if !isFirst {
                let isPair =
                    isChanges
                    ? Change.matches(values[index - 1], values[index])
                    : window.growth.isReset(at: index)
                if isPair { count += 1 }
            }
        }
        if place < histogram.upperBound, !float.isEmpty { count += countBehindFloat(place) }
        return .float(Double(count))
    }

    /// The indexes of the first float and the first histogram of an anchored window.
    ///
    /// The window begins with the last sample of either kind at or before its start.
    private func anchor(_ window: MixedWindow) -> (float: Int, histogram: Int)? {
        let start = window.floats.start
        let float = window.floats.indexes.last { samples.timestamps[$0] <= start }
        let histogram = window.histograms.last { samples.histograms.timestamps[$0] <= start }
        let newest = max(
            window.floats.indexes.last.map { samples.timestamps[$0] } ?? .min,
            window.histograms.last.map { samples.histograms.timestamps[$0] } ?? .min
        )
        guard newest > start else { return nil }
        guard let float, let histogram else {
            return (
                float
                    ?? (histogram == nil
                        ? 0 : window.floats.indexes.upperBound(after: start, samples)),
                histogram ?? 0
            )
        }
        return samples.timestamps[float] > samples.histograms.timestamps[histogram]
            ? (float, histogram + 1) : (float + 1, histogram)
    }

    private func floatValue(_ window: MixedWindow, _ memory: EvaluationMemory) -> SampleValue? {
        guard window.floats.count > 0 else { return nil }
        if window.growth.hasStarts {
            switch (function.computation, windows.edges) {
            case (.growth(_, let isRate), .plain):
                if window.growth.overlaps(in: window.floats.indexes) {
                    note(Annotation.Kind.overlappingStartTime, memory)
                }
                return float(window.growth.extrapolated(window.floats, isRate: isRate))
            case (.lastGrowth, .plain): return float(window.growth.instantRate(window.floats))
            default: break
            }
        }
        return float(runner.value(window.floats))
    }

    private func float(_ value: Double) -> SampleValue? { value.isAbsent ? nil : .float(value) }

    private func histogramValue(
        _ window: MixedWindow,
        _ memory: EvaluationMemory
    ) -> SampleValue? {
        let part = HistogramWindow(
            indexes: window.histograms,
            start: window.floats.start,
            end: window.floats.end,
            omittedCount: window.omittedCount
        )
        let outcome: HistogramOutcome
        switch function.computation {
        case .growth(let isCounter, let isRate):
            outcome =
                windows.edges == .plain
                ? histograms.growth(over: part, isCounter: isCounter, isRate: isRate)
                : histograms.extendedGrowth(
                    over: part,
                    isSmoothed: windows.edges == .smoothed,
                    isCounter: isCounter,
                    isRate: isRate
                )
        case .lastGrowth(let isRate):
            outcome = histograms.instantGrowth(over: part, isRate: isRate)
        case .sum(let isAverage):
            outcome = isAverage ? histograms.mean(over: part) : histograms.sum(over: part)
        case .samples, .pairs, .window, .kernel: return nil
        }
        note(outcome.notes, memory)
        return outcome.value.map { .histogram($0) }
    }

    /// `irate` and `idelta`: the last two samples must be of the same kind.
    private func lastPair(_ window: MixedWindow, _ memory: EvaluationMemory) -> SampleValue? {
        let times = samples.histograms.timestamps
        let lastFloat = window.floats.timestamps[window.floats.count - 1]
        let lastHistogram = times[window.histograms.upperBound - 1]
        if window.floats.count > 1,
            window.floats.timestamps[window.floats.count - 2] > lastHistogram
        {
            return floatValue(window, memory)
        }
        if window.histograms.count > 1, times[window.histograms.upperBound - 2] > lastFloat {
            return histogramValue(window, memory)
        }
        note(.mixedKinds, memory)
        return nil
    }

    private func note(_ kind: Annotation.Kind, _ memory: EvaluationMemory) {
        memory.annotations.add(Annotation(kind, metricName: name), at: function.place)
    }

    private func note(_ notes: HistogramNotes, _ memory: EvaluationMemory) {
        memory.annotations.add(notes, metricName: name, at: function.place)
    }
}

/// The floats and histograms that a range function gets at one step.
private struct MixedWindow {
    let floats: Window
    let histograms: Range<Int>
    /// The number of omitted histograms if the series has histograms, otherwise the number of omitted floats.
    let omittedCount: Int
    let growth: StartedGrowth
}

extension Range<Int> {
    /// The first index in this range whose float has a timestamp after `time`; the range's `upperBound` if there is
    /// none.
    fileprivate func upperBound(after time: Int64, _ samples: SampleColumns) -> Int {
        first { samples.timestamps[$0] > time } ?? upperBound
    }
}

extension UnsafeBufferPointer<Int64> {
    /// The indexes of the timestamps that are after `bounds.after` and not after `bounds.through`.
    func indexes(in bounds: (after: Int64, through: Int64)) -> Range<Int> {
        let lower = firstIndex(after: bounds.after)
        return lower..<Swift.max(lower, firstIndex(after: bounds.through))
    }
}
