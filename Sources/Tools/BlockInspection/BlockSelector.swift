public import ClusterInterface
public import MetricsModel

/// Selects blocks of a store.
public struct BlockSelector: Sendable, Equatable {
    /// nil selects all tenants.
    public var tenant: TenantID?
    /// The first digits of the block's hexadecimal name; nil selects all blocks.
    public var block: String?
    public var range = TimeRange.all

    public init() {}

    /// The maximum number of tenants in one call to the store.
    private static let tenantsPerPage = 1000

    /// The selected catalog rows, by tenant and then by time.
    public func blocks(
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
