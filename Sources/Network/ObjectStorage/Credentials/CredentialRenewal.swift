/// Decides when credentials are fetched again, and which are used until then.
///
/// Times are milliseconds since the Unix epoch.
struct CredentialRenewal {
    /// How many milliseconds before their expiry credentials are renewed.
    ///
    /// Short-lived credentials are renewed later than that, halfway between their fetch and their expiry. Credentials
    /// that the bucket has refused can be renewed at any time.
    private static let lead: Int64 = 15 * 60_000
    /// The interval in milliseconds at which credentials without a known expiry time are read again.
    private static let interval: Int64 = 10_000
    /// The shortest time between two fetches, in milliseconds.
    private static let pause: Int64 = 1000
    /// The time in milliseconds until a failed fetch is repeated, as long as the old credentials are valid.
    private static let retryInterval: Int64 = 10_000

    private var credentials: S3Credentials?
    private var validUntil = Int64.min
    private var lastFetch: Int64?
    private var nextFetch = Int64.min
    /// Why the last fetch has failed; nil if it has not.
    private(set) var failure: AttemptFailure?

    func usable(at now: Int64) -> S3Credentials? { now < validUntil ? credentials : nil }

    /// - Parameter refused: Credentials that the bucket has just refused.
    func isDue(at now: Int64, refused: S3Credentials? = nil) -> Bool {
        guard let lastFetch, now >= lastFetch else { return true }
        let isUrgent = usable(at: now) == nil || refused == credentials
        return now >= nextFetch || isUrgent && now >= lastFetch + Self.pause
    }

    mutating func record(_ result: Result<S3Credentials, AttemptFailure>, at now: Int64) {
        lastFetch = now
        switch result {
        case .failure(let error):
            failure = error
            nextFetch = now + Self.retryInterval
        case .success(let fresh):
            (credentials, failure) = (fresh, nil)
            guard let end = fresh.expiration else {
                (validUntil, nextFetch) = (.max, now + Self.interval)
                return
            }
            // Even if the fresh credentials seem to have expired already, use them for a short time. The local clock
            // may be wrong, so let the bucket decide whether they are valid.
            validUntil = max(end, now + Self.interval)
            nextFetch = max(end - Self.lead, (now + validUntil) / 2)
        }
    }
}
