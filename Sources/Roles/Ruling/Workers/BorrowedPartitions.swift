/// Decides, during an outage of the store, which partitions a worker borrows from dead workers.
///
/// A borrowed partition is evaluated without a lease.
///
/// Workers learn of each other through heartbeats that ingesters pass on. A set of partitions is represented as a mask
/// of 64 bits, in which bit `n` stands for partition `n`.
struct BorrowedPartitions: Sendable {
    /// The state that a worker reports to the other workers.
    struct Heartbeat: Sendable {
        let worker: String
        let isStoreAway: Bool
        let leased: UInt64
        let borrowed: UInt64

        var text: String { "\(worker) \(isStoreAway) \(leased) \(borrowed)" }
    }

    private(set) var mask: UInt64 = 0
    /// For each of the last heartbeat rounds, the mask of the partitions that no worker had leased or borrowed.
    ///
    /// A partition is borrowed only if it is in all of these masks. One round is not enough: an ingester that has just
    /// started has no heartbeats to pass on yet, so live workers may appear to be dead.
    private var orphans: [UInt64] = []

    private static let roundsBeforeBorrowing = 3

    /// Processes the heartbeats of one round; `all` may contain several heartbeats from the same worker.
    mutating func update(own: Heartbeat, among all: [Heartbeat]) {
        let others = all.filter { $0.worker != own.worker }
        // If two workers have borrowed the same partition, the worker whose name sorts first keeps it.
        mask &= ~others.reduce(own.leased) {
            $0 | $1.leased | ($1.worker < own.worker ? $1.borrowed : 0)
        }
        let held = (others + [own]).reduce(0) { $0 | $1.leased | $1.borrowed }
        orphans = (orphans + [~held]).suffix(Self.roundsBeforeBorrowing)
        // Borrow only if no worker can reach the store. If some worker can, it will acquire the leases of these
        // partitions.
        guard orphans.count == Self.roundsBeforeBorrowing, own.isStoreAway,
            others.allSatisfy(\.isStoreAway)
        else { return }
        let names = Set(others.map(\.worker))
        let first = names.count { $0 < own.worker }
        let share = stride(from: first, to: HeldPartition.count, by: names.count + 1)
        mask |= orphans.reduce(Self.mask(of: share), &)
    }

    /// Stops borrowing the given partitions, because they have a lease.
    mutating func remove(_ numbers: some Sequence<Int>) { mask &= ~Self.mask(of: numbers) }

    func contains(_ partition: HeldPartition) -> Bool {
        partition.lease == nil && mask >> partition.number & 1 == 1
    }

    static func mask(of numbers: some Sequence<Int>) -> UInt64 {
        numbers.reduce(0) { $0 | 1 << $1 }
    }
}

extension BorrowedPartitions.Heartbeat {
    /// Parses a heartbeat, ignoring extra fields that later versions may add.
    init?(text: String) {
        let fields = text.split(separator: " ").map(String.init)
        guard fields.count >= 4, let isAway = Bool(fields[1]), let leased = UInt64(fields[2]),
            let borrowed = UInt64(fields[3])
        else { return nil }
        self.init(worker: fields[0], isStoreAway: isAway, leased: leased, borrowed: borrowed)
    }
}
