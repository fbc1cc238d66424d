public import MetricsModel

/// The client with which one querier calls another querier of the same build; see `docs/design/large-queries.md`.
public protocol QuerierClient: Sendable {
    /// Computes a part of a query; the `Querying` target defines the encoding of the part and the result.
    func compute(_ part: [UInt8], for tenant: TenantID) async throws -> [UInt8]

    /// Why there is no connection to the querier; nil while it is connected, and before any connection attempt has
    /// failed.
    var unreachableCause: String? { get }
}
