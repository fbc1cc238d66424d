/// Decides when a process may write, and how long its queries may rely on tenant shards.
///
/// Once per interval, in a *round*, the process compares its shard sizes with those of the other processes. Its queries
/// rely on the result for two intervals. If no new round succeeds in that time, its queries go to all ingesters.
///
/// A process whose sizes differ from those of the other processes waits two intervals before it writes. By then, every
/// querier either has noticed the difference or has only an expired comparison. In both cases the querier asks all
/// ingesters.
package struct ShardRounds {
    /// The number of rounds for which a process's ``TenantShards/digest`` stays in the store.
    package static let leaseRounds = 8

    /// Whether the process may write.
    ///
    /// Once true, it stays true, because ``TenantShards`` itself delays later changes of shard sizes.
    package private(set) var mayWrite = false
    /// The uptime until which queries may rely on tenant shards.
    ///
    /// Until then, no other process can begin to write with different shard sizes without this process knowing about
    /// it.
    package private(set) var trustedUntil = Int64.min
    /// Milliseconds between two rounds.
    private let interval: Int64
    private var announcedAt: Int64?
    /// The digest of shard sizes that this process has written to the store, and the number of rounds since then.
    private var lease: (digest: String, age: Int)?
    private var differingRounds = 0
    /// The number of rounds that must still succeed after a store outage before ``trustedUntil`` advances again.
    ///
    /// This gives other processes time to announce their shard sizes.
    private var doubtfulRounds = 0

    package init(interval: Int64) { self.interval = interval }

    /// Whether the shard sizes of other processes have differed for longer than they do during an ordinary change.
    ///
    /// An ordinary change takes some rounds to reach all processes, and the digest of the old sizes then has to expire
    /// in the store.
    package var isDifferenceLasting: Bool { differingRounds > Self.leaseRounds + 2 }

    package func mustRenew(_ digest: String) -> Bool {
        lease.map { $0.digest != digest || $0.age >= Self.leaseRounds / 2 } ?? true
    }

    /// - Parameter differs: Whether another process uses different shard sizes; nil if the store is unavailable.
    package mutating func record(_ digest: String, differs: Bool?, during time: ClosedRange<Int64>)
    {
        guard let differs else {
            // Allow writes during an outage of the store. Queriers cannot compare shard sizes then either, so they
            // query all ingesters, and find the samples whichever shard size was used to write them.
            (mayWrite, lease, doubtfulRounds, trustedUntil) = (true, nil, 2, .min)
            return
        }
        if mustRenew(digest) { lease = (digest, 0) }
        lease?.age += 1
        let since = announcedAt ?? time.upperBound
        announcedAt = since
        mayWrite = mayWrite || !differs || time.upperBound > since + 2 * interval
        differingRounds = differs ? differingRounds + 1 : 0
        if doubtfulRounds == 0 { trustedUntil = time.lowerBound + 2 * interval }
        doubtfulRounds = max(0, doubtfulRounds - 1)
    }
}
