public import ClusterInterface
public import MetricsModel

/// Reads that need no PromQL evaluation; each delegates to a reader type, which can also return warnings.
extension Querier {
    package var lists: ListReader { ListReader(gate: gate) }

    package var cardinality: CardinalityReader { CardinalityReader(gate: gate) }

    /// Label sets that match any of the selectors and have samples in the range, sorted.
    ///
    /// - Parameter partial: If given, the answer may lack samples of ingesters that do not answer.
    public func series(
        of tenants: TenantSet,
        matching selectors: [[LabelMatcher]],
        in range: TimeRange,
        partial: PartialAnswer? = nil
    ) async throws -> [Labels] {
        try await lists.series(
            ListRequest(of: tenants, matching: selectors, in: range, partial: partial)
        ).value
    }

    /// Label names of the series that match any of the selectors, sorted; without selectors, of all series.
    public func labelNames(
        of tenants: TenantSet,
        matching selectors: [[LabelMatcher]],
        in range: TimeRange,
        partial: PartialAnswer? = nil
    ) async throws -> [String] {
        try await lists.labelNames(
            ListRequest(of: tenants, matching: selectors, in: range, partial: partial)
        ).value
    }

    /// Values of one label, sorted.
    public func labelValues(
        _ name: String,
        of tenants: TenantSet,
        matching selectors: [[LabelMatcher]],
        in range: TimeRange,
        partial: PartialAnswer? = nil
    ) async throws -> [String] {
        try await lists.labelValues(
            name,
            ListRequest(of: tenants, matching: selectors, in: range, partial: partial)
        ).value
    }

    /// Exemplars of the series that match any of the selectors, sorted by labels and then by time.
    ///
    /// - Parameter selectors: Without any, the answer is empty.
    /// - Throws: ``QueryError``.
    public func exemplars(
        of tenants: TenantSet,
        matching selectors: [[LabelMatcher]],
        in range: TimeRange
    ) async throws -> [SelectedExemplars] {
        try await lists.exemplars(ListRequest(of: tenants, matching: selectors, in: range)).value
    }

    /// The metadata of one metric or of all metrics, keyed by metric name.
    ///
    /// A metric has several entries if clients or tenants have sent different metadata for it.
    ///
    /// - Parameters:
    ///   - metric: The name of the metric; nil selects all metrics.
    ///   - range: Blocks contribute their metadata only if they have samples in this range.
    /// - Throws: ``QueryError``.
    public func metadata(
        of tenants: TenantSet,
        metric: String?,
        in range: TimeRange
    ) async throws -> [(name: String, entries: [MetricMetadata])] {
        try await lists.metadata(of: tenants, metric: metric, in: range)
    }

    /// Statistics of the series in a range.
    ///
    /// - Parameters:
    ///   - matchers: A series has to match all of them; an empty list selects every series.
    ///   - limit: The maximum number of entries of each ranking.
    /// - Throws: ``QueryError``.
    public func seriesStatistics(
        of tenants: TenantSet,
        matching matchers: [LabelMatcher] = [],
        in range: TimeRange,
        limit: Int
    ) async throws -> SeriesStatistics {
        try await cardinality.seriesStatistics(
            of: tenants,
            matching: matchers,
            in: range,
            limit: limit
        ).value
    }

    /// The number of values of each label.
    ///
    /// - Parameter limit: The maximum number of names in the list; totals include all names.
    /// - Throws: ``QueryError``.
    public func labelNameCounts(
        of tenants: TenantSet,
        matching matchers: [LabelMatcher],
        in range: TimeRange,
        limit: Int
    ) async throws -> LabelNameCounts {
        try await cardinality.labelNameCounts(
            of: tenants,
            matching: matchers,
            in: range,
            limit: limit
        ).value
    }

    /// The number of series for each value of some labels.
    ///
    /// - Parameter limit: The maximum number of values listed per label; counts include all values.
    /// - Throws: ``QueryError``.
    public func labelValueCounts(
        _ names: [String],
        of tenants: TenantSet,
        matching matchers: [LabelMatcher],
        in range: TimeRange,
        limit: Int
    ) async throws -> LabelValueCounts {
        try await cardinality.labelValueCounts(
            names,
            of: tenants,
            matching: matchers,
            in: range,
            limit: limit
        ).value
    }

    /// Label sets of the matching series that have samples in the range, sorted.
    ///
    /// - Throws: ``QueryError``.
    public func countedLabels(
        of tenants: TenantSet,
        matching matchers: [LabelMatcher],
        in range: TimeRange
    ) async throws -> [Labels] {
        try await cardinality.countedLabels(of: tenants, matching: matchers, in: range).value
    }

    /// Counts what a deletion would remove, without removing anything.
    ///
    /// - Parameter selectors: A series counts once if any of them matches.
    /// - Throws: ``QueryError``.
    public func preview(
        of tenant: TenantID,
        matching selectors: [[LabelMatcher]],
        in range: TimeRange
    ) async throws -> DeletionPreview {
        try await DeletionPreview(of: tenant, matching: selectors, in: range, through: gate)
    }

    /// The usual time between two samples of a series, in milliseconds; nil without recent samples.
    ///
    /// - Parameter now: Milliseconds since the Unix epoch.
    /// - Throws: ``QueryError``.
    package func scrapeInterval(of tenants: TenantSet, at now: Int64) async throws -> Int64? {
        try await ScrapeInterval(gate: gate).find(of: tenants, at: now)
    }
}
