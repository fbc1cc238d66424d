package import MetricsModel
public import RemoteWrite

/// Settings of the write path.
public struct DistributorSettings: Sendable, Equatable {
    /// Copies of each series, 1 to 8.
    public var replicationFactor = 3
    /// Largest body of a request as it arrives, bytes.
    public var maximumRequestSize = 32 << 20
    public var requestLimits = WriteRequestLimits()
    /// Bytes of all requests in flight, compressed and decompressed, until their last replica has answered.
    ///
    /// A single larger request is accepted while there is no other. Tenants with less than their share may
    /// exceed the limit by a quarter; the same holds for the limit on requests.
    public var maximumInFlightBytes = 512 << 20
    /// Requests that are received and processed at the same time.
    public var maximumInFlightRequests = 2000
    /// For some tenants, the label whose value is the tenant of each series that they send.
    package var tenantLabels: [TenantID: String] = [:]
    /// The maximum number of tenants that the series of one tenant in ``tenantLabels`` are routed to.
    package var maximumLabelTenants = 1000
    /// Replica writes that may continue after their request was answered.
    ///
    /// Beyond that, requests wait for all replicas.
    public var maximumBackgroundWrites = 1024
    /// Series that are remembered as checked and sent, in two generations; 21 to 43 bytes for each that exists.
    ///
    /// If a tenant has more than half as many series, their labels are checked and sent again at each scrape.
    public var maximumKnownSeries = 32 << 20
    /// Series of tenants with relabelling rules whose new labels are remembered, in two generations; 32 to 64 bytes
    /// for each that exists.
    public var maximumRelabeledSeries = 16 << 20
    /// When clients are told to try again after a temporary error.
    public var retryAfterSeconds = 5

    /// The minimum number of bytes that a series in a request counts towards ``maximumInFlightBytes``.
    package static let bytesPerSeries = 128

    public init() {}
}
