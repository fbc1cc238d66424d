internal import ClusterInterface

/// Decides whether and how a request is retried after a failed attempt.
struct Retries {
    enum Step: Equatable {
        case fail
        case retry(after: Duration)
        case follow(location: String)
        /// Retry, and from now on sign with the server's time, which is given in milliseconds since the Unix epoch.
        case setClock(Int64)
        /// Renew the credentials, and retry if they have changed.
        case renewCredentials
    }

    /// The maximum number of attempts that may end in a server error, a connection error, a timeout or throttling.
    private static let maximumAttempts = 3
    private static let maximumRedirects = 3
    private static let maximumWait = Duration.seconds(20)

    private var failures = 0
    private var redirects = 0
    private var hasSetClock = false
    private var hasRenewed = false

    /// - Parameters:
    ///   - jitter: A random number from 0 to 1.
    ///   - now: Milliseconds of a monotonic clock.
    mutating func step(
        after reason: AttemptFailure.Reason,
        budget: inout RetryBudget,
        jitter: Double,
        at now: Int64
    ) -> Step {
        var (base, least) = (Duration.milliseconds(50), Duration.zero)
        switch reason {
        case .refusal, .missing: return .fail
        case .redirect(let location):
            redirects += 1
            return redirects <= Self.maximumRedirects ? .follow(location: location) : .fail
        case .wrongClock(let time):
            return exchange(&hasSetClock, with: true) ? .fail : .setClock(time)
        case .staleCredentials:
            return exchange(&hasRenewed, with: true) ? .fail : .renewCredentials
        case .throttling(let retryAfter): (base, least) = (.seconds(1), retryAfter ?? .zero)
        case .fault, .silence, .cutRefusal: break
        }
        failures += 1
        guard failures < Self.maximumAttempts, budget.take(at: now) else { return .fail }
        let backoff = Backoff(first: base, longest: Self.maximumWait)
        return .retry(after: backoff.wait(afterFailures: failures, jitter: jitter, atLeast: least))
    }
}

/// A budget of retries that all requests share, so that an outage does not multiply the traffic.
///
/// The budget grows by one retry per second, and by one retry for every five successful requests.
struct RetryBudget {
    /// The maximum budget, in thousandths of a retry.
    private static let capacity: Int64 = 200_000

    private var left = capacity
    private var updated: Int64?

    mutating func recordSuccess() { left = min(Self.capacity, left + 200) }

    /// - Parameter now: Milliseconds of a monotonic clock.
    mutating func take(at now: Int64) -> Bool {
        left = min(Self.capacity, left + max(0, now - (updated ?? now)))
        updated = max(now, updated ?? now)
        guard left >= 1000 else { return false }
        left -= 1000
        return true
    }
}
