package import MetricsModel

/// Limits of a single write request, the same for all tenants.
public struct WriteRequestLimits: Sendable, Equatable {
    /// The maximum size in bytes of the decompressed body.
    public var maximumBodySize = 100 << 20
    /// The maximum number of series; each takes 20 bytes of memory.
    public var maximumSeries = 1 << 20
    /// The maximum number of samples in all series together; each takes 16 bytes of memory.
    public var maximumSamples = 1 << 21
    /// The maximum number of exemplars in all series together; further ones are counted and dropped.
    public var maximumExemplars = 1 << 16
    /// The maximum number of metadata entries; further ones are counted and dropped.
    public var maximumMetadata = 1 << 16
    /// The maximum number of labels of a series.
    ///
    /// This limit applies only if the decoder has to sort the labels or assemble the series key. The per-tenant limits
    /// on labels are far lower.
    public var maximumLabels = 4096
    /// The maximum number of symbols in a 2.0 request; each takes 12 bytes of memory.
    public var maximumSymbols = 1 << 21
    /// The maximum total size in bytes of the labels that are assembled from symbols or attributes.
    ///
    /// These labels can be far larger than the body. The default allows for OpenTelemetry's collector, which sends 8192
    /// points in a request. Each point may be a histogram that becomes 20 series with 800 bytes of labels each.
    public var maximumKeyBytes = 128 << 20

    /// The maximum total size in bytes of decoded native histograms.
    ///
    /// A bucket that takes one byte in the request needs 12 bytes in memory.
    package var maximumHistogramSize = Int.max
    /// The tenant's hash seed; set it if the caller looks up series by fingerprint before it reads their labels.
    ///
    /// With a seed, the decoder may hash labels without parsing them, and leave checking them to
    /// ``DecodedSeries/confirmLabels(ofRows:limits:)``.
    package var lookupSeed: TenantSeed?

    /// Whether the samples come from a client, in which case their histograms must pass all checks of remote write.
    ///
    /// The results of rules are checked less strictly: for example, their histograms may have negative counts.
    package var isFromClient = false

    public init() {}
}
