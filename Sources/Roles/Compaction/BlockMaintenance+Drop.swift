package import ClusterInterface
internal import MetricsModel

extension BlockMaintenance where Self: LeaseStore {
    /// Removes a lost or damaged block from the catalog, without a grace period.
    ///
    /// A merge or an import that produces the same block again would otherwise revive the retired row, and with it the
    /// damaged bytes.
    ///
    /// - Returns: false if another block of the tenant is being dropped.
    package func drop(_ block: BlockRecord, _ settings: CompactionSettings) async throws -> Bool {
        let lease = try await acquireLease(
            "drop",
            of: block.tenant,
            holder: settings.holder,
            lasting: settings.leaseDuration
        )
        guard let lease else { return false }
        // A block can be removed only when the end of its grace period is in the past.
        try await replace([block], with: [], under: lease, grace: .seconds(-1))
        while try await removeRetiredBlocks(of: block.tenant, limit: 100).count > 0 {}
        try await releaseLease(lease)
        return true
    }
}
