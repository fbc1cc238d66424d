public import MetricsModel

/// A ring buffer that keeps the newest exemplars of one tenant in memory, up to a limit.
///
/// Once the ring is full, each new exemplar replaces the oldest one.
///
/// Like Prometheus, the ring refuses duplicate and out-of-order exemplars. An exemplar is a duplicate if its series
/// already has one with the same labels, time and value. It is out of order if it is older than the newest exemplar of
/// its series.
///
/// An exemplar is *pending* until it is stored in a block.
public struct ExemplarRing: Sendable {
    private struct Entry: Sendable {
        var exemplar: Exemplar
        var series: Int
        /// Sequence number of the series' previous exemplar, plus one; 0 for the first exemplar.
        var previous: UInt64
        /// The log segment that contains the exemplar.
        var segment: UInt64
        var isPending: Bool
    }

    private struct Series: Sendable {
        var fingerprint: Fingerprint
        var labels: Labels
        /// How many exemplars of the series are in the ring.
        var count: Int
        /// Sequence number of the series' newest exemplar.
        var newest: UInt64
    }

    /// The maximum number of exemplars that the ring keeps.
    public private(set) var limit: Int
    /// The limit on ``size``; when it is exceeded, the oldest exemplars are dropped even if the ring has fewer than
    /// ``limit`` exemplars.
    package var maximumSize = Int.max
    /// The approximate number of bytes of the exemplars and of the labels of their series.
    package private(set) var size = 0
    /// The estimated bytes per exemplar and per series, excluding labels but including unused table capacity.
    private static let overhead = (exemplar: 128, series: 224)
    /// The number of pending exemplars that were replaced or expired since the last call of ``takeLostCount()``.
    private var lostCount = 0
    /// The entry with sequence number s is at `s % entries.count`.
    private var entries: [Entry?] = []
    /// The sequence number of the oldest entry; `end` is the sequence number that the next new entry will get.
    private var first: UInt64 = 0
    private var end: UInt64 = 0
    private var series: [Int: Series] = [:]
    private var numbers: [Fingerprint: Int] = [:]
    private var nextNumber = 0

    public init(limit: Int = 0) { self.limit = limit }

    public var count: Int { Int(end - first) }

    /// Changes the limit, and removes the oldest exemplars until the ring is within it.
    public mutating func setLimit(_ limit: Int) {
        guard limit != self.limit else { return }
        self.limit = limit
        while count > limit { removeOldest() }
        if entries.count > limit { resize(to: count) }
    }

    /// The labels of a series that has exemplars here.
    public func labels(of fingerprint: Fingerprint) -> Labels? {
        numbers[fingerprint].flatMap { series[$0]?.labels }
    }

    // MARK: Appending

    /// Adds an exemplar, unless it is a duplicate, it is out of order, or ``limit`` is 0.
    ///
    /// - Parameters:
    ///   - labels: Returns the labels of the series; called only if the series has no other exemplar in the ring.
    ///   - segment: The log segment that will contain the exemplar.
    public mutating func append(
        _ exemplar: Exemplar,
        to fingerprint: Fingerprint,
        labels: @autoclosure () -> Labels,
        segment: UInt64
    ) -> ExemplarOutcome {
        guard limit > 0 else { return .disabled }
        var previous: UInt64 = 0
        if let number = numbers[fingerprint], let known = series[number] {
            if let outcome = compare(exemplar, with: known) { return outcome }
            previous = known.newest + 1
        }
        if count >= limit { removeOldest() }
        if count == entries.count { resize(to: min(limit, max(16, 2 * entries.count))) }
        // Look up the series only after removing the oldest exemplar, because that removal also drops this series if it
        // has no other exemplar.
        let number = number(of: fingerprint, labels)
        entries[slot(end)] = Entry(
            exemplar: exemplar,
            series: number,
            previous: previous,
            segment: segment,
            isPending: true
        )
        series[number]?.newest = end
        series[number]?.count += 1
        end += 1
        size += Self.overhead.exemplar + exemplar.labels.key.count
        while size > maximumSize, count > 1 { removeOldest() }
        return .stored
    }

    /// How many of a series' newest exemplars are searched for a duplicate.
    ///
    /// A duplicate of an older exemplar is reported as out of order.
    private static let maximumLookBack = 256

    /// Why an exemplar cannot be added to its series; nil if it can.
    private func compare(_ exemplar: Exemplar, with series: Series) -> ExemplarOutcome? {
        guard let newest = entries[slot(series.newest)]?.exemplar.timestamp else { return nil }
        var next = series.newest + 1
        for _ in 0..<Self.maximumLookBack {
            guard next > first, let entry = entries[slot(next - 1)],
                entry.exemplar.timestamp >= exemplar.timestamp
            else { break }
            if entry.exemplar == exemplar { return .duplicate }
            next = entry.previous
        }
        return exemplar.timestamp < newest ? .outOfOrder : nil
    }

    private mutating func number(
        of fingerprint: Fingerprint,
        _ labels: () -> Labels
    ) -> Int {
        if let number = numbers[fingerprint] { return number }
        let number = nextNumber
        nextNumber += 1
        numbers[fingerprint] = number
        series[number] = Series(
            fingerprint: fingerprint,
            labels: labels(),
            count: 0,
            newest: 0
        )
        size += Self.overhead.series + (series[number]?.labels.key.count ?? 0)
        return number
    }

    private func slot(_ sequence: UInt64) -> Int { Int(sequence % UInt64(entries.count)) }

    private mutating func removeOldest() {
        let slot = slot(first)
        guard let entry = entries[slot] else { return }
        if entry.isPending { lostCount += 1 }
        entries[slot] = nil
        first += 1
        size -= Self.overhead.exemplar + entry.exemplar.labels.key.count
        guard let count = series[entry.series]?.count, count == 1 else {
            series[entry.series]?.count -= 1
            return
        }
        guard let ended = series.removeValue(forKey: entry.series) else { return }
        numbers[ended.fingerprint] = nil
        size -= Self.overhead.series + ended.labels.key.count
    }

    private mutating func resize(to size: Int) {
        var resized = [Entry?](repeating: nil, count: size)
        for sequence in first..<end {
            resized[Int(sequence % UInt64(size))] = entries[slot(sequence)]
        }
        entries = resized
    }

    // MARK: Deleting

    /// The series that have exemplars here, in any order.
    package var allSeries: [(fingerprint: Fingerprint, labels: Labels)] {
        series.values.map { ($0.fingerprint, $0.labels) }
    }

    /// Removes the exemplars of each given series that lie in the time ranges listed for that series.
    ///
    /// Results of ``pending(before:)`` are no longer valid afterwards.
    package mutating func remove(_ ranges: [Fingerprint: [TimeRange]]) {
        guard !ranges.isEmpty else { return }
        var kept = ExemplarRing(limit: limit)
        kept.maximumSize = maximumSize
        kept.lostCount = lostCount
        for entry in live {
            guard let owner = series[entry.series],
                ranges[owner.fingerprint]?.contains(where: { $0.contains(entry.exemplar.timestamp) }
                ) != true
            else { continue }
            let outcome = kept.append(
                entry.exemplar,
                to: owner.fingerprint,
                labels: owner.labels,
                segment: entry.segment
            )
            guard outcome == .stored else { continue }
            let slot = kept.slot(kept.end - 1)
            kept.entries[slot]?.isPending = entry.isPending
        }
        self = kept
    }

    // MARK: Reading

    /// Exemplars in a time range of all series that match, sorted by the labels of the series and then by time.
    public func select(
        _ matchers: [LabelMatcher],
        _ range: TimeRange
    ) -> [(labels: Labels, exemplars: [Exemplar])] {
        select(range) { matchers.allMatch($1) }
    }

    /// Returns the exemplars in a time range of the series for which `isWanted` returns true.
    package func select(
        _ range: TimeRange,
        where isWanted: (Fingerprint, Labels) -> Bool
    ) -> [(labels: Labels, exemplars: [Exemplar])] {
        let wanted = series.filter { isWanted($0.value.fingerprint, $0.value.labels) }
        guard !wanted.isEmpty else { return [] }
        var found: [Int: [Exemplar]] = [:]
        for entry in live where range.contains(entry.exemplar.timestamp) {
            guard wanted[entry.series] != nil else { continue }
            found[entry.series, default: []].append(entry.exemplar)
        }
        var answer: [(labels: Labels, exemplars: [Exemplar])] = []
        for (number, exemplars) in found {
            guard let labels = wanted[number]?.labels else { continue }
            answer.append((labels: labels, exemplars: exemplars))
        }
        return answer.sorted { $0.labels < $1.labels }
    }

    private var live: some Sequence<Entry> {
        (first..<end).lazy.compactMap { entries[slot($0)] }
    }

    // MARK: Storing in blocks

    /// The pending exemplars with timestamps before `end`, which are to be stored in the next block together with their
    /// series.
    public func pending(before end: Int64) -> PendingExemplars {
        var pending = PendingExemplars(before: end, sequence: self.end)
        for entry in live where entry.isPending && entry.exemplar.timestamp < end {
            guard let fingerprint = series[entry.series]?.fingerprint else { continue }
            pending.exemplars[fingerprint, default: []].append(entry.exemplar)
        }
        return pending
    }

    /// All pending exemplars and the labels of their series, in the order in which they were added.
    public var allPending: [(labels: Labels, exemplar: Exemplar)] {
        live.filter(\.isPending).compactMap { entry in
            series[entry.series].map { ($0.labels, entry.exemplar) }
        }
    }

    /// Records that exemplars have been stored in a block, so that they stop being pending.
    ///
    /// Only the exemplars in `pending`, which is a result of ``pending(before:)``, are affected.
    ///
    /// - Parameter stored: For each series, the times of its first and last stored exemplar. Exemplars outside that
    ///   time range, and those of series that are not listed, stay pending.
    public mutating func markStored(
        _ pending: PendingExemplars,
        _ stored: [Fingerprint: ClosedRange<Int64>]
    ) {
        guard !stored.isEmpty else { return }
        for sequence in first..<max(first, pending.sequence) {
            guard let entry = entries[slot(sequence)], entry.isPending,
                entry.exemplar.timestamp < pending.end,
                let fingerprint = series[entry.series]?.fingerprint,
                stored[fingerprint]?.contains(entry.exemplar.timestamp) == true
            else { continue }
            entries[slot(sequence)]?.isPending = false
        }
    }

    /// Expires the pending exemplars before a time, so that they no longer wait to be stored in a block.
    ///
    /// They remain readable.
    public mutating func expirePending(before time: Int64) {
        for sequence in first..<end {
            guard let entry = entries[slot(sequence)], entry.isPending,
                entry.exemplar.timestamp < time
            else { continue }
            entries[slot(sequence)]?.isPending = false
            lostCount += 1
        }
    }

    /// Returns and resets the number of exemplars that were replaced or expired before they were stored in a block.
    public mutating func takeLostCount() -> Int {
        defer { lostCount = 0 }
        return lostCount
    }

    /// The oldest log segment that contains a pending exemplar; nil if there is none.
    public var oldestSegmentNeeded: UInt64? {
        live.filter(\.isPending).map(\.segment).min()
    }
}

/// The result of adding an exemplar.
public enum ExemplarOutcome: Sendable, Equatable {
    case stored
    case duplicate
    /// Older than the newest exemplar of the series.
    case outOfOrder
    /// The limit is 0: exemplars are switched off.
    case disabled
}

/// The exemplars that have not been stored in a block yet.
public struct PendingExemplars: Sendable {
    /// The exemplars by series, in order of time.
    public fileprivate(set) var exemplars: [Fingerprint: [Exemplar]] = [:]
    /// The exclusive upper bound on the timestamps of ``exemplars``.
    fileprivate let end: Int64
    /// The ring's next sequence number when this value was made; exemplars from that number on are not included.
    fileprivate let sequence: UInt64

    fileprivate init(before end: Int64, sequence: UInt64) {
        self.end = end
        self.sequence = sequence
    }
}
