package import ClusterInterface
internal import MetricsModel

extension TenantSet {
    /// The smallest limit of the tenants, where 0 means no limit; nil if none has a limit.
    package func smallest<Value: BinaryInteger>(
        _ limit: KeyPath<TenantLimits, Value>,
        in limits: LimitsTable
    ) -> Value? {
        tenants.map { limits.limits(for: $0)[keyPath: limit] }.filter { $0 > 0 }.min()
    }

    /// As in the header `X-Scope-OrgID`: `a|b`.
    package var text: String { tenants.map(\.name).joined(separator: "|") }
}
