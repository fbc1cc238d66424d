package import MetricsModel
public import RemoteWrite

/// Settings of the write path.
public struct DistributorSettings: Sendable, Equatable {
    /// Copies of each series, 1 to 8.
    public var replicationFactor = 3
    /// Largest body of a request as it arrives, bytes.
    public var maximumRequestSize = 32 << 20
    public var requestLimits = WriteRequestLimits()
    /// The in-flight limit on the compressed plus decompressed bytes of all requests.
    ///
    /// A request counts until its last replica has answered.
    ///
    /// A request that is larger than the limit is accepted if no other request is in flight.
    ///
    /// At the limit, requests of tenants that are within their fair share are still accepted, until the total is 25 %
    /// above the limit. The same holds for ``maximumInFlightRequests``.
    public var maximumInFlightBytes = 512 << 20
    /// The maximum number of requests that are received and processed at the same time.
    public var maximumInFlightRequests = 2000
    /// The routing label of each tenant whose series are routed to other tenants.
    ///
    /// The value of this label in a series names the tenant that stores the series.
    package var tenantLabels: [TenantID: String] = [:]
    /// The maximum number of destination tenants for each sending tenant in ``tenantLabels``.
    package var maximumLabelTenants = 1000
    /// The maximum number of replica writes that may continue after their request was answered.
    ///
    /// Beyond that, requests wait for all replicas.
    public var maximumBackgroundWrites = 1024
    /// The maximum number of entries in the cache of series whose labels the distributor has already checked and sent.
    ///
    /// The cache has a young and an old generation, and the limit covers both together. An entry takes 21 to 43 bytes.
    ///
    /// If a tenant has more series than half of the limit, their labels are checked and sent again at each scrape.
    public var maximumKnownSeries = 32 << 20
    /// The maximum number of cached relabelling results.
    ///
    /// The cache has a young and an old generation, and the limit covers both together. An entry takes 32 to 64 bytes.
    public var maximumRelabeledSeries = 16 << 20
    /// The `Retry-After` delay that clients get with a temporary error.
    public var retryAfterSeconds = 5

    /// The minimum number of bytes that a series in a request counts towards ``maximumInFlightBytes``.
    package static let bytesPerSeries = 128

    public init() {}
}
