internal import MetricsModel

/// The latest samples that an ingester had already when they were written; it never withdraws these.
///
/// Each request that finds a sample counts that copy for its quorum. So a request may take back only a copy that it has
/// made itself, and that no other one has found since.
struct RepeatedSamples {
    /// A ring of keys, which is allocated with the first one.
    private var keys: [UInt64] = []
    /// Grows with each sample; it begins at random, so that no position of an earlier process is valid.
    private(set) var position = UInt64.random(in: 0...UInt64.max / 2)

    private static let capacity: UInt64 = 1 << 17

    static func key(_ series: Fingerprint, _ timestamp: Int64) -> UInt64 {
        series.low &+ UInt64(bitPattern: timestamp)
    }

    mutating func add(_ new: [UInt64]) {
        if keys.isEmpty { keys = Array(repeating: 0, count: Int(Self.capacity)) }
        for key in new {
            keys[Int(position % Self.capacity)] = key
            position += 1
        }
    }

    /// Makes all earlier positions invalid, because any sample may have been repeated.
    mutating func forget() { position += Self.capacity + 1 }

    /// The keys that were added since a position, which is moved to the end; nil if they are not known.
    func read(from start: inout UInt64) -> [UInt64]? {
        guard start <= position, position - start <= keys.count else { return nil }
        return (exchange(&start, with: position)..<position).map { keys[Int($0 % Self.capacity)] }
    }
}
