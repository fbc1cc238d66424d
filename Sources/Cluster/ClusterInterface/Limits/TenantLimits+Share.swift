/// What the limits of a tenant mean for one ingester.
extension TenantLimits {
    /// Whether any ingester keeps exemplars.
    public var keepsExemplars: Bool {
        get { maxExemplars > 0 || maxGlobalExemplars > 0 }
        @available(*, deprecated, message: "set maxExemplars")
        set {
            maxExemplars = newValue ? max(1, maxExemplars) : 0
            if !newValue { maxGlobalExemplars = 0 }
        }
    }

    /// The maximum number of exemplars on an ingester with the given share of the cluster.
    public func exemplars(with share: RingShare) -> Int {
        keepsExemplars
            ? Self.smaller(
                maxExemplars,
                share.inShard(size: ingestionTenantShardSize).of(maxGlobalExemplars)
            ) : 0
    }

    /// The limit on in-memory series for an ingester with a share of the cluster; `Int.max` is no limit.
    public func series(with share: RingShare) -> Int {
        Self.smaller(maxSeries, share.of(maxGlobalSeries))
    }

    /// The limit on series per metric for an ingester with a share of the cluster; `Int.max` is no limit.
    public func seriesPerMetric(with share: RingShare) -> Int {
        Self.smaller(maxSeriesPerMetric, share.of(maxGlobalSeriesPerMetric))
    }

    /// The limit on metrics with metadata for an ingester with a share of the cluster; `Int.max` is no limit.
    public func metadata(with share: RingShare) -> Int {
        Self.smaller(
            maxMetadata,
            share.inShard(size: ingestionTenantShardSize).of(maxGlobalMetadata)
        )
    }

    /// The maximum number of metadata entries per metric on an ingester; `Int.max` is no limit.
    public var metadataPerMetric: Int {
        Self.smaller(maxMetadataPerMetric, maxGlobalMetadataPerMetric)
    }

    /// The smaller of two limits, where 0 means unlimited.
    private static func smaller(_ one: Int, _ other: Int) -> Int {
        min(one > 0 ? one : .max, other > 0 ? other : .max)
    }
}
