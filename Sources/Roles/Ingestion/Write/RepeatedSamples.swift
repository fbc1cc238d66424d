internal import MetricsModel

/// Counts the writes that rely on an ingester's copy of a sample, so that the copy is removed only if all of these
/// writes withdraw the sample.
///
/// A write relies on the copy if it counts the copy towards its quorum. That is true of the write that stored the copy,
/// and of each later write that found its sample to be a duplicate. Memory for these counts is limited; if a count is
/// lost, the copy is not removed.
struct RepeatedSamples {
    /// An index of the part of the ring buffer ``RepeatedSamples/keys`` that one withdrawal has scanned so far.
    ///
    /// The index ensures that no position is scanned twice.
    struct Reading {
        fileprivate var range: Range<UInt64>
        /// For each sample key, the positions in the ring buffer at which the key was found.
        fileprivate var positions: [UInt64: [UInt64]] = [:]
        fileprivate let receipt: UInt64

        init(receipt: UInt64) { (self.receipt, range) = (receipt, receipt..<receipt) }
    }

    /// A ring buffer with the keys of the duplicates that writes have found, allocated on first use.
    private var keys: [UInt64] = []
    /// The next position in the ring buffer, which advances by one for each key that is added and for each receipt that
    /// is issued.
    ///
    /// It starts at a random value, so that no receipt of an earlier process is valid.
    private var position = UInt64.random(in: 0...UInt64.max / 2)
    /// The withdrawals of samples that stay stored because other writes still rely on them.
    ///
    /// It is keyed by sample key and then by the receipt of a write. The value is the number of occurrences of the
    /// sample that the write has withdrawn.
    private var releases: [UInt64: [UInt64: Int]] = [:]
    private var releaseCount = 0

    private static let capacity: UInt64 = 1 << 17
    private static let maximumReleases = 1 << 14

    static func key(_ series: Fingerprint, _ timestamp: Int64) -> UInt64 {
        series.low &+ UInt64(bitPattern: timestamp)
    }

    /// Returns a receipt that identifies a write that is about to begin.
    mutating func makeReceipt() -> UInt64 {
        if !keys.isEmpty { keys[Int(position % Self.capacity)] = 0 }
        position += 1
        return position - 1
    }

    mutating func add(_ new: [UInt64]) {
        if keys.isEmpty { keys = Array(repeating: 0, count: Int(Self.capacity)) }
        for key in new {
            keys[Int(position % Self.capacity)] = key
            position += 1
        }
    }

    /// Makes all earlier receipts invalid; call it if writes may have repeated samples without being recorded here.
    mutating func forget() { position += Self.capacity + 1 }

    /// Records that a write withdraws a sample, and returns whether all writes that rely on the sample have done so.
    ///
    /// - Parameter count: The number of times that the sample occurs in the write.
    mutating func release(_ key: UInt64, count: Int, _ reading: inout Reading) -> Bool {
        guard isValid(reading.receipt) else { return false }
        var counts = releases.removeValue(forKey: key) ?? [:]
        if !counts.keys.allSatisfy(isValid) { counts = [:] }
        counts[reading.receipt] = count
        let first = counts.keys.reduce(reading.receipt, min)
        extend(&reading, from: first)
        // Each write that relies on the copy has recorded one duplicate, except for the write that created the copy. So
        // if there are more withdrawals than duplicates, every one of these writes has withdrawn the sample.
        let found = reading.positions[key]?.count { $0 >= first } ?? 0
        if counts.values.reduce(0, +) > found { return true }
        releaseCount += 1
        if releaseCount.isMultiple(of: Self.maximumReleases) { releases = [:] }
        releases[key] = counts
        return false
    }

    private func isValid(_ receipt: UInt64) -> Bool {
        receipt < position && position - receipt <= Self.capacity
    }

    private func extend(_ reading: inout Reading, from first: UInt64) {
        let (known, start) = (reading.range, min(first, reading.range.lowerBound))
        reading.range = start..<position
        guard !keys.isEmpty else { return }
        for place in [start..<known.lowerBound, known.upperBound..<position].joined() {
            reading.positions[keys[Int(place % Self.capacity)], default: []].append(place)
        }
    }
}
