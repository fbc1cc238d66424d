/// The former sizes of tenants' shards, each with the time until which it was in force in this process.
///
/// Processes learn of a new size at different times. Queries use a new size at once, but also ask the members of larger
/// former shards as long as those members may hold unflushed samples. Writes switch to the new size later, when all
/// queriers know it.
public struct ShardSizes: Sendable {
    private struct Former {
        var size: Int
        var until: Int64
    }

    /// The maximum number of former sizes per tenant.
    ///
    /// Beyond it, the two oldest entries are merged and keep the larger size.
    static let maximumCount = 16

    /// The former sizes of each tenant's shard, oldest first.
    private var former: [String: [Former]] = [:]

    public init() {}

    /// Notes that a size is no longer in force.
    ///
    /// - Parameter now: Milliseconds of a monotonic clock.
    public mutating func note(_ size: Int, of tenant: String, until now: Int64) {
        var sizes = former[tenant] ?? []
        sizes.append(Former(size: size, until: now))
        if sizes.count > Self.maximumCount {
            sizes[1].size = Self.larger(sizes[0].size, sizes[1].size)
            sizes.removeFirst()
        }
        former[tenant] = sizes
    }

    /// The shard size that was in force at `time`, given the current size `present`; 0 means all ingesters.
    public func size(of tenant: String, at time: Int64, now present: Int) -> Int {
        former[tenant]?.first { $0.until > time }?.size ?? present
    }

    /// The largest shard size that was in force at `time` or later, including the current size `present`; 0 means all
    /// ingesters.
    public func largest(of tenant: String, since time: Int64, now present: Int) -> Int {
        guard let sizes = former[tenant] else { return present }
        return sizes.reduce(present) { $1.until >= time ? Self.larger($0, $1.size) : $0 }
    }

    /// Forgets the sizes that went out of force before `time`.
    public mutating func forget(before time: Int64) {
        guard !former.isEmpty else { return }
        former = former.compactMapValues { sizes in
            let left = sizes.filter { $0.until >= time }
            return left.isEmpty ? nil : left
        }
    }

    /// The larger of two sizes; 0 means all ingesters, and is the largest.
    private static func larger(_ one: Int, _ other: Int) -> Int {
        one == 0 || other == 0 ? 0 : max(one, other)
    }
}
