internal import MetricsModel
internal import PromQL

/// Handles native histograms whose samples differ in their bucket layout.
///
/// A native histogram can lower its resolution without a counter reset.
extension CounterReading {
    /// Whether two samples have the same bucket layout, so that their buckets can be subtracted one by one.
    ///
    /// The result is always true if either sample is a float.
    @inline(__always)
    func haveSameLayout(_ left: Point, _ right: Point) -> Bool {
        guard left.histogram >= 0, right.histogram >= 0 else { return true }
        let (left, right) = (Int(left.histogram), Int(right.histogram))
        return histograms[left].schema == histograms[right].schema
            && histograms[left].zeroThreshold == histograms[right].zeroThreshold
            && histograms[left].customBounds == histograms[right].customBounds
    }

    /// The observations added between the two histograms of `step`, at the lower of their resolutions.
    ///
    /// If the counter was reset between them, these are all observations of the later histogram. The result is nil
    /// unless `step` has two samples with different bucket layouts.
    func eventsAcrossLayouts(of step: Growth.Step) -> Histogram? {
        guard let base = step.base, !haveSameLayout(base, step.point) else { return nil }
        let later = histograms[Int(step.point.histogram)]
        let difference = try? later.subtracting(histograms[Int(base.histogram)]).histogram
        // If the layouts cannot be subtracted or a bucket has fallen, the process has restarted.
        guard let difference, difference.buckets.allSatisfy({ $0.count > -0.5 }) else {
            return later
        }
        return difference
    }
}
