/// Tracks how many samples a tenant may send now, with one token for each sample.
///
/// Tokens arrive at a steady rate and are saved up to the burst size.
///
/// A request larger than the burst size is accepted when the bucket is full. The token count then becomes negative, and
/// later requests have to wait until that debt is paid. So the rate limit holds for requests of any size.
struct TokenBucket {
    /// The refill rate in tokens per second, greater than 0.
    private var rate: Double
    /// Maximum number of saved tokens, more than 0.
    private var burst: Double
    /// The available tokens; negative while there is a debt.
    private var tokens: Double
    /// The time of the last refill, in milliseconds since the Unix epoch.
    private var time: Int64
    /// Tokens taken in a second, averaged over about ``averagingTime``.
    private var speed = 0.0

    /// The averaging period in milliseconds.
    private static let averagingTime = 60_000.0

    /// Makes a full bucket.
    init(rate: Double, burst: Double, now: Int64) {
        self.rate = rate
        self.burst = burst
        tokens = burst
        time = now
    }

    /// Takes tokens for a request.
    ///
    /// - Parameters:
    ///   - rate: The refill rate from now on, in tokens per second; tokens for the time since the last refill are added
    ///     at the previous rate.
    ///   - now: The current time in milliseconds since the Unix epoch; if the clock was set back, no tokens are added.
    /// - Returns: nil if the request is accepted. Otherwise no tokens are taken, and the result is the number of
    ///   seconds until the request would be accepted.
    mutating func take(_ count: Int, rate: Double, burst: Double, now: Int64) -> Double? {
        refill(now)
        self.rate = rate
        self.burst = burst
        tokens = min(tokens, burst)
        let needed = min(Double(count), burst)
        guard tokens < needed else {
            tokens -= Double(count)
            speed += Double(count) * 1000 / Self.averagingTime
            return nil
        }
        return (needed - tokens) / rate
    }

    /// Whether the bucket has refilled completely.
    ///
    /// A full bucket can be removed safely, because a new bucket also starts full.
    func isFull(now: Int64) -> Bool {
        var bucket = self
        bucket.refill(now)
        return bucket.tokens >= burst
    }

    /// The fraction of the rate that was recently used; 1 means all of it.
    func usage(now: Int64) -> Double {
        var bucket = self
        bucket.refill(now)
        return bucket.speed / rate
    }

    private mutating func refill(_ now: Int64) {
        let (elapsed, isOverflow) = now.subtractingReportingOverflow(time)
        if elapsed > 0, !isOverflow {
            tokens = min(burst, tokens + rate * Double(elapsed) / 1000)
            speed *= Self.averagingTime / (Self.averagingTime + Double(elapsed))
        }
        time = now
    }
}
