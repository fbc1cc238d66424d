internal import MetricsModel

/// Tracks whether more than one tenant has sent requests recently.
struct ActiveTenants {
    private var latest: TenantID?
    /// When requests last changed from one tenant to another.
    private var changed: ContinuousClock.Instant?

    /// How long other tenants must be inactive before one counts as alone; longer than a usual scrape interval.
    static let quietTime = Duration.seconds(90)

    /// Notes a request, and returns whether only its tenant has sent any lately.
    mutating func isAlone(_ tenant: TenantID, at now: ContinuousClock.Instant) -> Bool {
        if let latest, latest != tenant { changed = now }
        latest = tenant
        return changed.map { now - $0 > Self.quietTime } ?? true
    }
}
