internal import MetricsModel

extension SampleColumns {
    /// Whether the values alternate between up to `limit` counters, as when several senders write to one series.
    ///
    /// The method sorts the values into counters. Each value continues the counter whose last value is the closest one
    /// at or below it. If there is no such counter, the value begins a new counter. With real resets, the series
    /// decreases only once for each new counter. With interleaved counters, it decreases many times.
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
