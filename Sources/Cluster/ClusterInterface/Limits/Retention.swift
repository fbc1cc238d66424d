public import MetricsModel

/// How long samples of each tenant are kept.
public struct Retention: Sendable {
    /// Keeps everything for ever.
    public static let forever = Retention(now: { 0 }, of: { _ in 0 })

    private let now: @Sendable () -> Int64
    private let milliseconds: @Sendable (TenantID) -> Int64

    /// - Parameters:
    ///   - now: Milliseconds since the Unix epoch.
    ///   - milliseconds: The retention of a tenant, in milliseconds; 0 or less keeps samples for ever.
    public init(
        now: @escaping @Sendable () -> Int64,
        of milliseconds: @escaping @Sendable (TenantID) -> Int64
    ) {
        self.now = now
        self.milliseconds = milliseconds
    }

    /// How long a tenant's samples are kept, in milliseconds; nil for ever.
    package func duration(of tenant: TenantID) -> Int64? {
        let kept = milliseconds(tenant)
        return kept > 0 ? kept : nil
    }

    /// The timestamp of the oldest samples that are kept, in milliseconds since the Unix epoch; nil if all are kept.
    public func oldestTime(of tenant: TenantID) -> Int64? {
        guard let kept = duration(of: tenant) else { return nil }
        let (time, overflows) = now().subtractingReportingOverflow(kept)
        return overflows ? nil : time
    }
}
