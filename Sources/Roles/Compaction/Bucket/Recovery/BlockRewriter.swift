internal import ClusterInterface
internal import MetricsModel

/// Rewrites and retires blocks for a recovery, under a lease of the block's tenant.
struct BlockRewriter {
    let recovery: CatalogRecovery

    /// Rewrites a block without the samples that the requests in `unseen` delete, and calls `replace` to make the new
    /// blocks live.
    ///
    /// - Returns: The new blocks; nil if no sample of the block is deleted.
    func stage(
        _ block: BlockRecord,
        without unseen: [SeriesDeletion],
        replace: @escaping @Sendable ([BlockRecord], Lease) async throws -> Void
    ) async throws -> [BlockRecord]? {
        let numbered = unseen.enumerated().map { index, deletion in
            var deletion = deletion
            deletion.number = Int64(index) + 1
            return deletion
        }
        let rules = try DeletionRules(numbered, parse: recovery.parse)
        return try await underLease(of: block.tenant) { [recovery] lease in
            var children: [BlockRecord] = []
            if !unseen.contains(where: { $0.removesAll(of: block) }) {
                let deletion = BlockDeletion(
                    store: recovery.store,
                    workers: recovery.workers,
                    settings: recovery.settings,
                    lease: lease
                )
                children = try await deletion.stage(block, without: rules, in: .block(seen: 0))
                    .children
            }
            guard children.reduce(0, { $0 + $1.sampleCount }) < block.sampleCount else {
                return nil
            }
            try await replace(children, lease)
            return children
        }
    }

    /// Retires a block, unless a compactor has replaced it meanwhile.
    func retire(_ block: BlockRecord) async throws {
        try await underLease(of: block.tenant) { [recovery] lease in
            do {
                try await recovery.store.replace(
                    [block],
                    with: [],
                    under: lease,
                    grace: recovery.settings.grace
                )
            } catch StoreError.notLive {}
        }
    }

    private func underLease<Value: Sendable>(
        of tenant: TenantID,
        _ work: @escaping @Sendable (Lease) async throws -> Value
    ) async throws -> Value {
        guard let value = try await recovery.bucket.underLease("recovery/blocks", of: tenant, work)
        else {
            throw RecoveryRefusal(
                description: "a recovery of tenant \(tenant) was stopped a moment ago; try again"
            )
        }
        return value
    }
}
