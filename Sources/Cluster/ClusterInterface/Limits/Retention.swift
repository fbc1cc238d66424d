public import MetricsModel

/// How long samples of each tenant are kept.
public struct Retention: Sendable {
    /// Keeps everything for ever.
    public static let forever = Retention(now: { 0 }, of: { _ in 0 })

    /// Returns the current time in milliseconds since the Unix epoch.
    package let now: @Sendable () -> Int64
    /// The policy of a tenant; nil while it is not known, and then nothing is hidden or removed.
    package let policy: @Sendable (TenantID) -> RetentionPolicy?

    /// - Parameters:
    ///   - now: Milliseconds since the Unix epoch.
    ///   - milliseconds: The retention of a tenant, in milliseconds; 0 or less keeps samples for ever.
    public init(
        now: @escaping @Sendable () -> Int64,
        of milliseconds: @escaping @Sendable (TenantID) -> Int64
    ) {
        self.now = now
        policy = { RetentionPolicy(period: milliseconds($0)) }
    }

    package init(
        policy: @escaping @Sendable (TenantID) -> RetentionPolicy?,
        now: @escaping @Sendable () -> Int64
    ) {
        self.now = now
        self.policy = policy
    }

    /// The longest time that any of a tenant's samples are kept, in milliseconds; nil for ever.
    package func duration(of tenant: TenantID) -> Int64? {
        let kept = policy(tenant)?.longestPeriod ?? 0
        return kept > 0 ? kept : nil
    }

    /// The timestamp of the oldest samples that are kept, in milliseconds since the Unix epoch; nil if all are kept.
    public func oldestTime(of tenant: TenantID) -> Int64? {
        guard let kept = duration(of: tenant) else { return nil }
        let (time, overflows) = now().subtractingReportingOverflow(kept)
        return overflows ? nil : time
    }

    /// Returns the retention cutoffs for the series that match `selector`.
    ///
    /// The result omits the policy's earliest cutoff, which is ``oldestTime(of:)``. The caller has to apply that cutoff
    /// separately.
    ///
    /// - Returns: nil if these cutoffs hide no sample at or after `start`.
    package func cutoffs(
        of tenant: TenantID,
        matching selector: [LabelMatcher],
        from start: Int64
    ) -> RetentionCutoffs? {
        guard let policy = policy(tenant), !policy.rules.isEmpty else { return nil }
        let all = policy.cutoffs(at: now()).withoutEarliest
        guard all.latest > start else { return nil }
        let cutoffs = all.narrowed(to: selector)
        return cutoffs.latest > start ? cutoffs : nil
    }
}
