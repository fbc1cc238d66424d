internal import MetricsModel

/// The values of one element of an instant vector at all steps of a grid.
///
/// Steps without a float hold the staleness marker, which here means "absent". The marker cannot be confused with a
/// real value, because selectors never return it and no operation produces it. It is a signalling NaN, whereas
/// arithmetic yields only quiet NaNs. Even `abs` and negation, which otherwise change only the sign, return a quiet
/// NaN.
///
/// A column in a vector has at least one value.
struct SeriesColumn: Sendable {
    var labels: Labels
    /// Whether the metric name is removed at the end of the query (delayed name removal).
    var dropsName = false
    /// The step of the first element of ``values``.
    var firstStep: Int
    var values: [Double]
    /// The histogram at each step; empty if no step has a histogram.
    ///
    /// Otherwise it has the same length as ``values``. At a step with a histogram, the float is absent.
    var histograms: [Histogram?] = []

    /// The steps that ``values`` covers.
    var steps: Range<Int> { firstStep..<firstStep + values.count }

    var hasHistograms: Bool { !histograms.isEmpty }

    /// The approximate number of bytes besides the floats: those of the column itself, its labels and its histograms.
    var extraSize: Int {
        var size = 128 + labels.key.count + MemoryLayout<Histogram?>.stride * histograms.count
        var previous: Histogram?
        for case let histogram? in histograms {
            size += histogram.listSize(after: previous)
            previous = histogram
        }
        return size
    }

    /// The float at a step of the grid; absent if there is none.
    func value(at step: Int) -> Double {
        let index = step &- firstStep
        return index >= 0 && index < values.count ? values[index] : .absent
    }

    /// The histogram at a step of the grid; nil if there is none.
    func histogram(at step: Int) -> Histogram? {
        guard hasHistograms else { return nil }
        let index = step &- firstStep
        return index >= 0 && index < histograms.count ? histograms[index] : nil
    }

    /// The float or histogram at a step of the grid; nil if there is neither.
    func sample(at step: Int) -> SampleValue? {
        let value = value(at: step)
        if !value.isAbsent { return .float(value) }
        return histogram(at: step).map { .histogram($0) }
    }

    /// Whether there is a float or a histogram at a step.
    func isPresent(at step: Int) -> Bool {
        !value(at: step).isAbsent || (hasHistograms && histogram(at: step) != nil)
    }
}

extension Histogram {
    /// The size in bytes of the bucket arrays; 0 if they share their storage with `previous`.
    ///
    /// Storage is shared when a selector returns the same sample at consecutive steps.
    func listSize(after previous: Histogram?) -> Int {
        func address(_ list: [Double]) -> UnsafePointer<Double>? {
            list.withUnsafeBufferPointer(\.baseAddress)
        }
        guard let previous, address(positive.counts) == address(previous.positive.counts),
            address(negative.counts) == address(previous.negative.counts)
        else { return listSize }
        return 0
    }
}

extension Double {
    /// The marker for "no value at this step".
    static var absent: Double { StaleMarker.value }

    var isAbsent: Bool { StaleMarker.isMarker(self) }
}

/// Builds a column by appending values in ascending order of steps.
struct ColumnBuilder {
    private(set) var firstStep = 0
    private(set) var values: [Double] = []
    private(set) var histograms: [Histogram?] = []

    init() {}

    /// Starts a column with the given floats, trimming absent values from both ends.
    init(floats: [Double], from step: Int) {
        guard let first = floats.firstIndex(where: { !$0.isAbsent }),
            let last = floats.lastIndex(where: { !$0.isAbsent })
        else { return }
        firstStep = step + first
        let isWhole = first == 0 && last == floats.count - 1
        values = isWhole ? floats : Array(floats[first...last])
    }

    var isEmpty: Bool { values.isEmpty }

    /// Appends a float, unless it is the marker for absent values.
    mutating func append(_ value: Double, at step: Int) {
        guard !value.isAbsent else { return }
        extend(to: step, value)
        if !histograms.isEmpty { histograms.append(nil) }
    }

    /// Appends a histogram.
    mutating func append(_ histogram: Histogram, at step: Int) {
        if histograms.isEmpty { histograms = [Histogram?](repeating: nil, count: values.count) }
        extend(to: step, .absent)
        histograms.append(histogram)
    }

    mutating func append(_ value: SampleValue, at step: Int) {
        switch value {
        case .float(let value): append(value, at: step)
        case .histogram(let histogram): append(histogram, at: step)
        }
    }

    private mutating func extend(to step: Int, _ value: Double) {
        if values.isEmpty { firstStep = step }
        let gap = step - firstStep - values.count
        if gap > 0 {
            values.append(contentsOf: repeatElement(.absent, count: gap))
            if !histograms.isEmpty { histograms.append(contentsOf: repeatElement(nil, count: gap)) }
        }
        values.append(value)
    }

    /// The column; nil if no value was appended.
    func column(_ labels: @autoclosure () -> Labels, dropsName: Bool) -> SeriesColumn? {
        guard !values.isEmpty else { return nil }
        return SeriesColumn(
            labels: labels(),
            dropsName: dropsName,
            firstStep: firstStep,
            values: values,
            histograms: histograms
        )
    }
}
