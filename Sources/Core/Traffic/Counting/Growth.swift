internal import MetricsModel

/// Finds the events in the samples of a counter.
///
/// Events count at the time of the first sample that includes them. Nothing is extrapolated, so the slots add up to the
/// exact increase.
struct Growth {
    typealias Point = CounterReading.Point

    /// An increase of the counter, which stands for `weight * (point - base)` events.
    struct Step {
        /// The events happened after this time.
        let start: Int64
        var weight = 1.0
        /// The sample from which the increase is measured; nil if the whole value of `point` counts as new events.
        var base: Point?
        var point: Point
    }

    /// The value above which it is suspicious if a counter falls and then quickly returns to its old value.
    ///
    /// If the old value is lower, the counter can plausibly reach it again within one scrape after a real reset.
    private static let lowestPeak = 20.0

    let form: StoredMetric.Form
    /// The scrape interval in milliseconds.
    let interval: Int64
    /// Whether the series' first value counts as new events; see ``Births``.
    let isBorn: Bool
    /// The fraction of the first value that counts if ``isBorn`` is set.
    private let newShare: Double
    /// The gaps whose events do not count, because the target was not scraped or the samples were deleted.
    private var skippedGaps = Coverage()
    /// The skipped gaps whose events are taken from another reporter, in ascending order.
    private(set) var replacedGaps: [ClosedRange<Int64>] = []
    /// The fraction of a skipped gap's events that counts nevertheless, keyed by the gap's end time.
    ///
    /// If a series begins at such a time, the fraction applies to its first value; see ``ReturningPods``.
    var gapWeights: [Int64: Double] = [:]
    /// The ends of the interruptions that count as resets, even if the next value is not lower.
    private var assumedResets: Set<Int64> = []
    /// The ends of the interruptions for which the samples do not show whether the counter was reset.
    private var unclearResets: [Int64] = []
    /// Whether the counter has a gap in which it may have been reset, and in which the target is not known to have been
    /// scraped.
    private(set) var hasVanishedTarget = false
    private var hiddenResets: HiddenResets?
    /// For each time interval in `cells`, the fraction of the counter's events that is counted; nil if all events are
    /// counted.
    var shares: (cells: Slots, values: [Double])?
    /// The time in milliseconds after which samples are ignored.
    var end = Int64.max
    /// The time of the target's last scrape before the series' first sample.
    ///
    /// If it is nil, that scrape is assumed to be one ``interval`` before the first sample.
    var previousScrape: Int64?
    /// The timestamps of the samples whose increase is not counted in full, because the target was not being scraped
    /// before those samples.
    ///
    /// The first samples of a tenant are not listed, because nobody expects counts for the time before the tenant's
    /// data begins.
    private(set) var omissions: [Int64] = []
    /// The timestamp of the first sample after each run of deleted samples.
    ///
    /// The increase at such a sample is not counted. It happened during the deleted time, and a ``Recording`` may
    /// already contain the events of that time.
    let afterDeletions: Set<Int64>

    /// - Parameter part: The index of the ``Instrument/Part`` that `life` describes.
    init(
        _ form: StoredMetric.Form,
        of life: Lifetime,
        part: Int,
        of instrument: Instrument,
        _ births: Births,
        _ times: CountingTimes
    ) {
        let (target, earlier) = (
            instrument.target, times.returns.entry(forPart: part, of: instrument)
        )
        let deleted = form == .delta || form == .rate ? [] : life.deletedGaps
        self.form = form
        interval = life.interval ?? births.interval(of: target)
        isBorn = births.isNew(at: life.start, on: target)
        afterDeletions = Set(deleted.map(\.upperBound))
        newShare = deleted.first?.upperBound == life.start ? 0 : earlier?.newShare ?? 1
        for gap in deleted { skippedGaps.add(gap.lowerBound...gap.upperBound - 1) }
        guard form == .counter else { return }
        if !isBorn, life.firstValue > 0, births.beginsLate(life) { omissions.append(life.start) }
        omissions += births.unscrapedRestarts(of: life, on: target)
        for gap in births.uncountedGaps(of: life, on: target) { skip(gap) }
        omissions = omissions.filter { !afterDeletions.contains($0) }
        hiddenResets = births.hiddenResets(of: target)
        for gap in life.interruptions where !afterDeletions.contains(gap.span.upperBound) {
            guard let verdict = hiddenResets?.verdict(on: gap) else { continue }
            if verdict.isReset { assumedResets.insert(gap.span.upperBound) }
            guard !verdict.isCertain else { continue }
            unclearResets.append(gap.span.upperBound)
            if hiddenResets?.wasScraped(in: gap) == false { hasVanishedTarget = true }
        }
    }

    /// The times within `slots` at which the count depends on a guess about whether the counter was reset.
    func possibleResets(of reading: CounterReading, in slots: Slots) -> [Int64] {
        guard let hiddenResets else { return [] }
        let missing = hiddenResets.missingDecreases(in: reading.points).filter {
            !assumedResets.contains($0)
        }
        return (unclearResets + missing).filter(TimeRange(after: slots.range).contains)
    }

    /// Whether ``end`` falls among samples that a block summary omits, so that the counter's value at ``end`` is
    /// unknown.
    ///
    /// The result is false if ``end`` lies outside `slots`, or if the counter did not change during the omitted
    /// samples.
    func endsAmongOmittedSamples(of reading: CounterReading, in slots: Slots) -> Bool {
        guard end < slots.range.upperBound, end > slots.range.lowerBound else { return false }
        let points = reading.points
        let next = points.partitioningIndex(where: { $0.time > end })
        return next > 0 && next < points.count && points[next].followsOmitted
            && points[next - 1].time < end && points[next - 1].value != points[next].value
    }

    /// Skips a gap because another reporter has its events; the gap must end with a sample of this series.
    mutating func replace(_ gap: ClosedRange<Int64>) {
        if form == .counter, !skippedGaps.contains(gap.upperBound - 1) { replacedGaps.append(gap) }
        skip(gap)
    }

    /// Leaves out the events between the two consecutive samples at the ends of `gap`.
    private mutating func skip(_ gap: ClosedRange<Int64>) {
        skippedGaps.add(gap.lowerBound...gap.upperBound - 1)
        omissions.append(gap.upperBound)
    }

    /// Counts only the events of the samples within `times`; does nothing if `times` is nil.
    mutating func limit(to times: Coverage?) {
        guard let times else { return }
        let edges = [.min] + times.spans.flatMap { [$0.lowerBound, $0.upperBound] } + [.max]
        shares = (Slots(edges: edges), edges.indices.map { Double($0 % 2) })
    }

    /// Calls `body` for each sample that may have events.
    ///
    /// - Returns: Whether the values decrease in a way that ordinary counter resets do not explain.
    @inline(__always)
    func forEachSample(of reading: CounterReading, _ body: (Step) throws -> Void) rethrows -> Bool {
        var (previous, hasDip, resets) = (Point?.none, false, 0)
        // A counter that falls and at once returns to its earlier high value was not reset. This pattern appears if
        // several pods write to the same series.
        var peak = (value: 0.0, until: Int64.min)
        for point in reading.points where point.time <= end {
            defer { previous = point }
            var step = Step(
                start: previous?.time ?? previousScrape ?? point.time - interval,
                point: point
            )
            let distance = point.time - step.start
            switch (form, previous) {
            case (.delta, _): break
            case (.rate, _):
                step.weight = Double(distance > 5 * Slots.minute ? interval : distance) / 1000
            case (_, nil):
                guard let weight = isBorn ? 1 : gapWeights[point.time] else { continue }
                step.weight = weight * newShare
            case (_, let previous?):
                if !skippedGaps.isEmpty, skippedGaps.contains(point.time - 1) {
                    guard let weight = gapWeights[point.time] else { continue }
                    step.weight = weight
                }
                if !assumedResets.isEmpty, assumedResets.contains(point.time) {
                    resets += 1
                } else if previous.value <= point.value {
                    step.base = previous
                    if point.time <= peak.until, point.value >= peak.value { hasDip = true }
                } else if form == .sumOfCounters || point.value > max(10_000, 0.9 * previous.value)
                {
                    hasDip = true
                    continue
                } else {
                    resets += 1
                    if previous.value > Self.lowestPeak {
                        peak = (previous.value, previous.time + max(2 * interval, Slots.minute))
                    }
                }
            }
            try body(step)
        }
        return hasDip || resets >= max(10, reading.points.count / 3)
    }

    /// Like ``forEachSample(of:_:)``, but applies `shares` and merges consecutive steps that have the same slot and the
    /// same bucket layout.
    func forEachStep(
        of reading: CounterReading,
        in slots: Slots,
        _ body: (_ slot: Int, Step) throws -> Void
    ) rethrows -> Bool {
        let (edges, range) = (slots.edges, slots.range)
        var (slot, pending) = (0, Step?.none)
        let isErratic = try forEachSample(of: reading) { step in
            var step = step
            let time = step.point.time
            guard time > range.lowerBound, time <= range.upperBound else { return }
            if let shares { step.weight *= shares.values[shares.cells.slot(of: time)] }
            if let last = pending, time <= edges[slot + 1], last.weight == step.weight,
                last.point.time == step.base?.time,
                reading.haveSameLayout(last.base ?? last.point, step.point)
            {
                pending?.point = step.point
                return
            }
            if let pending { try body(slot, pending) }
            while time > edges[slot + 1] { slot += 1 }
            pending = step
        }
        if let pending { try body(slot, pending) }
        return isErratic
    }
}
