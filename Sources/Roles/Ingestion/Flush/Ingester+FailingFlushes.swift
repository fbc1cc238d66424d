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
    public var failingFlushes: FailingFlushes? {
        heads.all.compactMap { head in
            head.state.withReadLock { $0.backoff.failing }.map {
                FailingFlushes(tenant: head.tenant, since: $0.since, cause: $0.cause)
            }
        }.min { $0.since < $1.since }
    }
}
