internal import MetricsModel

extension Growth {
    /// Like ``forEachStep(of:in:_:)``, but divides the events between two samples among the slots in proportion to
    /// time.
    ///
    /// A step that crosses ``end`` counts up to that time. ``SeparateScrapes`` explains why events are spread.
    func forEachSpreadStep(
        of reading: CounterReading,
        in slots: Slots,
        _ body: (_ slot: Int, Step) throws -> Void
    ) rethrows -> Bool {
        let counted = slots.range.clamped(to: .min...end)
        var unlimited = self
        unlimited.end = .max
        return try unlimited.forEachSample(of: reading) { step in
            let span = spreadTime(of: step)
            let inside = span.clamped(to: counted)
            guard inside.length > 0 else { return }
            let share = shares.map { $0.values[$0.cells.slot(of: step.point.time)] } ?? 1
            for slot in slots.indices(in: inside) {
                var part = step
                part.weight *=
                    share * Double(slots[slot].clamped(to: inside).length) / Double(span.length)
                try body(slot, part)
            }
        }
    }

    /// The time span over which the events of a step are spread.
    ///
    /// The events of a first value, or of the sample after a long gap, count at the time of their sample. They are not
    /// spread back in time, because a count of an earlier range may not read that sample and would miss them.
    private func spreadTime(of step: Step) -> ClosedRange<Int64> {
        let time = step.point.time
        let length =
            form == .delta
            ? min(interval, time - step.start) : step.base == nil ? 0 : time - step.start
        return time - ((1...CounterReading.longestPause).contains(length) ? length : 1)...time
    }
}
