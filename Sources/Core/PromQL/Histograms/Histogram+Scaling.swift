public import MetricsModel

extension Histogram {
    /// Multiplies all counts and the sum.
    ///
    /// A negative factor makes the histogram a gauge.
    public func multiplied(by factor: Double) -> Histogram {
        var result = self
        result.multiply(by: factor)
        return result
    }

    /// Divides all counts and the sum.
    ///
    /// A negative divisor makes the histogram a gauge.
    ///
    /// Division by 0 gives infinities or NaN, and no buckets.
    public func divided(by divisor: Double) -> Histogram {
        var result = self
        result.divide(by: divisor)
        return result
    }

    /// The result of unary minus, which is always a gauge.
    public var negated: Histogram { multiplied(by: -1) }

    mutating func multiply(by factor: Double) {
        zeroCount *= factor
        count *= factor
        sum *= factor
        for position in positive.counts.indices { positive.counts[position] *= factor }
        for position in negative.counts.indices { negative.counts[position] *= factor }
        if factor < 0 { resetHint = .gauge }
    }

    mutating func divide(by divisor: Double) {
        zeroCount /= divisor
        count /= divisor
        sum /= divisor
        guard divisor != 0 else {
            positive = .none
            negative = .none
            return
        }
        for position in positive.counts.indices { positive.counts[position] /= divisor }
        for position in negative.counts.indices { negative.counts[position] /= divisor }
        if divisor < 0 { resetHint = .gauge }
    }
}
