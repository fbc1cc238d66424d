internal import MetricsModel

/// Checks at intervals whether an evaluation has to stop.
///
/// The interval is measured in processed samples. A sample takes 1 to 100 ns, so there are at most a few tens of
/// milliseconds between two checks, even within a single long series. Counting takes less than a nanosecond.
struct StopCheck {
    private let control: EvaluationControl
    private var left = Self.interval

    /// The number of samples between two checks.
    static let interval = 1 << 18
    /// The cost of a native histogram, expressed as the number of floats that take the same time.
    static let histogramWeight = 64

    /// The fixed cost of reading and computing a series, expressed as the number of floats that take the same time.
    ///
    /// The series' samples are counted in addition.
    static let seriesWeight = 1 << 12

    init(_ control: EvaluationControl) {
        self.control = control
    }

    /// Counts work before it is done.
    ///
    /// - Parameter samples: The number of floats, plus the number of histograms times ``histogramWeight``.
    /// - Throws: The errors of ``EvaluationControl/check()``.
    @inline(__always)
    mutating func count(_ samples: Int) throws(EvaluationError) {
        left &-= samples
        if left < 0 { try ask() }
    }

    /// Counts the work on one sample, which for a histogram grows with its buckets.
    @inline(__always)
    mutating func count(_ sample: SampleValue) throws(EvaluationError) {
        guard case .histogram(let histogram) = sample else { return try count(1) }
        try count(Self.histogramWeight + histogram.budget)
    }

    @inline(never)
    private mutating func ask() throws(EvaluationError) {
        left = Self.interval
        try control.check()
    }
}

/// Operations on whole vectors that check regularly whether the evaluation has to stop.
///
/// Such operations take long if there are hundreds of thousands of elements.
extension EvaluationControl {
    /// The cost of removing, finding or comparing the labels of an element, expressed as the number of samples that
    /// take the same time.
    static let labelWeight = 8

    /// Transforms each element.
    ///
    /// If the body returns nil, the element is omitted.
    func compactMap<Element, Made>(
        _ elements: [Element],
        _ make: (Element) throws(EvaluationError) -> Made?
    ) throws(EvaluationError) -> [Made] {
        var stop = StopCheck(self)
        var made: [Made] = []
        made.reserveCapacity(elements.count)
        for element in elements {
            try stop.count(Self.labelWeight)
            if let one = try make(element) { made.append(one) }
        }
        return made
    }

    /// Sorts elements.
    ///
    /// Equal elements keep their order.
    func sorted<Element>(
        _ elements: [Element],
        by precedes: (Element, Element) -> Bool
    ) throws(EvaluationError) -> [Element] {
        var stop = StopCheck(self)
        do {
            return try elements.sorted { left, right in
                try stop.count(1)
                return precedes(left, right)
            }
        } catch {
            // The comparison throws only `EvaluationError`, so the fallback is never used.
            throw error as? EvaluationError ?? .cancelled
        }
    }
}
