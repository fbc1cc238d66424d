internal import ClusterInterface
internal import MetricsModel
internal import Synchronization

/// Enforces the ingestion rate limits with a token bucket for each tenant; called once for each request.
///
/// Tenants are spread over stripes, each with a lock. The number of buckets is limited. When the limit is reached, the
/// buckets that have refilled completely are removed first.
final class IngestionRates: Sendable {
    private static let stripeCount = 8
    /// Maximum number of buckets in one stripe.
    private static let maximumBuckets = 8192

    private let stripes: [Stripe]
    /// The number of distributors that share each tenant's rate limit, at least 1.
    private let distributorCount = Atomic(1)

    init() { stripes = (0..<Self.stripeCount).map { _ in Stripe() } }

    func setDistributorCount(_ count: Int) {
        distributorCount.store(max(1, count), ordering: .relaxed)
    }

    /// Charges the samples of a request against the tenant's rate limit.
    ///
    /// - Parameter limits: The tenant's limits, whose rate must be above 0.
    /// - Returns: nil if the request may be stored; otherwise the details of the refusal.
    func take(_ count: Int, of tenant: TenantID, now: Int64, limits: WriteLimits) -> RateLimited? {
        let sharing =
            limits.sharesIngestionRate ? distributorCount.load(ordering: .relaxed) : 1
        let rate = Double(limits.ingestionRate) / Double(sharing)
        let burst =
            limits.ingestionBurstSize > 0 ? Double(limits.ingestionBurstSize) : max(1, 2 * rate)
        let wait = stripe(of: tenant).buckets.withLock { buckets -> Double? in
            if let wait = buckets[tenant]?.take(count, rate: rate, burst: burst, now: now) {
                return wait
            }
            guard buckets[tenant] == nil else { return nil }
            Self.makeRoom(in: &buckets, now: now)
            var bucket = TokenBucket(rate: rate, burst: burst, now: now)
            // A new bucket is full, and a full bucket allows any request.
            _ = bucket.take(count, rate: rate, burst: burst, now: now)
            buckets[tenant] = bucket
            return nil
        }
        guard let wait else { return nil }
        return RateLimited(
            sampleCount: count,
            limit: limits.ingestionRate,
            distributorCount: sharing,
            burst: Int(burst.rounded(.up)),
            retryAfterSeconds: Int(max(1, min(wait.rounded(.up), RateLimited.longestWait)))
        )
    }

    /// The fraction of its rate limit on this distributor that each tenant has recently used.
    ///
    /// Tenants below 1 % are omitted, because there may be any number of them.
    func usage(now: Int64) -> [LimitUsage] {
        stripes.flatMap { stripe in
            stripe.buckets.withLock { buckets in
                buckets.compactMap { tenant, bucket in
                    let ratio = bucket.usage(now: now)
                    guard ratio >= 0.01 else { return nil }
                    return LimitUsage(tenant: tenant, limit: "ingestion_rate", ratio: ratio)
                }
            }
        }
    }

    private static func makeRoom(in buckets: inout [TenantID: TokenBucket], now: Int64) {
        guard buckets.count >= maximumBuckets else { return }
        buckets = buckets.filter { !$0.value.isFull(now: now) }
        // If removing the full buckets has freed little room, remove all buckets. Otherwise each new tenant would cause
        // another scan of all buckets.
        if buckets.count > maximumBuckets * 3 / 4 { buckets = [:] }
    }

    private func stripe(of tenant: TenantID) -> Stripe {
        stripes[Int(UInt(bitPattern: tenant.hashValue) % UInt(Self.stripeCount))]
    }

    private final class Stripe: Sendable {
        let buckets = Mutex<[TenantID: TokenBucket]>([:])
    }
}

/// The refusal of a request that exceeds its tenant's rate limit, or whose tenant is blocked (a limit of 0).
public struct RateLimited: Sendable, Equatable, CustomStringConvertible {
    /// The number of samples and native histograms in the request.
    public var sampleCount: Int
    /// Samples that the tenant may send in a second; 0 if it may not write.
    public var limit: Int
    /// The number of distributors that share the limit; 1 if each distributor allows the whole limit.
    public var distributorCount: Int
    /// The burst size of this distributor, in samples.
    public var burst: Int
    /// The number of seconds until the same request would be accepted.
    public var retryAfterSeconds: Int

    /// The maximum retry delay in seconds; it is capped because the limits may be raised meanwhile.
    static let longestWait = 300.0

    /// The refusal of a request whose tenant may not write.
    static func blocked(sampleCount: Int) -> RateLimited {
        RateLimited(
            sampleCount: sampleCount,
            limit: 0,
            distributorCount: 1,
            burst: 0,
            retryAfterSeconds: 0
        )
    }

    /// Whether the tenant may not write, so that trying again does not help.
    public var isBlocked: Bool { limit == 0 }

    /// The `reason` label of metrics for the writes of a blocked tenant.
    ///
    /// It is a separate constant, because adding a case to the public enum ``DiscardReason`` would break the API.
    public static let blockedLabel = "writes_blocked"

    /// The `reason` label of metrics.
    var label: String { isBlocked ? Self.blockedLabel : DiscardReason.rateLimited.rawValue }

    public var description: String {
        cause + "; nothing was stored" + (isBlocked ? "" : ", try again in \(retryAfterSeconds) s")
    }

    var cause: String {
        guard !isBlocked else {
            return "\(label): writes of this tenant are blocked "
                + "(limits.blockWrites)"
        }
        let share =
            distributorCount > 1 ? ", shared by \(distributorCount) distributors" : ""
        return
            "\(label): \(sampleCount) samples exceed the tenant's limit of "
            + "\(limit) a second\(share) and \(burst) at once (limits.ingestionRate, "
            + "limits.ingestionBurstSize)"
    }
}
