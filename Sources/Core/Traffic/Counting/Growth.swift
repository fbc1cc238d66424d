/// Divides the growth of a counter among slots.
///
/// Events count at the time of the first sample that has them. Nothing is extrapolated, so the slots add up to the truth.
struct Growth {
    typealias Point = CounterReading.Point

    /// The events of `weight` times the difference of two samples.
    struct Step {
        let slot: Int
        let weight: Double
        /// nil if all events of `point` are new.
        let base: Point?
        var point: Point
    }

    let slots: Slots
    let form: StoredMetric.Form
    /// See ``Births/times()``.
    let births: Coverage
    /// The times for which another reporter counts.
    let hidden: Coverage
    /// Later samples are ignored.
    var end = Int64.max

    /// Calls the body for as few steps as possible, and returns whether a sum of counters has fallen.
    func forEachStep(of reading: CounterReading, _ body: (Step) throws -> Void) rethrows -> Bool {
        let (points, edges) = (reading.points, slots.edges)
        let last = min(end, slots.range.upperBound)
        var (slot, pending, hasFallen) = (0, Step?.none, false)
        for (index, point) in points.enumerated() where point.time > edges[0] && point.time <= last
        {
            while point.time > edges[slot + 1] { slot += 1 }
            let previous = index > 0 ? points[index - 1] : nil
            var weight = hidden.isEmpty ? 1 : shownShare(of: point, after: previous)
            var base: Point?
            switch form {
            case .delta: break
            case .rate:
                let usual = reading.interval ?? Slots.minute
                let distance = point.time - (previous?.time ?? point.time - usual)
                weight *= Double(distance > 5 * Slots.minute ? usual : distance) / 1000
            case .counter, .sumOfCounters:
                if reading.beginsRun(index), !births.contains(point.time) { continue }
                if let previous, previous.value <= point.value { base = previous }
                if form == .sumOfCounters, previous != nil, base == nil {
                    hasFallen = true
                    continue
                }
            }
            guard weight > 0 else { continue }
            if let step = pending, step.slot == slot, step.weight == weight,
                step.point.time == base?.time
            {
                pending?.point = point
            } else {
                if let pending { try body(pending) }
                pending = Step(slot: slot, weight: weight, base: base, point: point)
            }
        }
        if let pending { try body(pending) }
        return hasFallen
    }

    private func shownShare(of point: Point, after previous: Point?) -> Double {
        guard point.followsOmitted, let previous else { return hidden.contains(point.time) ? 0 : 1 }
        let span = previous.time...point.time
        return 1 - Double(hidden.length(within: span)) / Double(span.length)
    }
}
