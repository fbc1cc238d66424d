internal import MetricsModel

/// The mean of many histograms, computed as their sum divided by their count unless the sum overflows.
struct HistogramMean: Sendable {
    private var state: HistogramSum
    private var count = 1.0
    /// Whether ``state`` is a mean rather than a sum.
    private var isIncremental = false
    /// An upper bound on the magnitudes of the count, the sum, the zero count and each bucket count in ``state``.
    ///
    /// The bound is used only while ``isIncremental`` is false.
    private var magnitudeLimit: Double

    init(_ first: Histogram) {
        state = HistogramSum(first)
        magnitudeLimit = first.totalMagnitude
    }

    var notes: HistogramNotes { state.notes }

    var bucketCount: Int { state.bucketCount }

    /// - Throws: An error if either `histogram` or the mean so far has custom bounds, but not both.
    mutating func add(_ histogram: Histogram) throws(IncompatibleHistograms) {
        if !isIncremental {
            magnitudeLimit += histogram.totalMagnitude
            if magnitudeLimit < .greatestFiniteMagnitude / 2 {
                // The sum is far from overflowing, so add in place. Near an overflow, the code below adds to a copy
                // instead, so that it can discard the addition.
                try state.add(histogram)
                count += 1
                return
            }
            var next = state
            try next.add(histogram)
            if !next.hasOverflow {
                state = next
                count += 1
                return
            }
            isIncremental = true
            state.divide(by: count)
        }
        count += 1
        state.multiply(by: (count - 1) / count)
        try state.add(histogram.divided(by: count))
    }

    /// Adds all histograms of another mean.
    ///
    /// - Throws: An error if exactly one of the two means has custom bounds.
    mutating func merge(_ other: HistogramMean) throws(IncompatibleHistograms) {
        let total = count + other.count
        magnitudeLimit += other.magnitudeLimit
        if !isIncremental, !other.isIncremental {
            var next = state
            try next.merge(other.state)
            if magnitudeLimit < .greatestFiniteMagnitude / 2 || !next.hasOverflow {
                state = next
                count = total
                return
            }
        }
        if !isIncremental { state.divide(by: count) }
        state.multiply(by: count / total)
        var added = other.state
        if !other.isIncremental { added.divide(by: other.count) }
        added.multiply(by: other.count / total)
        try state.merge(added)
        isIncremental = true
        count = total
    }

    /// The mean of all histograms so far, without empty buckets.
    var mean: Histogram {
        guard !isIncremental else { return state.total }
        var result = state
        result.divide(by: count)
        return result.total
    }
}

extension Histogram {
    /// The sum of the magnitudes of the histogram's count, sum, zero count and bucket counts.
    fileprivate var totalMagnitude: Double {
        var total = zeroCount.magnitude + count.magnitude + sum.magnitude
        for count in positive.counts { total += count.magnitude }
        for count in negative.counts { total += count.magnitude }
        return total
    }
}

extension HistogramMean: PartCodable {
    func write(to writer: inout PartWriter) {
        writer.value(state)
        writer.number(count)
        writer.value(isIncremental)
        writer.number(magnitudeLimit)
    }

    init(from reader: inout PartReader) throws(PartError) {
        state = try reader.value()
        count = try reader.number()
        isIncremental = try reader.value()
        magnitudeLimit = try reader.number()
    }
}
