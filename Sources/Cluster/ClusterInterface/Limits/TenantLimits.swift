public import MetricsModel

/// The limits of one tenant, for all paths that its data takes.
///
/// To add a limit, write a property with its default here, and an entry in one of the files whose lists ``definitions``
/// has. Then apply it where it belongs.
public struct TenantLimits: Sendable, Equatable {
    /// Labels of a series, `__name__` included.
    public var maxLabelNamesPerSeries = 60
    /// Bytes of a label's name.
    public var maxLabelNameLength = 1024
    /// Bytes of a label's value, the metric's name included.
    public var maxLabelValueLength = 2048
    /// Bytes of all names and values of a series together; 0 is no limit.
    public var maxLabelsSize = 0
    /// The out-of-order window; 0 refuses every out-of-order sample.
    public var lateWindowMilliseconds: Int64 = 86_400_000
    /// Samples older than this are refused, even if they are in order; 0 is no limit.
    public var maxSampleAgeMilliseconds: Int64 = 0
    /// Samples further in the future than this are refused.
    public var creationGracePeriodMilliseconds: Int64 = 600_000
    /// Names of the feature flags of PromQL that are on, each once.
    public var promqlFeatures: [String] = []
    /// How long samples are kept; 0 keeps them for ever.
    public var retentionMilliseconds: Int64 = 0
    /// Other periods for some series; the first rule that matches decides.
    package var retentionRules: [RetentionRule] = []
    /// How long a change of the retention waits before it removes bytes.
    public var retentionChangeDelayMilliseconds: Int64 = 86_400_000
    /// How far back queries reach; for this and the next two, 0 is no limit.
    public var maxQueryLookbackMilliseconds: Int64 = 0
    /// The time from the first to the last step of a range query.
    public var maxQueryLengthMilliseconds: Int64 = 0
    /// Series that one query reads.
    public var maxFetchedSeriesPerQuery = 0
    /// Samples that one query reads; 0 is no limit.
    public var maxSamplesPerQuery = 0
    /// Steps of a range query.
    public var maxPointsPerSeries = 11_000
    /// Bytes of an answer before it is compressed; 0 is no limit.
    public var maxQueryResponseSize = 0
    /// Queries that one querier runs at the same time; 0 is no limit but that of the process.
    public var maxConcurrentQueries = 0
    /// Queries that wait in one querier.
    public var maxOutstandingRequestsPerTenant = 200
    /// Queries that are refused or slowed down.
    public var queryRejection = QueryRejection()
    /// Whether all queries are refused, those of the tenant's rules too.
    public var blockReads = false
    /// Whether the traffic of the tenant's mesh is recorded, and has alerts.
    package var recordServices = false
    /// The tenant's share of common resources, relative to a tenant with weight 1.
    public var tenantWeight = 1
    /// Exemplars that each ingester keeps in memory.
    public var maxExemplars = 100_000
    /// Exemplars that all ingesters keep in memory, replicas counted once; with 0 here and above, none are kept.
    public var maxGlobalExemplars = 0
    /// Metrics whose metadata each ingester keeps; for this and the next three, 0 is no limit.
    public var maxMetadata = 8000
    /// Metrics whose metadata all ingesters keep, replicas counted once.
    public var maxGlobalMetadata = 0
    /// Different metadata entries that each ingester keeps of one metric.
    public var maxMetadataPerMetric = 10
    /// Another name for the limit above, as a metric's metadata is always on the same ingesters; the smaller one counts.
    public var maxGlobalMetadataPerMetric = 0
    /// Bytes of a metadata entry's name, help or unit.
    public var maxMetadataLength = 1024
    /// Samples in a second; 0 is no limit.
    public var ingestionRate = 0
    /// Samples accepted at once after a pause; 0 is the rate of two seconds.
    public var ingestionBurstSize = 0
    /// Whether all distributors share the rate; otherwise each accepts the whole of it.
    public var sharesIngestionRate = true
    /// Whether all writes are refused.
    public var blockWrites = false
    /// Series in memory of each ingester; for this and the next three, 0 is no limit, and only new series are refused.
    public var maxSeries = 0
    /// Series in the whole cluster.
    public var maxGlobalSeries = 0
    /// Series of one metric in memory of each ingester.
    public var maxSeriesPerMetric = 0
    /// Series of one metric in the whole cluster.
    public var maxGlobalSeriesPerMetric = 0
    /// The limits on the number of series with certain labels.
    public var labelSetLimits = LabelSetLimits()
    /// Ingesters in the tenant's shard; 0 is all.
    public var ingestionTenantShardSize = 0
    /// The relabelling that is applied to series before validation; nil if there is none.
    public var relabeling: Relabeling?
    /// Whether HA deduplication is on: of the replicas of a cluster, only the elected one's samples are stored.
    public var acceptHASamples = false
    /// The label that names the cluster of an HA replica.
    public var haClusterLabel = "cluster"
    /// The label that names the HA replica; it is removed.
    public var haReplicaLabel = "__replica__"
    /// Clusters with HA replicas; 0 is no limit.
    public var haMaxClusters = 0
    /// Rule groups; 0 is no limit.
    public var maxRuleGroups = 0
    /// Rules in one group; 0 is no limit.
    public var maxRulesPerRuleGroup = 0
    /// Labels that the tenant's alerts get unless they have them.
    public var externalLabels = Labels.empty
    /// The shortest interval of a rule group.
    public var minRuleEvaluationIntervalMilliseconds: Int64 = 0
    /// Series or alerts of one rule; 0 is no limit.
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
