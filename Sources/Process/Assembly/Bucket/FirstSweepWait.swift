internal import ClusterInterface
internal import Compaction
internal import Querying
internal import StorageSchema
internal import Synchronization

/// Keeps a new or restored database from answering without a warning, until a sweep has compared its
/// catalog with the bucket.
final class FirstSweepWait: Sendable {
    /// The findings in one term of the database.
    private struct Finding {
        let term: String?
        /// When a query first asked, as milliseconds of uptime.
        let since: Int64
        var isSettled = false
    }

    private let store: any RoleStore
    private let losses: LossCopy
    private let clock: any ProcessClock
    private let finding = Mutex<Finding?>(nil)

    /// The milliseconds for which queries wait for the sweep, counted from the first such query of a term.
    private static let patience: Int64 = 5000

    init(store: any RoleStore, losses: LossCopy, clock: any ProcessClock) {
        self.store = store
        self.losses = losses
        self.clock = clock
    }

    /// Returns nil once the copy of the losses has all that the sweep has found.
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
                    return
                        "data loss is possible: the database may be new or restored, and no sweep has compared it "
                        + "with the bucket yet; run engram blocks sweep"
                }
                try await clock.sleep(.milliseconds(100))
            }
            try await losses.refresh()
        } catch {
            return
                "data loss is possible: cannot read whether the catalog has all blocks of the bucket: \(error)"
        }
        finding.withLock { if $0?.term == term { $0?.isSettled = true } }
        return nil
    }
}
