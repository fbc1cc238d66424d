internal import CHashing

/// The 128-bit identifier of one series of one tenant.
///
/// It is the XXH3-128 of the series key (``Labels/key``), seeded with the XXH3-64 of the tenant's name. This
/// computation must never change, because stored digests and all other processes depend on it; a golden test checks it.
///
/// Two series of one tenant have the same fingerprint with a probability of 2⁻¹²⁸. Among a billion series, the
/// probability of any collision is about 10⁻²¹.
public struct Fingerprint: Sendable, Hashable, Comparable, BitwiseCopyable {
    // Network messages carry a fingerprint as a copy of its bytes in memory, so the order of these two fields must not
    // change.
    public var high: UInt64
    public var low: UInt64

    public init(high: UInt64, low: UInt64) {
        self.high = high
        self.low = low
    }

    /// Hashes a series key without copying it; about 20 ns for 264 bytes.
    public init(seed: TenantSeed, key: UnsafeRawBufferPointer) {
        let hash = engram_xxh3_128_with_seed(key.baseAddress, key.count, seed.value)
        self.init(high: hash.high, low: hash.low)
    }

    public init(seed: TenantSeed, labels: Labels) {
        self = labels.key.withUnsafeBytes { Fingerprint(seed: seed, key: $0) }
    }

    /// The position of the series on the hash ring, which is the top 32 bits of the fingerprint.
    ///
    /// The token therefore depends on all labels of the series.
    public var token: UInt32 { UInt32(truncatingIfNeeded: high &>> 32) }

    public static func < (left: Fingerprint, right: Fingerprint) -> Bool {
        left.high != right.high ? left.high < right.high : left.low < right.low
    }

    /// Hashes only the low half, because its bits are already a good hash.
    public func hash(into hasher: inout Hasher) { hasher.combine(low) }
}

/// The hash of a tenant's name that seeds the fingerprints of its series; computed once for each request.
public struct TenantSeed: Sendable, Hashable {
    public let value: UInt64

    public init(_ tenant: TenantID) {
        var name = tenant.name
        value = name.withUTF8 { engram_xxh3_64($0.baseAddress, $0.count) }
    }
}
