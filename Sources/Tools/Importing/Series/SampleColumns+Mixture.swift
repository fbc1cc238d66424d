internal import MetricsModel

extension SampleColumns {
    /// Whether the values alternate between up to `limit` counters, as when several senders write to one series.
    ///
    /// The method assigns each value to a presumed counter. It chooses the counter whose last value is the highest one
    /// that does not exceed the new value. If all last values are higher, the value begins a new counter.
    ///
    /// It then compares the number of counters with the number of times that the series decreases. With real resets,
    /// the series decreases only once for each new counter. With interleaved counters, it decreases far more often.
    func jumpsBetweenCounters(atMost limit: Int) -> Bool {
        guard histograms.values.first?.resetHint != .gauge else { return false }
        // The last value of each counter, descending.
        var counters: [Double] = []
        var (previous, falls, rises) = (-Double.infinity, 0, 0)
        for value in values.isEmpty ? histograms.values.map(\.count) : values where !value.isNaN {
            if value < previous { falls += 1 }
            previous = value
            guard let index = counters.firstIndex(where: { $0 <= value }) else {
                guard counters.count < limit else { return false }
                counters.append(value)
                continue
            }
            if value > counters[index] { rises += 1 }
            counters[index] = value
        }
        return falls > 3 * counters.count && rises >= falls
    }
}
