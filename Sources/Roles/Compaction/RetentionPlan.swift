internal import ClusterInterface
internal import MetricsModel

/// Decides which of a tenant's samples have expired.
///
/// A sample has expired if none of the tenant's recent retention policies keeps it. A series is removed from a block
/// only when the whole block is past that series' retention period. So a block is rewritten once for each distinct
/// retention period.
struct RetentionPlan: Sendable {
    /// A group of blocks from which the same series are removed.
    struct Step: Sendable {
        /// The time range that contains the last sample of each of these blocks.
        let range: TimeRange
        /// The expired series under each policy, the current policy first; no entry is empty.
        let expired: [ExpiredSeries]

        func removes(_ labels: Labels) -> Bool { expired.allSatisfy { $0.contains(labels) } }

        /// A hash that identifies the set of series that this step removes.
        ///
        /// The catalog stores the hash as a mark on each block that the step has processed.
        var digest: Int64 { Set(expired.map(\.digest)).reduce(0, &+) }

        /// The digests that mark a block as needing no rewrite in this step.
        ///
        /// They include the digest of each single policy. The step removes only the series that all policies remove, so
        /// a block that was already processed for one of the policies has none of these series left.
        var finishedDigests: [Int64] { [digest] + expired.map(\.digest) }
    }

    /// Blocks that end by this time are retired whole; `Int64.min` if none are.
    let retiredEnd: Int64
    /// The steps for the later blocks, oldest first.
    let steps: [Step]

    /// - Parameters:
    ///   - policies: The tenant's recent retention policies, the current one first.
    ///   - now: The current time in milliseconds since the Unix epoch.
    init(policies: [RetentionPolicy], now: Int64) {
        let cutoffs = policies.map { $0.cutoffs(at: now) }
        let times = cutoffs.flatMap(\.times)
        retiredEnd = times.min() ?? .min
        let range = TimeRange(start: retiredEnd, end: cutoffs.map(\.latest).min() ?? .min)
        steps = RetentionCutoffs.spans(of: range, cutAt: times).map { span in
            Step(range: span, expired: cutoffs.map { $0.expired(before: span.end) })
        }
    }
}
