/// The members that hold one series, as indexes in the ring's list of members, in ring order.
///
/// It has a fixed size, so that finding the replicas of a series allocates nothing.
public struct ReplicaSet: Sendable, Hashable {
    /// The highest replication factor.
    public static let maximumCount = 8

    private var positions = SIMD8<UInt32>(repeating: .max)
    public private(set) var count = 0

    public init() {}

    public init(_ members: some Sequence<Int>) {
        for member in members { append(member) }
    }

    public subscript(index: Int) -> Int {
        precondition(index < count, "replica \(index) of \(count)")
        return Int(positions[index])
    }

    public func contains(_ member: Int) -> Bool {
        // Comparing all slots is safe, because unused slots hold an index that no member has.
        any(positions .== SIMD8(repeating: UInt32(member)))
    }

    /// A hash that is equal for equal sets, and cheaper than a `Hasher`.
    public var mixedBits: UInt64 {
        var bits: UInt64 = 0
        for index in 0..<count { bits = (bits ^ UInt64(positions[index])) &* 0x9e37_79b9_7f4a_7c15 }
        return bits ^ bits >> 32
    }

    mutating func append(_ member: Int) {
        precondition(count < Self.maximumCount, "more than \(Self.maximumCount) replicas")
        positions[count] = UInt32(member)
        count += 1
    }
}

extension ReplicaSet: RandomAccessCollection {
    public var startIndex: Int { 0 }
    public var endIndex: Int { count }
}

/// The number of replicas that have to respond to a write or a read.
public struct Quorum: Sendable, Equatable {
    public let replicationFactor: Int

    /// - Parameter replicationFactor: 1 to ``ReplicaSet/maximumCount``.
    public init(replicationFactor: Int) {
        precondition(
            (1...ReplicaSet.maximumCount).contains(replicationFactor),
            "replication factor \(replicationFactor)"
        )
        self.replicationFactor = replicationFactor
    }

    /// The number of failure domains that have to acknowledge a write.
    ///
    /// With an odd replication factor, any two quorums of a series share a member.
    public var write: Int { replicationFactor / 2 + 1 }

    /// The number of failure domains that may be missing in a read without losing an acknowledged sample.
    public var missingReadsTolerated: Int { write - 1 }
}
