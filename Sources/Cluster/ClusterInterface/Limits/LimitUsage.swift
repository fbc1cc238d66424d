public import MetricsModel

/// How much of a limit a tenant uses.
public struct LimitUsage: Sendable, Equatable {
    public var tenant: TenantID
    /// The name of the limit in Cortex, as in ``LimitDefinition/externalName``.
    public var limit: String
    /// The usage divided by the limit; 1 or more means that the limit is reached.
    public var ratio: Double

    public init(tenant: TenantID, limit: String, ratio: Double) {
        self.tenant = tenant
        self.limit = limit
        self.ratio = ratio
    }
}
