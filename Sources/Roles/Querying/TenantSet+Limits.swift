package import ClusterInterface
internal import MetricsModel

extension TenantSet {
    /// Returns the smallest value that any of the tenants has for a limit; nil if no tenant sets the limit.
    ///
    /// A value of 0 means no limit, and is ignored.
    package func smallest<Value: BinaryInteger>(
        _ limit: KeyPath<TenantLimits, Value>,
        in limits: LimitsTable
    ) -> Value? {
        tenants.map { limits.limits(for: $0)[keyPath: limit] }.filter { $0 > 0 }.min()
    }

    /// The tenant names joined as in the `X-Scope-OrgID` header, such as `a|b`.
    package var text: String { tenants.map(\.name).joined(separator: "|") }
}
