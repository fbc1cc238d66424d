package import ClusterInterface
package import MetricsModel

/// The tenants that have samples in ingesters or in blocks; all requests share one list, which may be a few seconds
/// old.
package actor KnownTenants {
    private static let maximumAge = Duration.seconds(10)
    private static let pageSize = 1000

    private let catalog: any BlockCatalog
    private let statistics: TenantStatisticsAPI
    private var listing: Task<[TenantID], any Error>?
    /// When the last listing finished; nil before the first listing and while one is running.
    private var listedAt: ContinuousClock.Instant?

    package init(catalog: any BlockCatalog, statistics: TenantStatisticsAPI) {
        (self.catalog, self.statistics) = (catalog, statistics)
    }

    /// Returns all tenants; if the full listing fails, returns only the tenants that the reachable ingesters report.
    package func found() async -> [TenantID] {
        if let all = try? await all() { return all }
        return await statistics.statistics(nil).tenants.map(\.tenant)
    }

    func all() async throws -> [TenantID] {
        if let listedAt, .now - listedAt > Self.maximumAge { (listing, self.listedAt) = (nil, nil) }
        // The task is unstructured, because other requests still need its result if the first request is cancelled.
        let task = listing ?? Task { try await list() }
        listing = task
        return try await task.value
    }

    private func list() async throws -> [TenantID] {
        defer { listedAt = .now }
        // Ask the ingesters before the catalog. In the opposite order, a tenant whose samples move from ingesters to
        // blocks between the two calls would be missed.
        let recent = await statistics.statistics(nil)
        guard recent.hasAllTenants else {
            throw APIError(
                .unavailable,
                "the tenants of a pattern are not known, because these ingesters do not answer: "
                    + recent.missing.joined(separator: ", ")
            )
        }
        var (found, page) = (Set(recent.tenants.map(\.tenant)), [TenantID]())
        repeat {
            do {
                page = try await catalog.tenantsWithBlocks(after: page.last, limit: Self.pageSize)
            } catch {
                throw APIError(
                    .unavailable,
                    "the tenants of a pattern are not known while the store does not answer; name them as a|b"
                )
            }
            found.formUnion(page)
        } while page.count == Self.pageSize
        return Array(found)
    }
}
