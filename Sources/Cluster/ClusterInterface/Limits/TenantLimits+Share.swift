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

    /// Exemplars that an ingester with a share of the cluster keeps.
    public func exemplars(with share: RingShare) -> Int {
        keepsExemplars ? Self.smaller(maxExemplars, share.of(maxGlobalExemplars)) : 0
    }

    /// Series that an ingester with a share of the cluster has in memory; `Int.max` is no limit.
    public func series(with share: RingShare) -> Int {
        Self.smaller(maxSeries, share.of(maxGlobalSeries))
    }

    /// The limit on series per metric for an ingester with a share of the cluster; `Int.max` is no limit.
    public func seriesPerMetric(with share: RingShare) -> Int {
        Self.smaller(maxSeriesPerMetric, share.of(maxGlobalSeriesPerMetric))
    }

    /// Metrics whose metadata an ingester with a share of the cluster keeps; `Int.max` is no limit.
    public func metadata(with share: RingShare) -> Int {
        Self.smaller(maxMetadata, share.of(maxGlobalMetadata))
    }

    /// Metadata entries that an ingester keeps of one metric; `Int.max` is no limit.
    public var metadataPerMetric: Int {
        Self.smaller(maxMetadataPerMetric, maxGlobalMetadataPerMetric)
    }

    /// The smaller of two limits, where 0 means unlimited.
    private static func smaller(_ one: Int, _ other: Int) -> Int {
        min(one > 0 ? one : .max, other > 0 ? other : .max)
    }
}
