package import ClusterInterface
package import Compaction
package import MetricsModel

/// The settings for what an import takes from its source, and how it stores it.
package struct ImportSettings: Sendable {
    /// The tenant to import into.
    ///
    /// If the source contains tenants of its own, only the data of this tenant is imported.
    package var tenant: TenantID?
    /// The tenant that servers use for all requests if multi-tenancy is off; it is also the default for ``tenant``.
    package var defaultTenant: TenantID?
    package var range = TimeRange.all
    /// The selectors of the series to import; an empty list selects all series.
    ///
    /// A series is imported if its labels, including external labels, match any of the selectors.
    package var selectors: [[LabelMatcher]] = []
    /// The labels to remove; series that differ only in these labels are merged as HA replicas.
    package var droppedLabels: [String] = []
    /// Labels to add after ``droppedLabels`` are removed; they do not overwrite labels that a series already has.
    package var addedLabels = Labels.empty
    /// Whether to treat the source as an HA replica that only fills gaps in stored series, even if no label is dropped.
    package var fillsGaps = false
    /// Whether to import a series even if its stored samples seem to come from another source, interleaving the two.
    package var interleaves = false
    package var isDryRun = false

    package var limits = LimitsTable()
    /// Throws if a tenant with these limits may not write a series with these labels.
    ///
    /// The import shows the error's description to the user.
    package var checkLabels: @Sendable (Labels, TenantLimits) throws -> Void = { _, _ in }
    /// Makes the ingesters flush all samples of a tenant to blocks, so that the import can see them.
    ///
    /// It returns the time range of each series that remains unflushed in the log of a stopped server.
    package var flushIngesters: @Sendable (TenantID) async throws -> [Fingerprint: TimeRange] = {
        _ in [:]
    }
    /// Returns the matchers of a selector in a deletion request.
    package var parseSelector: @Sendable (String) throws -> [LabelMatcher]
    /// The compactor's settings, from which the import takes the size and compression of blocks, and the settings for
    /// the lease on each day.
    package var compaction = CompactionSettings()
    package var temporaryDirectory: String
    /// The maximum bytes of compressed samples that are sorted in memory; more are spilled to a temporary file.
    package var sortMemory = 32 << 20
    /// The file of the ``ImportJournal``; nil for none.
    package var journalPath: String?
    /// The name of the source in the journal, such as its path.
    ///
    /// It is needed because days of different sources may have the same ``SourceDay/version``.
    package var sourceName = ""

    package init(
        temporaryDirectory: String,
        parseSelector: @escaping @Sendable (String) throws -> [LabelMatcher]
    ) {
        self.temporaryDirectory = temporaryDirectory
        self.parseSelector = parseSelector
    }

    var mergesReplicas: Bool { fillsGaps || !droppedLabels.isEmpty }
}
