internal import ClusterInterface
internal import Compaction
internal import Querying
internal import StorageSchema
internal import Synchronization

/// Holds back queries on a new or restored database until a sweep has compared its catalog with the bucket.
///
/// If the sweep takes too long, the queries continue with a warning.
final class FirstSweepWait: Sendable {
    /// The state of the wait in one term of the database (one run of one server on one copy of the data).
    private struct Finding {
        let term: String?
        /// The process uptime at the first query in this term, in milliseconds.
        let since: Int64
        var isSettled = false
    }

    private let store: any RoleStore
    private let losses: LossCopy
    private let clock: any ProcessClock
    private let finding = Mutex<Finding?>(nil)

    /// How long queries wait for the sweep, in milliseconds from the first query of a term.
    private static let patience: Int64 = 5000

    init(store: any RoleStore, losses: LossCopy, clock: any ProcessClock) {
        self.store = store
        self.losses = losses
        self.clock = clock
    }

    /// Waits for the first sweep of the bucket, and then reloads the recorded data losses.
    ///
    /// - Returns: A warning for the query if the wait times out or a read fails; otherwise nil.
    func warning() async -> String? {
        let (term, now) = (StoreTerm(of: store).current, clock.uptime)
        let known = finding.withLock { finding in
            let known =
                finding.flatMap { $0.term == term ? $0 : nil } ?? Finding(term: term, since: now)
            finding = known
            return known
        }
        guard !known.isSettled else { return nil }
        do {
            while try await store.objectCatalog.state().awaitsFirstSweep {
                guard clock.uptime - known.since < Self.patience else {
                    return LossWarning.possible.text(
                        "the database may be new or restored, and no sweep has compared it "
                            + "with the bucket yet; run engram blocks sweep"
                    )
                }
                try await clock.sleep(.milliseconds(100))
            }
            try await losses.refresh()
        } catch {
            return LossWarning.possible.text(
                "cannot read whether the catalog has all blocks of the bucket: \(error)"
            )
        }
        finding.withLock { if $0?.term == term { $0?.isSettled = true } }
        return nil
    }
}
