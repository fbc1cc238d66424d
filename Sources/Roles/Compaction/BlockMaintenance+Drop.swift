package import ClusterInterface
internal import MetricsModel

extension BlockMaintenance where Self: LeaseStore {
    /// Removes a lost or damaged block from the catalog, without a grace period.
    ///
    /// During a grace period, the catalog would keep the block's row, marked as retired. If a merge or an import then
    /// produced the same block again, the catalog would revive that row together with the damaged bytes.
    ///
    /// - Parameter announceLoss: Records the loss, and returns once queries warn of the loss. The closure is not called
    ///   if this method returns false.
    /// - Returns: false, without dropping the block, if another block of the tenant is being dropped.
    package func drop(
        _ block: BlockRecord,
        _ settings: CompactionSettings,
        announceLoss: @escaping @Sendable () async throws -> Void
    ) async throws -> Bool {
        let keeper = LeaseKeeper(store: self, duration: settings.leaseDuration)
        let done: Void? = try await keeper.hold("drop", of: block.tenant, as: settings.holder) {
            lease in
            try await announceLoss()
            // A retired block can be removed only after its grace period has ended. A negative period allows the
            // removal at once.
            try await replace([block], with: [], under: lease, grace: .seconds(-1))
            while try await removeRetiredBlocks(of: block.tenant, limit: 100).count > 0 {}
        }
        return done != nil
    }
}
