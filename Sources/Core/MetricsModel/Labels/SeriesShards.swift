/// A subset of the 16 equal shards into which series are divided by the first bits of their fingerprints.
public struct SeriesShards: Sendable, Hashable {
    /// The number of leading fingerprint bits that determine the shard.
    public static let bitCount = 4
    public static let all = SeriesShards(0..<1 << bitCount)

    public let numbers: Range<Int>

    public init(_ numbers: Range<Int>) { self.numbers = numbers }

    @inlinable
    public func contains(_ fingerprint: Fingerprint) -> Bool {
        numbers.contains(Int(truncatingIfNeeded: fingerprint.high &>> UInt64(64 - Self.bitCount)))
    }

    /// Divides these shards into `count` consecutive parts of about equal size, or into fewer parts if there are not
    /// enough shards.
    public func divided(into count: Int) -> [SeriesShards] {
        let count = min(count, numbers.count)
        func start(_ part: Int) -> Int { numbers.lowerBound + numbers.count * part / count }
        return (0..<count).map { SeriesShards(start($0)..<start($0 + 1)) }
    }
}
