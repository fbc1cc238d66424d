internal import ClusterInterface
internal import MetricsModel
internal import Synchronization

/// The recent ingestion of each tenant, for the limits on rates; called once for each request.
///
/// Tenants are spread over stripes, each with a lock. The number of buckets is limited: full buckets are forgotten
/// first.
final class IngestionRates: Sendable {
    private static let stripeCount = 8
    /// Maximum number of buckets in one stripe.
    private static let maximumBuckets = 8192

    private let stripes: [Stripe]
    /// Distributors that share the rates, at least 1.
    private let distributorCount = Atomic(1)

    init() { stripes = (0..<Self.stripeCount).map { _ in Stripe() } }

    func setDistributorCount(_ count: Int) {
        distributorCount.store(max(1, count), ordering: .relaxed)
    }

    /// Takes the samples of a request from the tenant's rate.
    ///
    /// - Parameter limits: The tenant's limits, whose rate must be above 0.
    /// - Returns: nil if the request may be stored, else why not.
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
        // If few buckets are full, all are removed: otherwise each new tenant would cost another search through all of
        // them.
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
    /// Samples and native histograms of the request.
    public var sampleCount: Int
    /// Samples that the tenant may send in a second; 0 if it may not write.
    public var limit: Int
    /// Distributors that share the limit; 1 if each has its own.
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

    /// The label of metrics for writes of a tenant that may not write; ``DiscardReason`` cannot get new cases.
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
