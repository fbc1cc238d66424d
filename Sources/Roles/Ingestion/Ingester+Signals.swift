public import ClusterInterface
internal import HeadStorage
internal import MetricsModel
internal import Synchronization

/// Early warning signals for operators, computed on demand.
extension Ingester {
    /// How much each tenant uses of its limits on the number of series in memory.
    public var limitUsage: [LimitUsage] {
        let share = heads.ringShare.withLock { $0 }
        return heads.unordered.flatMap { head in
            let limits = limits.limits(for: head.tenant)
            let count = Double(head.state.withReadLock { $0.head.seriesCount })
            let own = share.inShard(size: limits.ingestionTenantShardSize)
            return [
                ("max_series_per_user", limits.maxSeries),
                ("max_global_series_per_user", own.of(limits.maxGlobalSeries)),
            ].filter { $0.1 > 0 }.map {
                LimitUsage(tenant: head.tenant, limit: $0.0, ratio: count / Double($0.1))
            }
        }
    }

    /// The earliest time for which this ingester may hold samples that are not yet stored in a block.
    ///
    /// The time is in milliseconds since the Unix epoch, and is nil if all samples are stored. A sample that arrives
    /// late counts from its arrival instead of its timestamp, because it could not have been stored any earlier.
    public var unstoredSince: Int64? {
        heads.unordered.compactMap { head in
            head.state.withReadLock { state in
                state.head.oldestWindowNeeded.map { max($0, state.storedThrough) }
            }
        }.min()
    }
}
