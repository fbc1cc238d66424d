internal import ClusterInterface

/// Makes queries warn about possible data loss before a recovery reapplies a deletion that may remove samples.
struct RepeatedDeletionNotice {
    private let recovery: CatalogRecovery
    /// The losses that all queriers are known to have read.
    private var announced: Set<DataLoss> = []

    init(_ recovery: CatalogRecovery) { self.recovery = recovery }

    /// Records the possible losses from reapplying deletions, and waits until queries warn of these losses.
    ///
    /// A loss is recorded for each deletion that overlaps blocks stored after the deletion was requested. The wait also
    /// covers the losses that an interrupted recovery recorded, because queriers may not have read those losses yet.
    mutating func announce(_ deletions: [SeriesDeletion]) async throws {
        guard !recovery.options.isDryRun, !deletions.isEmpty else { return }
        for deletion in deletions { try await recovery.bucket.catalog.noteRepeating(deletion) }
        let losses = try await recovery.store.unacknowledgedLosses().filter {
            $0.cause == .deletionRepeated
        }
        guard !announced.isSuperset(of: losses) else { return }
        try await recovery.awaitLossWarnings()
        announced = Set(losses)
    }
}
