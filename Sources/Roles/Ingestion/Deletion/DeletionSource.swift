internal import ClusterInterface
internal import MetricsModel

/// The source from which an ingester reads deletion requests.
struct DeletionSource: Sendable {
    let store: any DeletionStore
    /// Returns the matchers of a PromQL selector.
    let parse: @Sendable (String) throws -> [LabelMatcher]

    /// The rules for a tenant's deletion requests that are not processed yet.
    func pending(of tenant: TenantID) async throws -> DeletionRules {
        try DeletionRules(await store.deletionsInForce(of: tenant, overlapping: .all), parse: parse)
    }

    /// A deletion number that a block must have seen to keep all its samples in `range`.
    ///
    /// Pending requests are left out, because they apply to the samples in memory too.
    func newestStored(of tenant: TenantID, overlapping range: TimeRange) async throws -> Int64 {
        try await store.latestDeletions(of: tenant, overlapping: range)
            .last { $0.phase != .ordered }?.number ?? .min
    }

    /// The rules for a tenant's deletion requests with a number above `seen`; each request is treated as pending,
    /// whatever its phase.
    func missed(of tenant: TenantID, after seen: Int64) async throws -> DeletionRules {
        var missed = try await store.deletions(of: tenant, overlapping: .all)
            .filter { $0.number > seen }
        for index in missed.indices { missed[index].phase = .ordered }
        return try DeletionRules(missed, parse: parse)
    }
}
