public import MetricsModel

/// All limits of one tenant, such as those on writes, queries, rules and retention.
///
/// To add a limit, write a property with its default here, and an entry in one of the lists that make up
/// ``definitions``. Then enforce the limit in the role that needs it.
public struct TenantLimits: Sendable, Equatable {
    /// The maximum number of labels per series, `__name__` included.
    public var maxLabelNamesPerSeries = 60
    /// The maximum length of a label name, in bytes.
    public var maxLabelNameLength = 1024
    /// The maximum length of a label value or metric name, in bytes.
    public var maxLabelValueLength = 2048
    /// The maximum total size of a series' label names and values, in bytes; 0 is no limit.
    public var maxLabelsSize = 0
    /// The out-of-order window; 0 refuses every out-of-order sample.
    public var lateWindowMilliseconds: Int64 = 86_400_000
    /// Samples older than this are refused, even if they are in order; 0 is no limit.
    public var maxSampleAgeMilliseconds: Int64 = 0
    /// Samples further in the future than this are refused.
    public var creationGracePeriodMilliseconds: Int64 = 600_000
    /// The names of the enabled PromQL feature flags, without duplicates.
    public var promqlFeatures: [String] = []
    /// How long samples are kept; 0 keeps them for ever.
    public var retentionMilliseconds: Int64 = 0
    /// Retention periods for selected series; the first rule that matches decides.
    package var retentionRules: [RetentionRule] = []
    /// How long a changed retention has to be in force before compaction removes samples according to it.
    public var retentionChangeDelayMilliseconds: Int64 = 86_400_000
    /// How far back queries may reach; 0 is no limit.
    public var maxQueryLookbackMilliseconds: Int64 = 0
    /// The maximum time from the first to the last step of a range query; 0 is no limit.
    public var maxQueryLengthMilliseconds: Int64 = 0
    /// The maximum number of series that one query reads; 0 is no limit.
    public var maxFetchedSeriesPerQuery = 0
    /// The maximum number of samples that one query reads; 0 is no limit.
    public var maxSamplesPerQuery = 0
    /// The maximum number of steps of a range query.
    public var maxPointsPerSeries = 11_000
    /// The maximum size of a response before compression, in bytes; 0 is no limit.
    public var maxQueryResponseSize = 0
    /// The maximum number of concurrent queries per querier; with 0, only the limit of the process applies.
    public var maxConcurrentQueries = 0
    /// The maximum number of queued queries per querier.
    public var maxOutstandingRequestsPerTenant = 200
    /// Queries that are refused or slowed down.
    public var queryRejection = QueryRejection()
    /// Whether all queries are refused, including those of the tenant's rules.
    public var blockReads = false
    /// Whether Engram records traffic metrics for the tenant's Istio mesh, and alerts on failing and slow workloads.
    package var recordServices = false
    /// The tenant's share of common resources, relative to a tenant with weight 1.
    public var tenantWeight = 1
    /// The maximum number of exemplars that each ingester keeps in memory.
    public var maxExemplars = 100_000
    /// The maximum number of in-memory exemplars in the cluster, replicas counted once.
    ///
    /// If both this limit and ``maxExemplars`` are 0, no exemplars are kept.
    public var maxGlobalExemplars = 0
    /// The maximum number of metrics with metadata per ingester; 0 is no limit.
    public var maxMetadata = 8000
    /// The maximum number of metrics with metadata in the cluster, replicas counted once; 0 is no limit.
    public var maxGlobalMetadata = 0
    /// The maximum number of distinct metadata entries per metric on each ingester; 0 is no limit.
    public var maxMetadataPerMetric = 10
    /// A second limit with the same effect as ``maxMetadataPerMetric``; 0 is no limit.
    ///
    /// The smaller of the two limits applies. A cluster-wide limit equals a per-ingester limit here, because all
    /// metadata of a metric goes to the same ingesters.
    public var maxGlobalMetadataPerMetric = 0
    /// The maximum length of a metadata entry's name, help or unit, in bytes.
    public var maxMetadataLength = 1024
    /// The maximum number of samples per second; 0 is no limit.
    public var ingestionRate = 0
    /// The number of samples accepted in one burst; 0 means twice ``ingestionRate``.
    public var ingestionBurstSize = 0
    /// Whether ``ingestionRate`` is divided among all distributors; otherwise each distributor accepts the full rate.
    public var sharesIngestionRate = true
    /// Whether all writes are refused.
    public var blockWrites = false
    /// The maximum number of in-memory series per ingester; 0 is no limit.
    ///
    /// Like all series limits, it refuses only new series.
    public var maxSeries = 0
    /// The maximum number of in-memory series in the whole cluster; 0 is no limit.
    public var maxGlobalSeries = 0
    /// The maximum number of in-memory series of one metric per ingester; 0 is no limit.
    public var maxSeriesPerMetric = 0
    /// The maximum number of in-memory series of one metric in the whole cluster; 0 is no limit.
    public var maxGlobalSeriesPerMetric = 0
    /// The limits on the number of series with certain labels.
    public var labelSetLimits = LabelSetLimits()
    /// The number of ingesters in the tenant's shard; 0 means all ingesters.
    public var ingestionTenantShardSize = 0
    /// The relabelling that is applied to series before validation; nil if there is none.
    public var relabeling: Relabeling?
    /// Whether HA deduplication is on, so that only the samples of each cluster's elected HA replica are stored.
    public var acceptHASamples = false
    /// The label that names the cluster of an HA replica.
    public var haClusterLabel = "cluster"
    /// The label that names the HA replica; this label is removed before the series are stored.
    public var haReplicaLabel = "__replica__"
    /// The maximum number of HA clusters; 0 is no limit.
    public var haMaxClusters = 0
    /// The maximum number of rule groups; 0 is no limit.
    public var maxRuleGroups = 0
    /// The maximum number of rules per group; 0 is no limit.
    public var maxRulesPerRuleGroup = 0
    /// Labels that are added to the tenant's alerts, unless an alert already has a label with the same name.
    public var externalLabels = Labels.empty
    /// The shortest interval of a rule group.
    public var minRuleEvaluationIntervalMilliseconds: Int64 = 0
    /// The maximum number of series or alerts that one rule produces; 0 is no limit.
    public var maxRuleEvaluationResults = 0
    /// Whether rules may read the data of other tenants.
    public var allowsRuleFederation = false
    /// How metrics of OpenTelemetry become series.
    package var otlp = OTLPLimits()

    public init() {}
}

extension TenantLimits {
    /// Every limit, in the order in which the configuration and the documents list them.
    public static let definitions: [LimitDefinition] =
        sampleLimits + seriesLimits + queryLimits + haLimits + ruleLimits + otlpLimits
}

extension Duration {
    static func days(_ count: Int) -> Duration { .seconds(count * 86_400) }
}
