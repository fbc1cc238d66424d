internal import Assembly
internal import ClusterInterface
internal import ClusterMembership
internal import HashRing
internal import Settings
internal import StorageSchema

/// Gives commands access to the data losses that the store has recorded.
extension StoreAccess {
    /// All losses, including acknowledged ones, sorted by number.
    func losses() async throws -> [DataLoss] { try await database.allLosses() }

    /// - Returns: Whether there is a loss with this number.
    func acknowledge(loss number: Int64) async throws -> Bool {
        try await database.acknowledge(loss: number)
    }

    /// Waits until all queriers have read the losses recorded so far, so that query results warn of those losses.
    ///
    /// Call this method before removing the samples that those losses cover.
    func awaitLossWarnings() async throws {
        let delay = settings.roles.membership.propagationDelay
        print(
            "a loss is recorded; waiting \(delay.components.seconds) s, until all queriers warn of it"
        )
        try await Task.sleep(for: delay)
    }

    /// Records the data loss that results from removing dead ingesters.
    func recordLoss(byRemoving gap: LogGap) async throws -> DataLoss {
        let loss = DataLoss(removing: gap, at: try await database.wallClock())
        try await database.record(loss)
        return loss
    }
}
