internal import ClusterInterface
internal import MetricsModel
internal import Synchronization

/// Describes which samples of a query's selectors are hidden by retention at one moment.
///
/// Retention cutoffs advance with the clock. If no cutoff lies within the time range of a result's samples, the result
/// does not change as they advance, and so it can be cached. Only the pieces that contain a cutoff are recomputed for
/// each query.
struct RetentionView {
    /// How much the clocks of queriers that share a query may differ, in milliseconds.
    private static let margin: Int64 = 60_000

    private let oldest: Int64
    /// The cutoffs of each selector; nil if retention rules hide none of its samples.
    private let cutoffs: [RetentionCutoffs?]

    init(_ retention: Retention, of tenant: TenantID, selectors: [[LabelMatcher]]) {
        oldest = retention.oldestTime(of: tenant) ?? .min
        cutoffs = selectors.map { retention.cutoffs(of: tenant, matching: $0, from: .min) }
    }

    /// The value of ``ResultsCache/Key/expired`` for a result that reads the samples in `range`; nil if it must not be
    /// cached.
    func expired(in range: TimeRange) -> [Int64]? {
        guard range.start >= oldest else { return nil }
        let start = max(range.start, .min + Self.margin) - Self.margin
        let end = min(range.end, .max - Self.margin) + Self.margin
        let digests = cutoffs.map { $0?.expired(at: start).digest ?? 0 }
        guard digests.contains(where: { $0 != 0 }) else { return [] }
        return digests == cutoffs.map { $0?.expired(before: end).digest ?? 0 } ? digests : nil
    }
}

/// Counts how often the tenants' limits have changed.
///
/// The count reveals a retention setting that was changed and then changed back while a query ran.
final class LimitChanges: Sendable {
    private let changes = Atomic(0)

    init(of limits: LimitsTable) {
        limits.observe { [weak self] _ in self?.changes.add(1, ordering: .sequentiallyConsistent) }
    }

    var count: Int { changes.load(ordering: .sequentiallyConsistent) }
}
