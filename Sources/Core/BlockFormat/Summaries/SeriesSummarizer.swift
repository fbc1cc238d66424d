internal import ChunkCoding
internal import MetricsModel

/// Chooses which samples of a series to keep in its summary, and encodes the summary.
///
/// The summarizer reuses its buffers for each series.
struct SeriesSummarizer: Sendable {
    /// The encoded timestamps of the most recently summarized series; empty if that series has no summary.
    private(set) var times: [UInt8] = []
    /// The encoded values of that series' summary.
    private(set) var values: [UInt8] = []
    /// The indexes of the samples that the summary keeps, ascending.
    private var kept: [Int] = []
    private var facts: [OmittedFacts] = []
    private var numbers: [Double] = []
    private var column: [UInt8] = []

    /// The maximum number of resets that a series may have to be treated as a counter.
    ///
    /// A series with more resets is treated as a gauge. Its summary only counts the resets, instead of keeping the
    /// samples around each reset.
    private static let maximumResets = 16
    /// The longest gap between samples, in milliseconds, that may lie among the omitted samples of an hourly summary.
    ///
    /// It equals the default lookback delta. The samples on both sides of a longer gap are kept, so that the summary
    /// shows when the series is present.
    private static let longestPause: Int64 = 300_000
    /// The longest sample interval, in milliseconds, for which a summary keeps the last two samples of each period.
    ///
    /// `irate` needs these two samples at the end of each period (``SummarySlot``). With a short interval they cost
    /// little, because both usually lie in the period's last minute, which a summary keeps anyway. With a longer
    /// interval, keeping both would enlarge a summary by half.
    private static let longestPair: Int64 = 40_000

    /// - Parameter withValues: Whether to encode ``values`` too. If false, only ``times`` is encoded, which tells when
    ///   the series is present.
    mutating func summarize(_ samples: SampleColumns, withValues: Bool = true) {
        times.removeAll(keepingCapacity: true)
        values.removeAll(keepingCapacity: true)
        samples.timestamps.withUnsafeBufferPointer { timestamps in
            samples.values.withUnsafeBufferPointer { floats in
                guard samples.histograms.isEmpty, let first = timestamps.first,
                    SummarySlot.times.contains(first),
                    SummarySlot.times.contains(timestamps[timestamps.count - 1])
                else { return }
                let slot = Self.slot(of: timestamps)
                let kind = withValues ? Self.kind(of: floats) : .any
                keep(timestamps, floats, slot, kind)
                guard kept.count <= SummaryLayout.maximumKeptCount else { return }
                encodeTimes(timestamps, floats, kept.count < timestamps.count ? slot : .hour)
                if withValues { encodeValues(floats, kind) }
            }
        }
        if values.isEmpty { values.append(SummaryLayout.Kind.absent.rawValue) }
    }

    /// The shortest summary period that holds at least 36 samples at the series' median sample interval; a day if none
    /// does.
    private static func slot(of timestamps: UnsafeBufferPointer<Int64>) -> SummarySlot {
        SummarySlot.allCases.first { slot in
            let longest = Int64(slot.rawValue) * 100_000
            let frequent = (1..<timestamps.count).count {
                timestamps[$0] - timestamps[$0 - 1] <= longest
            }
            return 2 * frequent >= timestamps.count
        } ?? .day
    }

    private static func kind(of floats: UnsafeBufferPointer<Double>) -> SummaryLayout.Kind {
        var (resets, previous) = (0, -Double.infinity)
        for value in floats where !StaleMarker.isMarker(value) {
            if value < previous { resets += 1 }
            if resets > maximumResets || !value.isRisingValue { return .any }
            previous = value
        }
        return .rising
    }

    private mutating func keep(
        _ timestamps: UnsafeBufferPointer<Int64>,
        _ floats: UnsafeBufferPointer<Double>,
        _ slot: SummarySlot,
        _ kind: SummaryLayout.Kind
    ) {
        kept.removeAll(keepingCapacity: true)
        let longestPause = slot == .hour ? Self.longestPause : .max
        var slotEnd = slot.end(of: timestamps[0])
        var followsBreak = true
        for index in timestamps.indices {
            let time = timestamps[index]
            if time > slotEnd { slotEnd = slot.end(of: time) }
            let next = index + 1
            let precedesBreak =
                next == timestamps.count || timestamps[next] > slotEnd
                || timestamps[next] - time > longestPause
                || StaleMarker.isMarker(floats[index]) || StaleMarker.isMarker(floats[next])
                || (kind == .rising && floats[next] < floats[index])
            let beginsLastPair =
                !precedesBreak
                && (next + 1 == timestamps.count || timestamps[next + 1] > slotEnd
                    || StaleMarker.isMarker(floats[next + 1]))
                && timestamps[next] - time <= Self.longestPair
            if followsBreak || precedesBreak || beginsLastPair
                || time > slotEnd - SummarySlot.margin
            {
                kept.append(index)
                guard kept.count <= SummaryLayout.maximumKeptCount else { return }
            }
            followsBreak = precedesBreak
        }
    }

    private mutating func encodeTimes(
        _ timestamps: UnsafeBufferPointer<Int64>,
        _ floats: UnsafeBufferPointer<Double>,
        _ slot: SummarySlot
    ) {
        let interval = Self.usualInterval(timestamps)
        var longest: Int64 = 0
        for (before, after) in zip(kept, kept.dropFirst()) where after - before > 1 {
            for index in before..<after {
                longest = max(longest, timestamps[index + 1] - timestamps[index])
            }
        }
        times.append(slot.rawValue)
        times.appendVarint(kept.count)
        times.appendVarint(UInt64(interval))
        times.appendVarint(UInt64(longest))
        var (previous, previousTime) = (-1, Int64(0))
        for index in kept {
            times.appendVarint(
                (index - previous - 1) << 1 | (StaleMarker.isMarker(floats[index]) ? 1 : 0)
            )
            let expected = previousTime &+ Int64(index - previous) &* interval
            times.appendSignedVarint(timestamps[index] &- expected)
            (previous, previousTime) = (index, timestamps[index])
        }
    }

    /// Returns the usual interval between neighbouring samples, in milliseconds.
    ///
    /// The Boyer-Moore majority vote finds the interval that makes up more than half of all intervals. If there is no
    /// such interval, the result is an arbitrary one of the intervals.
    private static func usualInterval(_ timestamps: UnsafeBufferPointer<Int64>) -> Int64 {
        var (candidate, lead) = (Int64(0), 0)
        for index in 1..<timestamps.count {
            let distance = timestamps[index] - timestamps[index - 1]
            if lead == 0 { candidate = distance }
            lead += distance == candidate ? 1 : -1
        }
        return candidate
    }

    private mutating func encodeValues(
        _ floats: UnsafeBufferPointer<Double>,
        _ kind: SummaryLayout.Kind
    ) {
        values.append(kind.rawValue)
        numbers.removeAll(keepingCapacity: true)
        for index in kept { numbers.append(floats[index]) }
        appendNumbers()
        facts.removeAll(keepingCapacity: true)
        for (before, after) in zip(kept, kept.dropFirst()) where after - before > 1 {
            facts.append(OmittedFacts(floats[before...after]))
        }
        guard !facts.isEmpty else { return }
        append { Double($0.changes) }
        guard kind == .any else { return }
        append { Double($0.resets) }
        append { $0.minimum }
        append { $0.maximum }
    }

    private mutating func append(_ fact: (OmittedFacts) -> Double) {
        numbers.removeAll(keepingCapacity: true)
        for one in facts { numbers.append(fact(one)) }
        appendNumbers()
    }

    private mutating func appendNumbers() {
        column.removeAll(keepingCapacity: true)
        let numbers = numbers
        ValueColumn.encode(numbers.span, into: &column)
        values.appendSized(column)
    }
}

extension Double {
    /// Whether the value is neither NaN nor -0, as required in a summary of the kind `rising`.
    ///
    /// If a run of such values never decreases, its first value is its minimum and its last value is its maximum.
    var isRisingValue: Bool { !isNaN && bitPattern != (-0.0 as Double).bitPattern }
}
