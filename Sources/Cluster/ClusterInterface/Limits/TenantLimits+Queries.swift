extension TenantLimits {
    /// The limits on queries and their responses, and on retention.
    static let queryLimits: [LimitDefinition] = [
        LimitDefinition(
            "promqlFeatures",
            .words(
                \.promqlFeatures,
                of: [
                    "promql-experimental-functions", "promql-duration-expr",
                    "promql-extended-range-selectors", "promql-binop-fill-modifiers",
                    "promql-delayed-name-removal", "type-and-unit-labels", "use-start-timestamps",
                ]
            ),
            usedBy: [.querier],
            """
            Prometheus feature flags that are enabled for queries. With no flags, PromQL behaves as in a default \
            Prometheus 3.14. A query over several tenants uses only the flags that are enabled for all of them.
            """
        ),
        LimitDefinition(
            "retention",
            .duration(\.retentionMilliseconds, .zero ... .days(36_500)),
            usedBy: [.querier],
            externalName: "compactor_blocks_retention_period",
            isUnlimitedAtZero: true,
            """
            How long samples are kept; 0 keeps them for ever. Series that match a rule in `retentionRules` are kept \
            for that rule's period instead.
            """
        ),
        LimitDefinition(
            "retentionRules",
            .words(\.retentionSelectors, of: []),
            usedBy: [.querier],
            """
            Rules that override `retention`, with a shorter or longer period, for the series that match a selector. \
            The first matching rule applies. See [docs/operation/retention.md](../operation/retention.md).
            """
        ),
        LimitDefinition(
            "retentionChangeDelay",
            .duration(\.retentionChangeDelayMilliseconds, .zero ... .days(30)),
            usedBy: [.querier],
            """
            How long you have to undo a change of `retention` or `retentionRules`. A shorter retention hides samples \
            from queries at once, but compaction deletes them only after this delay.
            """
        ),
        LimitDefinition(
            "maxQueryLookback",
            .duration(\.maxQueryLookbackMilliseconds, .zero ... .days(36_500)),
            usedBy: [.querier],
            isUnlimitedAtZero: true,
            """
            How far back queries reach. Older samples are left out of results, and queries that \
            ask for such samples get a warning. 0 is no limit.
            """
        ),
        LimitDefinition(
            "maxQueryLength",
            .duration(\.maxQueryLengthMilliseconds, .zero ... .days(36_500)),
            usedBy: [.querier],
            // This is Mimir's name for the limit.
            otherNames: ["max_total_query_length"],
            isUnlimitedAtZero: true,
            """
            Longest time from the first to the last step of a range query; longer queries fail with status 422. For \
            series and label requests, Engram instead shortens the range to its most recent part, and returns a \
            warning. 0 is no limit.
            """
        ),
        LimitDefinition(
            "maxFetchedSeriesPerQuery",
            .number(\.maxFetchedSeriesPerQuery, 0...1_000_000_000),
            usedBy: [.querier],
            isUnlimitedAtZero: true,
            "Maximum number of series that one query may read; beyond it, the query fails with status 422. 0 is "
                + "no limit."
        ),
        LimitDefinition(
            "maxSamplesPerQuery",
            .number(\.maxSamplesPerQuery, 0...1_000_000_000_000),
            usedBy: [.querier],
            isUnlimitedAtZero: true,
            """
            Maximum number of samples that one query may read. If the query reads part of a chunk, all samples of that \
            chunk count. A query that exceeds the limit fails with status 422. 0 is no limit, but `querier.maxSamples` \
            still applies.
            """
        ),
        LimitDefinition(
            "maxPointsPerSeries",
            .number(\.maxPointsPerSeries, 1...1_000_000),
            usedBy: [.querier],
            "Maximum number of steps of a range query; beyond it, the query fails with status 400."
        ),
        LimitDefinition(
            "maxQueryResponseSize",
            .number(\.maxQueryResponseSize, 0...1_000_000_000_000),
            usedBy: [.querier],
            isUnlimitedAtZero: true,
            "Maximum size of a response before compression; beyond it, the query fails with status 422. 0 is no limit."
        ),
        LimitDefinition(
            "maxConcurrentQueries",
            .number(\.maxConcurrentQueries, 0...100_000),
            usedBy: [.querier],
            isUnlimitedAtZero: true,
            """
            Maximum number of the tenant's concurrent queries per querier; further ones wait. 0 is no limit, but \
            `querier.maxConcurrent` still applies.
            """
        ),
        LimitDefinition(
            "maxOutstandingRequestsPerTenant",
            .number(\.maxOutstandingRequestsPerTenant, 0...100_000),
            usedBy: [.querier],
            cortexDefault: "100",
            "Maximum number of the tenant's queued queries per querier; further ones fail with status 429."
        ),
        LimitDefinition(
            "queryRejection",
            .queryRejection(\.queryRejection),
            usedBy: [.querier],
            """
            Rules that refuse queries with status 422, or slow them down. A rule matches queries by their text, time \
            range, step, client, dashboard or panel; see \
            [docs/operation/limits.md](../operation/limits.md#refuse-or-slow-down-queries).
            """
        ),
        LimitDefinition(
            "blockReads",
            .boolean(\.blockReads),
            usedBy: [.querier],
            "Whether all queries of the tenant fail with status 422, including the queries of its rules."
        ),
        LimitDefinition(
            "recordServices",
            .boolean(\.recordServices),
            usedBy: [.querier],
            """
            Whether Engram [records the traffic](../guides/mesh.md#recordings-and-alerts) of the tenant's Istio mesh, \
            and alerts on failing and slow workloads. The recordings aggregate Istio's metrics, starting with the \
            oldest stored samples.
            """
        ),
        LimitDefinition(
            "tenantWeight",
            .number(\.tenantWeight, 1...1000),
            usedBy: [.distributor, .ingester, .querier],
            """
            The tenant's weight when tenants compete for CPU, memory and concurrent requests. A tenant with weight 3 \
            gets three times as much as a tenant with weight 1.
            """
        ),
    ]
}
