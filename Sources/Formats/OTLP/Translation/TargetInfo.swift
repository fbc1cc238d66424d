internal import MetricsModel
internal import RemoteWrite

/// The samples of `target_info`, the series that has the attributes of a resource.
///
/// They are buffered until the request ends, because equal resources share one series whose samples must be in order.
struct TargetInfo: ~Copyable {
    /// The maximum number of samples of one resource; with the usual lookback delta, they cover a little more than a
    /// day.
    static let maximumSamples: Int64 = 600

    private let limits: WriteRequestLimits
    /// Milliseconds between samples.
    private let step: Int64
    private var samples: [(series: Int, time: Int64)] = []
    private var keys: [Bytes] = []
    private var numbers: [Fingerprint: Int] = [:]
    private var texts = TextArena()

    init(lookbackMilliseconds: Int64, limits: WriteRequestLimits) {
        self.limits = limits
        step = min(max(1, lookbackMilliseconds / 2), .max / Self.maximumSamples)
    }

    /// Adds enough samples that a query at any time in `span` finds one within its lookback delta.
    ///
    /// - Returns: false if the span is so long that only its end gets samples.
    mutating func add(_ key: Bytes, during span: ClosedRange<Int64>) throws(Fault) -> Bool {
        let fingerprint = key.fingerprint(seed: 0)
        let series = numbers[fingerprint] ?? keys.count
        if series == keys.count {
            numbers[fingerprint] = series
            keys.append(texts.keep(key))
        }
        // Once the request has many `target_info` samples, add only one for each further resource. A resource whose
        // points span a long time needs many samples, so these samples alone could otherwise exceed the request's
        // limit.
        let most = samples.count < limits.maximumSeries / 4 ? Self.maximumSamples : 1
        let first = max(span.lowerBound, span.upperBound - (most - 1) * step)
        for time in stride(from: first, to: span.upperBound, by: Int(step)) {
            samples.append((series, time))
        }
        samples.append((series, span.upperBound))
        guard samples.count <= limits.maximumSeries else {
            throw .tooLarge(.tooManySeries(limit: limits.maximumSeries))
        }
        return first == span.lowerBound
    }

    mutating func finish(into output: inout SeriesOutput, budget: inout WorkBudget) throws(Fault) {
        guard !samples.isEmpty else { return }
        samples.sort(by: <)
        for (index, sample) in samples.enumerated() where index == 0 || samples[index - 1] != sample
        {
            try output.add(
                keys[sample.series],
                1,
                SeriesOutput.Timing(time: sample.time),
                budget: &budget
            )
        }
        output.series.append(
            MetricMetadata(name: "target_info", kind: .gauge, help: "Target metadata"),
            limits: limits
        )
    }
}
