internal import MetricsModel

/// The values of one element at all steps, in memory that is used again for the next element.
///
/// Only the steps in ``span`` are valid. Each of them has a float, a histogram, or neither. At a step without a float,
/// ``values`` holds the marker for absent values.
final class StepColumn {
    let stepCount: Int
    /// A float for each step of the grid.
    let values: UnsafeMutablePointer<Double>
    /// The steps that may have a value; empty if the element has none.
    private(set) var span: Range<Int> = 0..<0
    /// The histogram at each step of the grid; the array is empty if no step has a histogram.
    private(set) var histograms: [Histogram?] = []

    /// The memory error that prevented adding a histogram; the column is then incomplete, so the evaluation must fail.
    private(set) var failure: EvaluationError?
    private let memory: ReusedMemory
    /// The size in bytes of the bucket arrays of ``histograms``.
    private var listSize = 0

    init(stepCount: Int, memory account: MemoryAccount) throws(EvaluationError) {
        memory = ReusedMemory(account)
        try memory.cover(MemoryLayout<Double>.stride * stepCount)
        self.stepCount = stepCount
        values = .allocate(capacity: stepCount)
        values.initialize(repeating: .absent, count: stepCount)
    }

    deinit { values.deallocate() }

    /// Sets ``span`` and removes all histograms; the caller must have written a float or the absent marker for each
    /// step of the span.
    func setFloats(_ span: Range<Int>) {
        self.span = span
        guard !histograms.isEmpty else { return }
        histograms.removeAll(keepingCapacity: true)
        listSize = 0
    }

    /// Removes all values, so that steps can be appended one by one.
    func removeAll() { setFloats(0..<0) }

    /// Appends a float, unless it is the marker for absent values.
    @inline(__always)
    func append(_ value: Double, at step: Int) {
        guard !value.isAbsent else { return }
        extend(to: step)
        values[step] = value
    }

    /// Appends a histogram.
    func append(_ histogram: Histogram, at step: Int) {
        let previous = span.last.flatMap { self.histogram(at: $0) }
        guard makeRoom(forLists: histogram.listSize(after: previous)) else { return }
        extend(to: step)
        values[step] = .absent
        if histograms.isEmpty { histograms = [Histogram?](repeating: nil, count: stepCount) }
        histograms[step] = histogram
    }

    func append(_ value: SampleValue, at step: Int) {
        switch value {
        case .float(let value): append(value, at: step)
        case .histogram(let histogram): append(histogram, at: step)
        }
    }

    /// Replaces each value.
    ///
    /// If the body returns nil, the value is removed.
    func mapSamples(
        _ stopCheck: inout StopCheck,
        _ body: (_ step: Int, _ value: SampleValue) -> SampleValue?
    ) throws(EvaluationError) {
        let (steps, old) = (span, histograms)
        // The old histograms stay charged while the new ones are appended.
        let oldSize = listSize + MemoryLayout<Histogram?>.stride * old.count
        (span, histograms, listSize) = (0..<0, [], oldSize)
        defer { listSize -= oldSize }
        // The loop can read and overwrite `values` in place, because appending at a step does not change the floats of
        // later steps.
        for step in steps {
            let value: SampleValue
            if !values[step].isAbsent {
                value = .float(values[step])
            } else if !old.isEmpty, let histogram = old[step] {
                value = .histogram(histogram)
            } else {
                continue
            }
            try stopCheck.count(value)
            if let result = body(step, value) { append(result, at: step) }
            if let failure { throw failure }
        }
    }

    /// Charges for one histogram slot per step and for `size` more bytes of buckets; returns false if that fails.
    private func makeRoom(forLists size: Int) -> Bool {
        guard failure == nil else { return false }
        let slotSize = MemoryLayout<Double>.stride + MemoryLayout<Histogram?>.stride
        do {
            try memory.cover(slotSize * stepCount + listSize + size)
        } catch {
            failure = error
            return false
        }
        listSize += size
        return true
    }

    @inline(__always)
    private func extend(to step: Int) {
        if span.isEmpty {
            span = step..<step + 1
        } else {
            var gap = span.upperBound
            while gap < step {
                values[gap] = .absent
                gap += 1
            }
            span = span.lowerBound..<step + 1
        }
    }

    /// The histogram at a step.
    func histogram(at step: Int) -> Histogram? {
        histograms.isEmpty ? nil : histograms[step]
    }

    /// The float or histogram at a step of the span; nil if there is neither.
    func sample(at step: Int) -> SampleValue? {
        if !values[step].isAbsent { return .float(values[step]) }
        return histogram(at: step).map { .histogram($0) }
    }

    /// Whether any step has a float.
    var hasFloat: Bool { floats.contains { !$0.isAbsent } }

    /// The floats of the span.
    var floats: UnsafeBufferPointer<Double> {
        UnsafeBufferPointer(start: values + span.lowerBound, count: span.count)
    }

    /// Copies the values of a column.
    func assign(_ column: SeriesColumn) {
        column.values.withUnsafeBufferPointer { source in
            guard let base = source.baseAddress else { return }
            (values + column.firstStep).update(from: base, count: source.count)
        }
        setFloats(column.steps)
        guard !column.histograms.isEmpty, makeRoom(forLists: 0) else { return }
        histograms = [Histogram?](repeating: nil, count: stepCount)
        for (step, histogram) in zip(column.steps, column.histograms) {
            histograms[step] = histogram
        }
    }

    /// Copies the values into a ``SeriesColumn``, without the empty steps at both ends; nil if no step has a value.
    func column(_ labels: @autoclosure () -> Labels, dropsName: Bool) -> SeriesColumn? {
        var first = span.lowerBound
        var end = span.upperBound
        while first < end, isEmpty(first) { first += 1 }
        while end > first, isEmpty(end - 1) { end -= 1 }
        guard first < end else { return nil }
        return SeriesColumn(
            labels: labels(),
            dropsName: dropsName,
            firstStep: first,
            values: Array(UnsafeBufferPointer(start: values + first, count: end - first)),
            histograms: histograms.isEmpty ? [] : Array(histograms[first..<end])
        )
    }

    private func isEmpty(_ step: Int) -> Bool {
        values[step].isAbsent && histogram(at: step) == nil
    }
}
