package import HashRing
public import MetricsModel

/// Flushes of one tenant that have failed, with no success since.
public struct FailingFlushes: Sendable, Equatable {
    public var tenant: TenantID
    /// The time of the first failure, in milliseconds since the Unix epoch.
    public var since: Int64
    /// The error of the last failure.
    public var cause: String
}

extension Ingester {
    /// The failures of the tenant whose flushes have been failing the longest; nil if the last flush of every tenant
    /// succeeded.
    public var failingFlushes: FailingFlushes? { failingTenants.first }

    /// The tenants whose flushes have been failing the longest, for the ingester's row in the ring.
    ///
    /// The value also includes the ``unstoredAge`` of all tenants that it does not list. It is nil if that age is not
    /// known, or if no flush is failing.
    package var stalledFlushes: StalledFlushes? {
        let tenants = failingTenants.prefix(StalledFlushes.maximumTenants).map(\.tenant)
        guard !tenants.isEmpty, let age = unstoredAge(exceptOf: Set(tenants)) else { return nil }
        return StalledFlushes(tenants: tenants.sorted().map(\.name), othersUnstoredAge: age)
    }

    /// The number of tenants whose last flush failed, including those that ``stalledFlushes`` does not list.
    package var failingTenantCount: Int { failingTenants.count }

    /// The failures of all tenants whose last flush failed, beginning with the longest-lasting.
    private var failingTenants: [FailingFlushes] {
        heads.unordered.compactMap { head in
            head.state.withReadLock { $0.backoff.failing }.map {
                FailingFlushes(tenant: head.tenant, since: $0.since, cause: $0.cause)
            }
        }.sorted { ($0.since, $0.tenant) < ($1.since, $1.tenant) }
    }
}
