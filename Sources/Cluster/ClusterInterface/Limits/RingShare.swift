internal import HashRing

/// The share of a tenant's series that one ingester holds, according to that ingester's view of the ring.
///
/// The calculation assumes that series are spread evenly, and that each series has `replicationFactor` copies.
public struct RingShare: Sendable, Equatable {
    /// The number of ingesters that accept writes, including this one.
    public var ingesterCount: Int
    /// Copies of each series.
    public var replicationFactor: Int

    /// The number of zones that these ingesters are in.
    public var zoneCount: Int

    /// Creates a share; the default arguments describe a single ingester that holds all series.
    public init(ingesterCount: Int = 1, replicationFactor: Int = 1, zoneCount: Int = 1) {
        self.ingesterCount = ingesterCount
        self.replicationFactor = replicationFactor
        self.zoneCount = zoneCount
    }

    /// Returns the share that an ingester holds if the tenant's series are spread over a shard only.
    ///
    /// - Parameter size: The number of ingesters in the tenant's shard; 0 means all ingesters.
    public func inShard(size: Int) -> RingShare {
        guard size > 0 else { return self }
        let count = ShuffleShard.count(
            size: size,
            replicationFactor: replicationFactor,
            zoneCount: max(1, zoneCount)
        )
        var share = self
        share.ingesterCount = min(ingesterCount, count)
        return share
    }

    /// This ingester's share of a limit for the whole cluster, rounded up.
    public func of(_ global: Int) -> Int {
        // With no more ingesters than replicas, each ingester has all series.
        guard ingesterCount > replicationFactor, replicationFactor > 0 else { return global }
        let (copies, isOverflow) = global.multipliedReportingOverflow(by: replicationFactor)
        guard !isOverflow else { return global }
        return copies / ingesterCount + (copies % ingesterCount > 0 ? 1 : 0)
    }
}
