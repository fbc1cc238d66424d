internal import ClusterInterface
internal import HeadStorage
internal import MetricsModel

/// Limits on the series of one tenant in this ingester; checked for new series only.
///
/// A cluster-wide limit is divided among the ingesters of the tenant's shard.
struct SeriesLimits {
    /// The maximum number of series of the tenant; `Int.max` for no limit.
    private let ofTenant: Int
    /// The maximum number of series of each metric; `Int.max` for no limit.
    private let ofMetric: Int
    private let labelSets: LabelSetLimits
    private let share: RingShare

    init(_ limits: TenantLimits, share: RingShare) {
        let share = share.inShard(size: limits.ingestionTenantShardSize)
        ofTenant = limits.series(with: share)
        ofMetric = limits.seriesPerMetric(with: share)
        labelSets = limits.labelSetLimits
        self.share = share
    }

    /// No limits.
    static let none = Self(TenantLimits(), share: RingShare())

    /// Why the head refuses every new series, whatever its labels; nil if it may accept some new series.
    func refusal(of head: borrowing Head) -> RefusalReason? {
        head.seriesCount >= ofTenant ? .perTenantSeriesLimit : nil
    }

    /// Why a head does not accept a new series; nil if it does.
    ///
    /// - Parameter key: A canonical series key.
    func refusal(
        ofNew key: UnsafeBufferPointer<UInt8>,
        in head: inout Head
    ) -> RefusalReason? {
        if let refusal = refusal(of: head) { return refusal }
        if ofMetric < .max, head.seriesCount(ofMetricIn: key) >= ofMetric {
            return .perMetricSeriesLimit
        }
        guard !labelSets.sets.isEmpty else { return nil }
        var isFull = false
        head.visitSets(labelSets.sets, of: key) { set, count in
            if count >= share.of(labelSets.maxSeries[set]) { isFull = true }
        }
        return isFull ? .perLabelSetSeriesLimit : nil
    }
}
