public import MetricsModel

/// Statistics of one tenant's data in the memory of ingesters, and of its ingestion rate.
public struct TenantStatistics: Sendable, Equatable {
    public var tenant: TenantID
    public var seriesCount: Int
    /// Series with a sample in the last ``activeTime``.
    public var activeSeriesCount: Int
    /// Samples stored per second, averaged over the last minute or two.
    public var sampleRate: Double
    /// The number of ingesters whose statistics are summed here.
    public var ingesterCount: Int

    /// A series is active for this long after its newest sample, in milliseconds; as in Mimir.
    public static let activeTime: Int64 = 1_200_000

    public init(
        tenant: TenantID,
        seriesCount: Int = 0,
        activeSeriesCount: Int = 0,
        sampleRate: Double = 0,
        ingesterCount: Int = 0
    ) {
        self.tenant = tenant
        self.seriesCount = seriesCount
        self.activeSeriesCount = activeSeriesCount
        self.sampleRate = sampleRate
        self.ingesterCount = ingesterCount
    }

    /// Adds the numbers of other ingesters for the same tenant.
    public mutating func add(_ other: TenantStatistics) {
        seriesCount += other.seriesCount
        activeSeriesCount += other.activeSeriesCount
        sampleRate += other.sampleRate
        ingesterCount += other.ingesterCount
    }
}

/// The statistics of all ingesters together; each copy of a series counts.
public struct ClusterStatistics: Sendable, Equatable {
    /// The tenants with series in memory, in descending order of their series count.
    public var tenants: [TenantStatistics]
    /// The sorted names of the ingesters that did not answer, and whose statistics are therefore not included.
    public var missing: [String]
    /// Whether the ingesters that have answered hold a copy of every series, so that no tenant is missing from
    /// ``tenants``.
    package var hasAllTenants = true

    public init(tenants: [TenantStatistics], missing: [String] = []) {
        self.tenants = tenants
        self.missing = missing
    }
}
