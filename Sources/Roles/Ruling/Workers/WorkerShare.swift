package import ClusterInterface

/// Decides which partitions of the rule groups a worker evaluates.
///
/// A worker is a process that evaluates rules. It holds one lease to announce its presence, and one for each of its
/// partitions. No worker keeps more than an equal share of the partitions, and a worker with less than its share
/// acquires free partitions. Partitions are free at the start, after their worker has died, and after their worker has
/// released them because a new worker joined.
///
/// While the store is unavailable, no partition can be acquired, so a worker continues with the partitions that it has.
/// A worker cannot tell whether the store is down or only its own connection is lost. In the second case another worker
/// acquires its partitions, and both evaluate the same groups. That is better than no worker evaluating them.
///
/// Times are milliseconds of a monotonic clock.
package struct WorkerShare: Sendable {
    package enum Effect: Sendable, Equatable {
        /// Acquire the lease with this name.
        case acquire(String)
        /// Release the partition once none of its groups is being evaluated.
        case release(HeldPartition)
    }

    private struct Holding {
        var lease: Lease
        /// The time at which this worker stops using the lease, because another worker may soon acquire it.
        var end: Int64
        /// Whether the worker is giving up the partition because it has more than its share; no further evaluation
        /// begins then.
        var isLeaving = false
    }

    /// How long after its last renewal a lease expires.
    package static let leaseDuration: Int64 = 20_000
    /// The time between two renewals.
    package static let renewalInterval: Int64 = 5000
    /// How long before a lease expires the worker stops writing, so that writes in flight arrive while the lease is
    /// still valid.
    static let margin: Int64 = 5000

    /// How many milliseconds a worker keeps using its leases after repeated failed renewals.
    ///
    /// Renewals are tried more often than this, and each further failure restarts the period, so the worker continues
    /// throughout an outage of the store.
    private static let outageStep: Int64 = 60_000

    private static let workers = RuleLeases.prefix + "workers/"
    private static let partitions = RuleLeases.prefix + "partitions/"

    /// The name of the lease that announces this worker's presence.
    private let presence: String
    /// The held leases, by name.
    private var holdings: [String: Holding] = [:]
    /// The number of consecutive failed renewals.
    private var failureCount = 0
    /// The time at which the last successful renewal was requested, or at which a renewal was last found to be
    /// unnecessary.
    private var renewedAt: Int64?
    /// The time before which this worker acquires no free partition.
    ///
    /// After an outage of the store, this delay lets the former holders of the partitions renew their leases first.
    private var acquiresFrom = Int64.min

    /// - Parameter worker: Identifies this process among all workers.
    package init(worker: String) { presence = Self.workers + worker }

    /// All leases of the worker, which are to be renewed.
    package var leases: [Lease] { holdings.values.map(\.lease).sorted { $0.name < $1.name } }

    /// The worker's partitions, including those whose leases were not renewed in time.
    ///
    /// The worker keeps such a partition until another worker acquires it.
    package var partitions: Set<HeldPartition> {
        Set(holdings.values.compactMap { Self.partition(of: $0.lease) })
    }

    /// Whether an evaluation of a group in the partition may begin.
    package func mayBegin(_ partition: HeldPartition, at now: Int64) -> Bool {
        holding(of: partition).map { !$0.isLeaving && now < $0.end } ?? false
    }

    /// Whether an evaluation that has begun may write.
    package func mayWrite(_ partition: HeldPartition, at now: Int64) -> Bool {
        holding(of: partition).map { now < $0.end } ?? false
    }

    /// Processes the store's response to a renewal of ``leases``.
    ///
    /// - Parameters:
    ///   - all: The leases of all workers.
    ///   - asked: The time at which the renewal was requested.
    ///   - borrowed: The partitions that this worker has evaluated without a lease. The worker acquires them at once,
    ///     so that it can store the states of their groups.
    package mutating func renewed(_ all: [Lease], asked: Int64, borrowed: [Int] = []) -> [Effect] {
        // A long gap since the last renewal suggests an outage of the store, during which all leases have expired. The
        // former holders have newer rule states than the store, so give them time to renew their leases before this
        // worker acquires any free partition.
        if asked - (renewedAt ?? asked) > 2 * Self.renewalInterval {
            acquiresFrom = Self.end(asked)
        }
        rest(at: asked)
        let current = Set(all)
        holdings = holdings.filter { current.contains($0.value.lease) }
        for name in holdings.keys { holdings[name]?.end = Self.end(asked) }

        let names = Set(all.map(\.name))
        let others = names.count { $0.hasPrefix(Self.workers) && $0 != presence }
        // Round the share up, so that every partition gets a worker.
        let share = (HeldPartition.count + others) / (others + 1)
        let own = partitions.sorted { $0.number < $1.number }
        for (index, partition) in own.enumerated() {
            holdings[Self.name(partition.number)]?.isLeaving = index >= share
        }
        let urgent = borrowed.map(Self.name).filter { !names.contains($0) }
        let free = (0..<HeldPartition.count).map(Self.name).filter {
            !names.contains($0) && !urgent.contains($0)
        }
        let room = asked < acquiresFrom ? 0 : max(0, share - own.count - urgent.count)
        let wanted: [String] =
            (holdings[presence] == nil ? [presence] : []) + urgent + free.prefix(room)
        return wanted.map(Effect.acquire)
            + own.dropFirst(share).map(Effect.release)
    }

    /// Records that a renewal has failed.
    package mutating func failed(at now: Int64) {
        failureCount += 1
        // Do not keep using the leases beyond their end after a single failure. The failure may be caused by a pause of
        // this process, during which other workers have taken over its partitions.
        guard failureCount > 1 else { return }
        for name in holdings.keys {
            holdings[name]?.end = now + Self.outageStep
            holdings[name]?.isLeaving = false
        }
    }

    /// Records that no renewal is needed now.
    package mutating func rest(at now: Int64) { (renewedAt, failureCount) = (now, 0) }

    /// Records a newly acquired lease.
    package mutating func acquired(_ lease: Lease, asked: Int64) {
        holdings[lease.name] = Holding(lease: lease, end: Self.end(asked))
    }

    /// Records that the worker has released a partition, or that another worker holds it.
    package mutating func lost(_ partition: HeldPartition) {
        guard holding(of: partition) != nil else { return }
        holdings[Self.name(partition.number)] = nil
    }

    /// Gives up all leases.
    ///
    /// - Returns: The leases that are to be released.
    package mutating func stop() -> [Lease] {
        defer { holdings = [:] }
        return leases
    }

    private static func end(_ asked: Int64) -> Int64 { asked + leaseDuration - margin }

    private static func name(_ partition: Int) -> String { "\(partitions)\(partition)" }

    /// The partition number in a lease name; nil if it is not the lease of a partition.
    static func number(named name: String) -> Int? {
        name.hasPrefix(partitions) ? Int(name.dropFirst(partitions.count)) : nil
    }

    private static func partition(of lease: Lease) -> HeldPartition? {
        number(named: lease.name).map { HeldPartition(number: $0, lease: lease) }
    }

    private func holding(of partition: HeldPartition) -> Holding? {
        holdings[Self.name(partition.number)].flatMap { $0.lease == partition.lease ? $0 : nil }
    }
}
