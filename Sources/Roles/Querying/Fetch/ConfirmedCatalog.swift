internal import ClusterInterface
internal import MetricsModel

/// Blocks whose catalog answers only if a condition still holds after it was read.
struct ConfirmedCatalog: BlockStore {
    let store: any BlockStore
    /// Throws if the condition does not hold.
    let confirm: @Sendable () throws -> Void

    func blocks(of tenant: TenantID, overlapping range: TimeRange) async throws -> [BlockRecord] {
        let blocks = try await store.blocks(of: tenant, overlapping: range)
        try confirm()
        return blocks
    }

    func publish(_ block: NewBlock) async throws -> Bool { try await store.publish(block) }

    func read(_ block: BlockRecord, ranges: [Range<Int>]) async throws -> [[UInt8]] {
        try await store.read(block, ranges: ranges)
    }

    func read(_ wanted: [BlockRead]) async throws -> [[[UInt8]]] { try await store.read(wanted) }
}
