internal import MetricsModel

extension SampleColumns {
    /// Whether the values jump between a few growing counters, as those of several sources with equal labels do.
    ///
    /// Each value continues the highest counter that is not above it. A counter that restarts falls once for each new one.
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
