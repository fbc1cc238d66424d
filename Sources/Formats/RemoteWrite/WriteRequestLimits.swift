package import MetricsModel

/// Limits of a single write request, the same for all tenants.
public struct WriteRequestLimits: Sendable, Equatable {
    /// Bytes of the decompressed body.
    public var maximumBodySize = 100 << 20
    /// Series; 20 bytes of memory each.
    public var maximumSeries = 1 << 20
    /// Samples of all series together; 16 bytes of memory each.
    public var maximumSamples = 1 << 21
    /// Exemplars of all series together; more are counted and dropped.
    public var maximumExemplars = 1 << 16
    /// Metadata entries; more are counted and dropped.
    public var maximumMetadata = 1 << 16
    /// Labels of one series that has to be sorted or assembled; the limits of tenants are far lower.
    public var maximumLabels = 4096
    /// Symbols of a 2.0 request; 12 bytes of memory each.
    public var maximumSymbols = 1 << 21
    /// Label bytes of all series, if they are assembled from symbols or attributes; a small body can have many.
    ///
    /// OpenTelemetry's collector sends 8192 points, each of which may be a histogram of 20 series with 800 bytes.
    public var maximumKeyBytes = 128 << 20

    /// The bytes of all native histograms after decoding; a bucket has one byte in a request and twelve in memory.
    package var maximumHistogramSize = Int.max
    /// The tenant's seed, if the caller looks series up before it needs their labels.
    ///
    /// Labels may then be hashed, and stay unread until ``DecodedSeries/confirmLabels(ofRows:limits:)``.
    package var lookupSeed: TenantSeed?

    /// Whether appended histograms have to pass the checks of remote write; results of rules do not.
    package var isFromClient = false

    public init() {}
}
