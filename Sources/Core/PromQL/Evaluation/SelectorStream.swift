internal import MetricsModel

/// The elements of an instant selector.
final class SelectorStream: ElementStream {
    /// Which property of the selected sample becomes the element's value.
    enum Content {
        case value
        /// The time of the sample, in seconds.
        case time
        /// The time of the sample, in milliseconds.
        case milliseconds
        /// The start timestamp of the sample, in seconds.
        case startTime
    }

    private let source: any SeriesSource
    private let shift: TimeShift
    private let grid: StepGrid
    /// The lookback delta in milliseconds.
    private let lookback: Int64
    private let isSmoothed: Bool
    let hasOneName: Bool
    /// The position in the query text that annotations point to.
    private let position: SourceRange
    private let content: Content
    /// Whether the consumer of this stream needs the float values, or only needs to know which are staleness markers.
    private let needed: NeededValues

    init(
        _ source: any SeriesSource,
        _ shift: TimeShift,
        _ grid: StepGrid,
        lookback: Int64,
        isSmoothed: Bool = false,
        hasOneName: Bool = false,
        at position: SourceRange,
        _ content: Content = .value,
        needed: NeededValues = .all
    ) {
        self.source = source
        self.shift = shift
        self.grid = grid
        self.lookback = lookback
        self.isSmoothed = isSmoothed
        self.hasOneName = hasOneName
        self.position = position
        self.content = content
        self.needed = needed
    }

    func withoutValues() -> any ElementStream {
        guard content == .value, !isSmoothed else { return self }
        return SelectorStream(
            source,
            shift,
            grid,
            lookback: lookback,
            hasOneName: hasOneName,
            at: position,
            needed: .markers
        )
    }

    var count: Int { source.count }

    func labels(at index: Int) -> Labels { source.labels(at: index) }

    func place(at index: Int) -> UInt64 { source.place(at: index) }

    func keys(_ projection: LabelProjection) -> any SeriesKeys { source.keys(projection) }

    func dropsName(at index: Int) -> Bool { false }

    func compute(_ index: Int, _ memory: EvaluationMemory) throws(EvaluationError) {
        try memory.read(index, of: source, needed)
        if isSmoothed {
            memory.samples.removeMarkers()
            if memory.samples.histograms.isEmpty {
                smoothed(memory)
            } else {
                try smoothedHistograms(memory, name: source.labels(at: index).name)
            }
        } else if memory.samples.histograms.isEmpty, content == .value {
            newestFloats(memory)
        } else {
            try newest(memory, index)
        }
        memory.countSteps { shift.reference(at: grid.time($0)) }
    }

    /// Finds the newest float within the lookback for each step; if that float is a staleness marker, the step has no
    /// value.
    private func newestFloats(_ memory: EvaluationMemory) {
        let column = memory.column
        var first = -1
        var last = -1
        memory.samples.values.withUnsafeBufferPointer { values in
            memory.samples.timestamps.withUnsafeBufferPointer { times in
                var next = times.firstIndex(after: shift.reference(at: grid.start))
                for step in 0..<grid.count {
                    let reference = shift.reference(at: grid.time(step))
                    while next < times.count, times[next] <= reference { next += 1 }
                    var value = Double.absent
                    if next > 0 {
                        if times[next - 1] > reference.saturatingSubtract(lookback) {
                            value = values[next - 1]
                        } else if next == times.count {
                            break
                        }
                    }
                    column.values[step] = value
                    guard !value.isAbsent else { continue }
                    memory.samplesProcessed += 1
                    if first < 0 { first = step }
                    last = step
                }
            }
        }
        column.setFloats(first < 0 ? 0..<0 : first..<last + 1)
    }

    /// Finds the newest float or histogram within the lookback for each step.
    ///
    /// This method is used instead of `newestFloats` if the series has histograms or if `content` asks for a timestamp.
    private func newest(_ memory: EvaluationMemory, _ index: Int) throws(EvaluationError) {
        let samples = memory.samples
        memory.column.removeAll()
        var nextFloat = 0
        var nextHistogram = 0
        for step in 0..<grid.count {
            let reference = shift.reference(at: grid.time(step))
            let oldest = reference.saturatingSubtract(lookback)
            nextFloat = samples.timestamps.index(after: reference, from: nextFloat)
            nextHistogram = samples.histograms.timestamps.index(
                after: reference,
                from: nextHistogram
            )
            let float = nextFloat > 0 ? samples.timestamps[nextFloat - 1] : .min
            let histogram =
                nextHistogram > 0 ? samples.histograms.timestamps[nextHistogram - 1] : .min
            let time = max(float, histogram)
            guard time > oldest, nextFloat + nextHistogram > 0 else { continue }
            if histogram > float {
                let value = samples.histograms.values[nextHistogram - 1]
                guard !value.isStaleMarker else { continue }
                guard content != .milliseconds else {
                    throw .execution(
                        message: "this should be an info metric, with float samples: "
                            + QuotedText.labels(source.labels(at: index))
                    )
                }
                let start = samples.histograms.startTimestamps.element(nextHistogram - 1)
                append(.histogram(value), time, start, at: step, memory)
            } else {
                let value = samples.values[nextFloat - 1]
                guard !value.isAbsent else { continue }
                let start = samples.startTimestamps.element(nextFloat - 1)
                append(.float(value), time, start, at: step, memory)
            }
        }
    }

    private func append(
        _ value: SampleValue,
        _ time: Int64,
        _ start: Int64,
        at step: Int,
        _ memory: EvaluationMemory
    ) {
        memory.samplesProcessed += value.budget
        switch content {
        case .value: memory.column.append(value, at: step)
        case .time: memory.column.append(Double(time) / 1000, at: step)
        case .milliseconds: memory.column.append(Double(time), at: step)
        case .startTime: memory.column.append(Double(start) / 1000, at: step)
        }
    }

    /// Interpolates a histogram at the time of each step, from the nearest samples before and after that time within
    /// the lookback.
    private func smoothedHistograms(
        _ memory: EvaluationMemory,
        name: String
    ) throws(EvaluationError) {
        let samples = memory.samples
        let times = samples.histograms.timestamps
        let series = HistogramSeries(timestamps: times, values: samples.histograms.values)
        memory.column.removeAll()
        for step in 0..<grid.count {
            let reference = shift.reference(at: grid.time(step))
            let bounds = (
                after: reference.saturatingSubtract(lookback),
                through: reference.saturatingAdd(lookback)
            )
            let indexes = times.withUnsafeBufferPointer { $0.indexes(in: bounds) }
            let hasFloats = samples.timestamps.withUnsafeBufferPointer {
                !$0.indexes(in: bounds).isEmpty
            }
            guard !indexes.isEmpty else {
                if hasFloats { smoothedFloat(at: step, reference, memory, samples) }
                continue
            }
            try memory.stopCheck.count(indexes.count)
            guard !hasFloats else {
                memory.annotations.add(Annotation(.mixedKinds, metricName: name), at: position)
                continue
            }
            let outcome = series.smoothedValue(
                in: HistogramWindow(indexes: indexes, start: bounds.after, end: reference)
            )
            memory.annotations.add(outcome.notes, metricName: name, at: position)
            guard let value = outcome.value else { continue }
            try memory.stopCheck.count(.histogram(value))
            memory.samplesProcessed += value.budget
            memory.column.append(value, at: step)
        }
    }

    /// Interpolates a float at the time of each step, from the nearest samples before and after that time within the
    /// lookback.
    private func smoothed(_ memory: EvaluationMemory) {
        let samples = memory.samples
        memory.column.removeAll()
        for step in 0..<grid.count {
            smoothedFloat(at: step, shift.reference(at: grid.time(step)), memory, samples)
        }
    }

    private func smoothedFloat(
        at step: Int,
        _ reference: Int64,
        _ memory: EvaluationMemory,
        _ samples: SampleColumns
    ) {
        let next = samples.timestamps.withUnsafeBufferPointer { $0.firstIndex(after: reference) }
        let left = next - 1
        guard left >= 0, samples.timestamps[left] > reference.saturatingSubtract(lookback) else {
            return
        }
        memory.samplesProcessed += 1
        let isExact = samples.timestamps[left] == reference
        let hasRight =
            next < samples.timestamps.count
            && samples.timestamps[next] <= reference.saturatingAdd(lookback)
        guard !isExact, hasRight else {
            return memory.column.append(samples.values[left], at: step)
        }
        let line = Interpolation(
            leftTime: samples.timestamps[left],
            leftValue: samples.values[left],
            rightTime: samples.timestamps[next],
            rightValue: samples.values[next]
        )
        memory.column.append(line.value(at: reference, isCounter: false), at: step)
    }
}

extension [Int64] {
    /// The first index, starting with `index`, whose time is after `time`.
    ///
    /// Times are ascending.
    fileprivate func index(after time: Int64, from index: Int) -> Int {
        var index = index
        while index < count, self[index] <= time { index += 1 }
        return index
    }

    /// The start timestamp at an index; 0 (unknown) if the column of start timestamps is empty.
    fileprivate func element(_ index: Int) -> Int64 { isEmpty ? 0 : self[index] }
}

extension UnsafeBufferPointer<Int64> {
    /// The first index whose time is after `time`.
    ///
    /// Times are ascending.
    func firstIndex(after time: Int64) -> Int {
        var low = 0
        var high = count
        while low < high {
            let middle = (low + high) / 2
            if self[middle] <= time { low = middle + 1 } else { high = middle }
        }
        return low
    }
}

extension SampleValue {
    /// The sample's weight towards the sample limit: 1 for a float, and the size in bytes divided by 16 for a
    /// histogram.
    var budget: Int {
        switch self {
        case .float: 1
        case .histogram(let histogram): histogram.budget
        }
    }
}

extension Histogram {
    /// See ``SampleValue/budget``.
    ///
    /// The size follows Prometheus: a fixed overhead, plus 8 bytes for each bucket and custom bound.
    var budget: Int {
        let buckets = positive.counts.count + negative.counts.count + customBounds.count
        return (8 + 80 + 8 * buckets + 8) / 16
    }
}

extension EvaluationMemory {
    /// Reads the samples of a series.
    ///
    /// - Parameter windows: The time windows in which floats are needed. If it is not nil, floats outside of these
    ///   windows may be missing.
    func read(
        _ index: Int,
        of source: any SeriesSource,
        _ needed: NeededValues = .all,
        in windows: SampleWindows? = nil
    ) throws(EvaluationError) {
        try reading {
            if let windows {
                try source.read(index, in: windows, into: &samples)
            } else {
                try source.read(index, needed: needed, into: &samples)
            }
        }
    }

    /// Reads a series from a source whose summaries may omit samples.
    ///
    /// The samples that remain go into ``samples``, and ``omitted`` describes each run of omitted samples.
    func read(
        _ index: Int,
        of source: any SeriesSource,
        summarizing fact: SummaryFact,
        in windows: SampleWindows?
    ) throws(EvaluationError) {
        try reading {
            try source.read(
                index,
                summarizing: fact,
                in: windows,
                into: &samples,
                omitted: &omitted
            )
        }
    }

    @inline(__always)
    private func reading(_ body: () throws -> Void) throws(EvaluationError) {
        do {
            try body()
            samplesRead += samples.count
            try sampleMemory.cover(samples.memorySize)
        } catch let error as EvaluationError {
            throw error
        } catch let error as MemoryLimitExceeded {
            throw .outOfMemory(error)
        } catch {
            throw .unreadable(description: "\(error)")
        }
    }
}

extension SampleColumns {
    /// Removes the staleness markers.
    mutating func removeMarkers() {
        if values.withUnsafeBufferPointer(\.hasMarkers),
            let first = values.firstIndex(where: \.isAbsent)
        {
            removeFloatMarkers(from: first)
        }
        guard histograms.values.contains(where: \.isStaleMarker) else { return }
        let kept = histograms.values.indices.filter { !histograms.values[$0].isStaleMarker }
        histograms = HistogramColumns(
            timestamps: kept.map { histograms.timestamps[$0] },
            values: kept.map { histograms.values[$0] },
            startTimestamps: histograms.startTimestamps.isEmpty
                ? [] : kept.map { histograms.startTimestamps[$0] }
        )
    }

    private mutating func removeFloatMarkers(from first: Int) {
        var target = first
        for index in first..<values.count where !values[index].isAbsent {
            values[target] = values[index]
            timestamps[target] = timestamps[index]
            if !startTimestamps.isEmpty { startTimestamps[target] = startTimestamps[index] }
            target += 1
        }
        let surplus = values.count - target
        values.removeLast(surplus)
        timestamps.removeLast(surplus)
        if !startTimestamps.isEmpty { startTimestamps.removeLast(surplus) }
    }
}
