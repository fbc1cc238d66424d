extension TenantLimits {
    /// The limits that control the number of series, their placement on ingesters, and their relabelling.
    static let seriesLimits: [LimitDefinition] = [
        LimitDefinition(
            "maxSeries",
            .number(\.maxSeries, 0...1_000_000_000),
            usedBy: [.distributor, .ingester],
            externalName: "max_series_per_user",
            isUnlimitedAtZero: true,
            isForEachIngester: true,
            refusals: ["per_user_series_limit"],
            cortexDefault: "5000000",
            """
            Maximum number of in-memory series per ingester; 0 is no limit. At the limit, samples of new series are \
            refused, but existing series still accept samples. Series leave memory some hours after their last sample.
            """
        ),
        LimitDefinition(
            "maxGlobalSeries",
            .number(\.maxGlobalSeries, 0...1_000_000_000),
            usedBy: [.distributor, .ingester],
            externalName: "max_global_series_per_user",
            isUnlimitedAtZero: true,
            refusals: ["per_user_series_limit"],
            """
            Maximum number of in-memory series across all ingesters, replicas counted once; 0 is no limit. The limit \
            is divided among the ingesters.
            """
        ),
        LimitDefinition(
            "maxSeriesPerMetric",
            .number(\.maxSeriesPerMetric, 0...1_000_000_000),
            usedBy: [.distributor, .ingester],
            isUnlimitedAtZero: true,
            isForEachIngester: true,
            refusals: ["per_metric_series_limit"],
            cortexDefault: "50000",
            "Maximum number of in-memory series of one metric per ingester; 0 is no limit."
        ),
        LimitDefinition(
            "maxGlobalSeriesPerMetric",
            .number(\.maxGlobalSeriesPerMetric, 0...1_000_000_000),
            usedBy: [.distributor, .ingester],
            isUnlimitedAtZero: true,
            refusals: ["per_metric_series_limit"],
            "Maximum number of in-memory series of one metric across all ingesters; 0 is no limit."
        ),
        LimitDefinition(
            "ingestionTenantShardSize",
            .number(\.ingestionTenantShardSize, 0...100_000),
            usedBy: [.distributor, .ingester, .querier],
            """
            Number of ingesters that store the tenant's series (shuffle sharding); 0 uses all ingesters. The number is \
            rounded up so that it divides evenly among the zones and is at least `ring.replicationFactor`. All \
            processes of a cluster must use the same value, so change it in the overrides file; see \
            docs/operation/limits.md.
            """
        ),
        LimitDefinition(
            "limitsPerLabelSet",
            .labelSetLimits(\.labelSetLimits),
            usedBy: [.distributor, .ingester],
            refusals: ["per_labelset_series_limit"],
            """
            Maximum number of in-memory series with given labels, across all ingesters. A series counts towards every \
            entry whose `label_set` it matches. An entry with an empty `label_set` limits the series that match no \
            other entry.
            """
        ),
        LimitDefinition(
            "dropLabels",
            .labelNames(\.dropLabels),
            usedBy: [.distributor],
            "Labels that are removed from all series, after `limits.metricRelabelConfigs` has been applied."
        ),
        LimitDefinition(
            "metricRelabelConfigs",
            .relabelRules(\.metricRelabelConfigs),
            usedBy: [.distributor],
            refusals: ["relabel_configuration"],
            """
            Rules in the form of Prometheus' `relabel_config` that change the labels of series, or drop series, before \
            they are validated. Dropped samples are counted as discarded, but the sender gets no error.
            """
        ),
    ]
}
