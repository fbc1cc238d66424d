internal import ClusterInterface

/// Makes queries warn of the samples that a repeated deletion may remove, before a recovery removes them.
struct RepeatedDeletionNotice {
    private let recovery: CatalogRecovery
    /// The losses that all queriers are known to have read.
    private var announced: Set<DataLoss> = []

    init(_ recovery: CatalogRecovery) { self.recovery = recovery }

    /// Records a possible loss for each deletion that overlaps blocks which were stored after it was requested, and
    /// waits until queries warn of these losses.
    ///
    /// It also waits for the losses of an interrupted recovery, which may have recorded them a moment ago.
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
