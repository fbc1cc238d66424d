package import ClusterInterface
package import MetricsModel

/// Selects blocks of a store.
package struct BlockSelector: Sendable, Equatable {
    /// The tenant whose blocks are selected; nil selects all tenants.
    package var tenant: TenantID?
    /// A prefix of the hexadecimal ID of the blocks to select; nil selects all blocks.
    package var block: String?
    package var range = TimeRange.all

    package init() {}

    /// The maximum number of tenants in one call to the store.
    private static let tenantsPerPage = 1000

    /// The selected catalog rows, by tenant and then by time.
    package func blocks(
        of store: any BlockStore,
        _ catalog: any BlockCatalog
    ) async throws -> [BlockRecord] {
        if let tenant { return try await blocks(of: tenant, store) }
        var found: [BlockRecord] = []
        var last: TenantID?
        while true {
            let page = try await catalog.tenantsWithBlocks(after: last, limit: Self.tenantsPerPage)
            for tenant in page { found += try await blocks(of: tenant, store) }
            guard page.count == Self.tenantsPerPage else { return found }
            last = page.last
        }
    }

    private func blocks(
        of tenant: TenantID,
        _ store: any BlockStore
    ) async throws -> [BlockRecord] {
        let all = try await store.blocks(of: tenant, overlapping: range)
        guard let block else { return all }
        return all.filter { $0.id.description.hasPrefix(block) }
    }
}
