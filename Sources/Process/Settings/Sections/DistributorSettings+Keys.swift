internal import Assembly
internal import ConfigurationText
internal import Distribution
internal import MetricsModel
internal import RemoteWrite

extension DistributorSettings {
    private static let writers: [Executable] = [.engram, .distributor]
    private static let sizes = ByteCount(bytes: 1024)...ByteCount.mebibytes(1024)

    /// The section `distributor`.
    static let keys = [
        ConfigurationKey(
            "distributor.maxRequestSize",
            \.roles.distributor.maximumRequestSize,
            .byteCount(sizes),
            for: writers,
            "Maximum body size of a write request before decompression."
                + " The default is lower if `process.memory` is small."
        ),
        ConfigurationKey(
            "distributor.tenantFromLabel",
            \.roles.distributor.tenantLabels,
            .labelsOfTenants,
            for: writers,
            """
            With `mesh=namespace`, each series that is sent to the tenant `mesh` goes to the tenant that its label \
            `namespace` names. Give all distributors the same value.
            """
        ),
        ConfigurationKey(
            "distributor.maxTenantsFromLabel",
            \.roles.distributor.maximumLabelTenants,
            .integer(1...100_000),
            for: writers,
            """
            Maximum number of tenants that the label of one sender may name in a distributor within 24 hours; series \
            of further ones are refused. Tenants that its token lists do not count.
            """
        ),
        ConfigurationKey(
            "distributor.maxDecodedSize",
            \.roles.distributor.requestLimits.maximumBodySize,
            .byteCount(sizes),
            for: writers,
            "Maximum body size of a write request after decompression."
                + " The default is lower if `process.memory` is small."
        ),
        ConfigurationKey(
            "distributor.pushTimeout",
            \.roles.writeTimeout,
            .duration(.milliseconds(100)...Duration.seconds(300)),
            for: writers + [.ingester],
            "How long a write waits for a quorum of ingesters before it is answered with status 503. An ingester "
                + "waits as long for writes that are under way before it flushes them, and when it starts with a new disk."
        ),
        ConfigurationKey(
            "distributor.maxInflightRequests",
            \.roles.distributor.maximumInFlightRequests,
            .integer(1...1_000_000),
            for: writers,
            """
            Maximum number of concurrent write requests; further ones are answered \
            with status 503 and a `Retry-After` header. The default is lower if `process.memory` is small.
            """
        ),
    ]
}
