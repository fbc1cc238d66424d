internal import MetricsModel
internal import RemoteWrite

/// Collects the samples of a request; deltas are buffered until the request ends, and other samples are appended
/// immediately.
struct SeriesOutput: ~Copyable {
    /// The timestamps and the temporality of a point.
    struct Timing {
        var time: Int64
        var start: Int64 = 0
        var isDelta = false
        /// Whether the series also gets a sample of 0 at the time `start`.
        var addsZero = false
    }

    var series = DecodedSeries()
    private let limits: WriteRequestLimits
    private var deltas: DeltaSums
    private var wasDelta = false

    init(limits: WriteRequestLimits, droppedLabels: [String]) {
        self.limits = limits
        deltas = DeltaSums(limits: limits, droppedLabels: droppedLabels)
    }

    @inline(__always)
    mutating func add(
        _ key: Bytes,
        _ value: Double,
        _ timing: Timing,
        budget: inout WorkBudget
    ) throws(Fault) {
        wasDelta = timing.isDelta
        guard !timing.isDelta else { return try deltas.add(key, value, timing, budget: &budget) }
        if timing.addsZero { try append(key, 0, Timing(time: timing.start)) }
        try append(key, value, timing)
    }

    mutating func add(
        _ key: Bytes,
        _ histogram: Histogram,
        _ timing: Timing,
        budget: inout WorkBudget
    ) throws(Fault) {
        wasDelta = timing.isDelta
        guard !timing.isDelta else {
            return try deltas.add(key, histogram, timing, budget: &budget)
        }
        if timing.addsZero {
            let zero = Histogram(
                schema: histogram.schema,
                zeroThreshold: histogram.zeroThreshold,
                customBounds: histogram.customBounds
            )
            try append(key, zero, Timing(time: timing.start))
        }
        try append(key, histogram, timing)
    }

    /// Adds an exemplar to the series of the last sample.
    mutating func add(_ exemplar: Exemplar) {
        if wasDelta { deltas.add(exemplar) } else { series.append(exemplar, limits: limits) }
    }

    /// Adds the sums of the deltas, the oldest first.
    mutating func finish() throws(Fault) {
        for sum in deltas.takeSums() {
            if let index = sum.histogram {
                try append(sum.key, deltas.histograms[index], sum.timing)
            } else {
                try append(sum.key, sum.value, sum.timing)
            }
            for exemplar in sum.exemplars { series.append(exemplar, limits: limits) }
        }
    }

    @inline(__always)
    private mutating func append(_ key: Bytes, _ value: Double, _ timing: Timing) throws(Fault) {
        do {
            try series.append(
                key: UnsafeRawBufferPointer(key),
                timestamp: timing.time,
                value: value,
                start: timing.start,
                limits: limits
            )
        } catch { throw .request(error) }
    }

    private mutating func append(
        _ key: Bytes,
        _ histogram: Histogram,
        _ timing: Timing
    ) throws(Fault) {
        do {
            try series.append(
                key: UnsafeRawBufferPointer(key),
                timestamp: timing.time,
                histogram: histogram,
                start: timing.start,
                limits: limits
            )
        } catch { throw .request(error) }
    }
}
