/// How a report divides its time range into intervals.
struct Timeline: Sendable {
    /// The fine intervals for requests and failures, which show when an incident began.
    let slots: Slots
    /// The coarse intervals for durations, health strips and sparklines; each cell consists of whole slots.
    let cells: Slots
    /// The part of the range from the first to the last sample, over which rates are taken.
    let observed: ClosedRange<Int64>
    /// The longest scrape interval in milliseconds.
    let interval: Int64

    private static let maximumCells: Int64 = 48

    /// Divides a range into slots; slots of an hour or more are aligned to full hours, so that block summaries can be
    /// used.
    static func slots(of range: ClosedRange<Int64>) -> Slots {
        let length = slotLength(of: range)
        return Slots(range, length: length, origin: length < Slots.hour ? range.upperBound : 0)
    }

    init(_ slots: Slots, sampled: Coverage, interval: Int64) {
        let (range, slot) = (slots.range, Self.slotLength(of: slots.range))
        // A cell must span at least one scrape interval. Use 95 % of the measured interval, which can be slightly
        // longer than the configured one.
        let wanted = max(range.length / Self.maximumCells, interval * 95 / 100, 1)
        let length = (wanted + slot - 1).roundedDown(to: slot)
        (self.slots, self.interval) = (slots, interval)
        cells = Slots(range, length: length, origin: slot < Slots.hour ? range.upperBound : 0)
        let (first, last) = (
            sampled.spans.first?.lowerBound ?? range.lowerBound,
            sampled.spans.last?.upperBound ?? range.upperBound
        )
        let seen =
            (first...(range.upperBound - last > 3 * interval / 2
            ? last : max(last, range.upperBound))).clamped(to: range)
        observed = seen.length > 0 ? seen : range
    }

    /// The length in milliseconds of the final part of the range that counts as recent.
    ///
    /// An incident or series that was last seen in this part counts as ongoing.
    var recent: Int64 { max(2 * Slots.minute, interval) }

    /// Converts one value per slot to one value per cell, by adding up the slots of each cell.
    func byCell(_ values: [Double]) -> [Double] {
        (0..<cells.count).map { values[slots.indices(in: cells[$0])].sum }
    }

    private static func slotLength(of range: ClosedRange<Int64>) -> Int64 {
        [Slots.minute, 5 * Slots.minute, Slots.hour, 6 * Slots.hour].first {
            range.length / $0 <= ($0 < Slots.hour ? 900 : 2400)
        } ?? Slots.day
    }
}
