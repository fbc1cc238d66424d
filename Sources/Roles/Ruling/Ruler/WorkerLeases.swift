package import ClusterInterface
internal import Synchronization

/// The leases of this process for partitions of the rule groups.
package final class WorkerLeases: Sendable {
    private let share: Mutex<WorkerShare>
    private let borrowed = Mutex(BorrowedPartitions())
    /// A bit mask of the partitions that this worker must not acquire; nil before the first heartbeat.
    ///
    /// Other workers have newer states for the groups in these partitions.
    private let reserved = Mutex<UInt64?>(nil)
    private let startedAt: Int64
    private let worker: String
    /// Sends this worker's heartbeat to some ingesters, and returns the heartbeats that these ingesters have received
    /// from all workers.
    private let heartbeats: @Sendable (String) async -> [String]
    private let store: any RuleStore
    /// The name that operators see as the holder of the leases.
    private let holder: String
    /// Returns the time of a monotonic clock, in milliseconds.
    private let clock: @Sendable () -> Int64

    /// - Parameter worker: Identifies this process among all that evaluate rules.
    package init(
        worker: String,
        holder: String,
        store: any RuleStore,
        clock: @escaping @Sendable () -> Int64,
        heartbeats: @escaping @Sendable (String) async -> [String] = { _ in [] }
    ) {
        var share = WorkerShare(worker: worker)
        share.rest(at: clock())
        self.share = Mutex(share)
        startedAt = clock()
        self.worker = worker
        self.heartbeats = heartbeats
        self.holder = holder
        self.store = store
        self.clock = clock
    }

    var partitions: Set<HeldPartition> {
        share.withLock { $0.partitions }.union(HeldPartition.all.filter(isBorrowed))
    }

    private func isBorrowed(_ partition: HeldPartition) -> Bool {
        borrowed.withLock { $0.contains(partition) }
    }

    /// Tells the other workers which partitions this worker has, and borrows partitions of dead workers during a store
    /// outage.
    func beat(isStoreAway: Bool) async {
        var own: BorrowedPartitions.Heartbeat {
            .init(
                worker: worker,
                isStoreAway: isStoreAway,
                leased: BorrowedPartitions.mask(of: share.withLock { $0.partitions }.map(\.number)),
                borrowed: borrowed.withLock { $0.mask }
            )
        }
        let all = await heartbeats(own.text).compactMap(BorrowedPartitions.Heartbeat.init(text:))
        // Never acquire a partition that another worker has borrowed. If this process has just started, also avoid the
        // leased partitions of workers that still report a store outage. The store may have just recovered, and these
        // workers need time to renew their leases.
        let isNew = clock() - startedAt < WorkerShare.leaseDuration
        let mask = all.filter { $0.worker != worker }.reduce(UInt64(0)) {
            $0 | $1.borrowed | (isNew && $1.isStoreAway ? $1.leased : 0)
        }
        reserved.withLock { $0 = mask }
        if !all.isEmpty { borrowed.withLock { [own] in $0.update(own: own, among: all) } }
    }

    /// Whether an evaluation of a group in the partition may begin.
    func mayBegin(_ partition: HeldPartition) -> Bool {
        isBorrowed(partition) || share.withLock { $0.mayBegin(partition, at: clock()) }
    }

    /// Whether an evaluation that has begun may write.
    func mayWrite(_ partition: HeldPartition) -> Bool {
        isBorrowed(partition) || share.withLock { $0.mayWrite(partition, at: clock()) }
    }

    /// Records that this process no longer holds the partition's lease.
    func lost(_ partition: HeldPartition) { share.withLock { $0.lost(partition) } }

    /// Records that no renewal is needed, because there are no groups.
    func rest() { share.withLock { $0.rest(at: clock()) } }

    /// Renews all leases, acquires more if there are free ones, and releases those beyond the share of this process.
    ///
    /// - Parameter isIdle: Whether no group of a partition is being evaluated.
    func renew(isIdle: (HeldPartition) -> Bool) async throws {
        if reserved.withLock({ $0 == nil }) { await beat(isStoreAway: false) }
        let duration = Duration.milliseconds(WorkerShare.leaseDuration)
        let asked = clock()
        let all: [Lease]
        do {
            all = try await store.renewRuleLeases(share.withLock { $0.leases }, lasting: duration)
        } catch {
            share.withLock { $0.failed(at: clock()) }
            throw error
        }
        defer {
            let leases = all + share.withLock { $0.leases }
            borrowed.withLock {
                $0.remove(leases.compactMap { WorkerShare.number(named: $0.name) })
            }
        }
        let numbers = HeldPartition.all.filter(isBorrowed).map(\.number).sorted()
        for effect in share.withLock({ $0.renewed(all, asked: asked, borrowed: numbers) }) {
            switch effect {
            case .acquire(let name):
                if let number = WorkerShare.number(named: name),
                    reserved.withLock({ $0 ?? 0 }) >> number & 1 == 1
                {
                    continue
                }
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

    /// Releases all leases, so that other processes can take over at once.
    func release() async {
        for lease in share.withLock({ $0.stop() }) {
            // If the store is unavailable, give up: the leases expire by themselves.
            do { try await store.releaseLease(lease) } catch { return }
        }
    }
}
