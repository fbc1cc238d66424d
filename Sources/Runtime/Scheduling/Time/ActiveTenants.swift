internal import MetricsModel

/// Tracks whether more than one tenant has sent requests recently.
struct ActiveTenants {
    private var latest: TenantID?
    /// When a request last came from a different tenant than the request before it.
    private var changed: ContinuousClock.Instant?

    /// The time without requests from other tenants after which a tenant counts as the only active one.
    ///
    /// It is longer than a usual scrape interval.
    static let quietTime = Duration.seconds(90)

    /// Records a request, and returns whether its tenant is the only one that has sent requests within ``quietTime``.
    mutating func isAlone(_ tenant: TenantID, at now: ContinuousClock.Instant) -> Bool {
        if let latest, latest != tenant { changed = now }
        latest = tenant
        return changed.map { now - $0 > Self.quietTime } ?? true
    }
}
