package import ClusterInterface
internal import Synchronization

/// The leases of this process for partitions of the rule groups.
package final class WorkerLeases: Sendable {
    private let share: Mutex<WorkerShare>
    private let store: any RuleStore
    /// For operators who look at the leases.
    private let holder: String
    /// Milliseconds of a clock that is never set.
    private let clock: @Sendable () -> Int64

    /// - Parameter worker: Identifies this process among all that evaluate rules.
    package init(
        worker: String,
        holder: String,
        store: any RuleStore,
        clock: @escaping @Sendable () -> Int64
    ) {
        var share = WorkerShare(worker: worker)
        share.rest(at: clock())
        self.share = Mutex(share)
        self.holder = holder
        self.store = store
        self.clock = clock
    }

    var partitions: Set<HeldPartition> { share.withLock { $0.partitions } }

    /// Whether an evaluation of a group in the partition may begin.
    func mayBegin(_ partition: HeldPartition) -> Bool {
        share.withLock { $0.mayBegin(partition, at: clock()) }
    }

    /// Whether an evaluation that has begun may write.
    func mayWrite(_ partition: HeldPartition) -> Bool {
        share.withLock { $0.mayWrite(partition, at: clock()) }
    }

    /// The store says that another process has the partition.
    func lost(_ partition: HeldPartition) { share.withLock { $0.lost(partition) } }

    /// There are no groups, so nothing is renewed.
    func rest() { share.withLock { $0.rest(at: clock()) } }

    /// Renews all leases, acquires more if there are free ones, and releases those beyond the share of this process.
    ///
    /// - Parameter isIdle: Whether no group of a partition is being evaluated.
    func renew(isIdle: (HeldPartition) -> Bool) async throws {
        let duration = Duration.milliseconds(WorkerShare.leaseDuration)
        let asked = clock()
        let all: [Lease]
        do {
            all = try await store.renewRuleLeases(share.withLock { $0.leases }, lasting: duration)
        } catch {
            share.withLock { $0.failed(at: clock()) }
            throw error
        }
        for effect in share.withLock({ $0.renewed(all, asked: asked) }) {
            switch effect {
            case .acquire(let name):
                let asked = clock()
                let lease = try await store.acquireLease(
                    name,
                    of: RuleLeases.tenant,
                    holder: holder,
                    lasting: duration
                )
                if let lease { share.withLock { $0.acquired(lease, asked: asked) } }
            case .release(let partition):
                guard isIdle(partition), let lease = partition.lease else { continue }
                try await store.releaseLease(lease)
                lost(partition)
            }
        }
    }

    /// Releases all leases, so that other processes go on at once.
    func release() async {
        for lease in share.withLock({ $0.stop() }) {
            // While the store is away, the leases end by themselves.
            do { try await store.releaseLease(lease) } catch { return }
        }
    }
}
