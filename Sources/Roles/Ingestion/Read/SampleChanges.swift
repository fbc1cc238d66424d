internal import ClusterInterface
internal import MetricsModel

/// Records the latest change to a tenant's samples for each ten-minute slot of timestamps.
///
/// This tells queriers which of their cached results are still valid. Removing flushed samples from memory does not
/// count as a change, because they are in blocks by then.
struct SampleChanges {
    private static let slotDuration: Int64 = 600_000
    /// The maximum number of slots, enough for two weeks; beyond it, the older half is merged into one slot.
    static let maximumCount = 2016

    /// The number of the latest change in each slot, by the start of the slot.
    private var numbers: [Int64: UInt64] = [:]
    /// The end of the first slot; that slot covers all timestamps before this time.
    private var firstEnd = slot(of: .min).end

    /// The approximate size in memory, in bytes.
    ///
    /// An entry takes 16 bytes, and a dictionary fills at most three quarters of its table.
    var size: Int { numbers.capacity * 16 * 4 / 3 }

    /// Records a change to a sample with this timestamp.
    ///
    /// - Parameter number: The number of the change, which must not be lower than that of any earlier change.
    /// - Returns: The slot of the timestamp.
    mutating func note(_ timestamp: Int64, number: UInt64) -> TimeRange {
        let slot = range(of: timestamp)
        numbers[slot.start] = number
        if numbers.count > Self.maximumCount { joinOldestSlots() }
        return slot
    }

    /// The latest change in each slot that overlaps `range`, in the order in which the changes were made.
    ///
    /// The result always ends with the tenant's latest change, even if its slot is outside `range`.
    func changes(in range: TimeRange) -> [SampleChange] {
        let latest = numbers.max { ($0.value, $0.key) < ($1.value, $1.key) }?.key
        return numbers.map { SampleChange(range: self.range(of: $0.key), number: $0.value) }
            .filter { $0.range.start == latest || $0.range.overlaps(range) }
            .sorted { ($0.number, $0.range.start) < ($1.number, $1.range.start) }
    }

    private func range(of timestamp: Int64) -> TimeRange {
        timestamp < firstEnd
            ? TimeRange(start: .min, end: firstEnd) : Self.slot(of: timestamp)
    }

    private mutating func joinOldestSlots() {
        let kept = numbers.keys.sorted().suffix(Self.maximumCount / 2)
        firstEnd = kept[kept.startIndex]
        let joined = numbers.filter { $0.key < firstEnd }.values.max()
        numbers = numbers.filter { $0.key >= firstEnd }
        numbers[.min] = joined
    }

    private static func slot(of timestamp: Int64) -> TimeRange {
        let remainder = timestamp % slotDuration
        let offset = remainder < 0 ? remainder + slotDuration : remainder
        let (start, isTooEarly) = timestamp.subtractingReportingOverflow(offset)
        let (end, isTooLate) = timestamp.addingReportingOverflow(slotDuration - offset)
        return TimeRange(start: isTooEarly ? .min : start, end: isTooLate ? .max : end)
    }
}
