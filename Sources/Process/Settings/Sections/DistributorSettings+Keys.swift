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
            Routes series to tenants by a label. With `mesh=namespace`, a series that is sent to the tenant `mesh` \
            with the label `namespace="shop"` is stored in the tenant `shop`. Give all distributors the same value.
            """
        ),
        ConfigurationKey(
            "distributor.maxTenantsFromLabel",
            \.roles.distributor.maximumLabelTenants,
            .integer(1...100_000),
            for: writers,
            """
            Maximum number of tenants to which one entry of `distributor.tenantFromLabel` may route series within 24 \
            hours, per distributor. Series for further tenants are refused. Tenants that are listed in the sender's \
            access token do not count.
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
            """
            How long a write waits for a quorum of ingesters before it is answered with status 503. Ingesters also use \
            this timeout to let in-flight writes finish. They wait at least this long before they flush a new sample, \
            and before they finish the recovery of an ingester that has started with a new disk.
            """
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
