/// Detects and closes a gap in one ingester's write-ahead log, and helps other members to close their gaps.
///
/// A gap is a period for which the log has lost samples. A member with a gap must not answer queries for the time
/// before the gap's end, because queriers would count it as a complete replica.
///
/// The other members have copies of the missing samples, so they all flush. The gap is closed once they report that
/// these samples are in blocks. If a write quorum of members has gaps at the same time, samples may be lost
/// permanently.
///
/// If the flushes of some tenants fail, the gap stays open, but it affects only the queries of those tenants.
///
/// All times are milliseconds of a monotonic clock.
public struct GapRepair: Sendable {
    /// An action to take after a read of the ring.
    public enum Effect: Sendable, Equatable {
        /// Flush the samples that are in memory; those younger than ``GapRepair/ageToFlush(for:)`` may stay there.
        case flushEverything
        /// Record that samples are lost, and then call ``GapRepair/noteLossRecorded(_:decidedAt:at:)``.
        case recordLoss(LogGap)
    }

    private enum State: Equatable {
        case complete
        /// The log is new or damaged, and it is not known yet whether this ingester's previous process had unflushed
        /// samples.
        case doubtful
        case gap(ClosedRange<Int64>)
    }

    private let instance: String
    private let logID: String
    private let logStamp: Int64
    private let quorum: Quorum
    private let writeMargin: Int64
    private let lossDelay: Int64
    private var state: State {
        didSet { waitingTenants = nil }
    }
    /// The tenants that the gap still affects, because their missing samples may not be in blocks yet.
    ///
    /// The value is nil if there is no gap, or if the gap affects all tenants.
    package private(set) var waitingTenants: Set<String>?
    /// Whether the replay has skipped parts of the log.
    private var isDamaged = false
    /// Whether the ring row left by this ingester's previous process has been read.
    public private(set) var knowsPredecessor = false
    /// The period in which this ingester's earlier processes accepted samples that were not flushed.
    ///
    /// It is nil if the ring had no earlier row for this ingester, or only a row of a member that held no samples.
    private var unstored: ClosedRange<Int64>?
    /// The time up to which this ingester's earlier processes flushed every sample that they accepted; nil if they
    /// reported no such time.
    private var storedThrough: Int64?
    private var recordedLoss: (times: ClosedRange<Int64>, at: Int64)?

    /// - Parameters:
    ///   - isLogComplete: Whether the disk records the log as complete; false for a new disk.
    ///   - logStamp: The stamp recorded on the disk; see ``RingMember/logStamp``.
    ///   - writeMargin: The maximum delay between two replicas accepting the same write.
    ///   - lossDelay: How long queriers may need to learn of a recorded loss.
    public init(
        instance: String,
        logID: String,
        isLogComplete: Bool,
        logStamp: Int64,
        quorum: Quorum,
        writeMargin: Int64,
        lossDelay: Int64
    ) {
        self.instance = instance
        self.logID = logID
        self.logStamp = logStamp
        self.quorum = quorum
        self.writeMargin = writeMargin
        self.lossDelay = lossDelay
        state = isLogComplete ? .complete : .doubtful
    }

    /// Whether the log contains every unflushed sample that the member has accepted.
    public var isLogComplete: Bool { state == .complete }

    /// The gap to publish in the member's row of the ring; nil if no gap is known.
    public func gap(at now: Int64) -> LogGap? {
        guard case .gap(let times) = state else { return nil }
        return LogGap(startAge: now - times.lowerBound, endAge: now - times.upperBound)
    }

    /// A lower bound on the age of the newest write that the member's log has lost; nil if the log is complete.
    public func lastMissingAge(at now: Int64) -> Int64? {
        isLogComplete ? nil : (gap(at: now)?.endAge ?? 0) - writeMargin
    }

    /// The ``lastMissingAge(at:)`` for a query of one tenant; nil if the tenant's lost writes are in blocks.
    package func lastMissingAge(of tenant: String, at now: Int64) -> Int64? {
        waitingTenants?.contains(tenant) == false ? nil : lastMissingAge(at: now)
    }

    /// The value to publish as ``RingMember/unstoredAge`` in the member's row.
    ///
    /// Replaying the log does not reveal all earlier flushes, so `own` may be too high. The result is therefore the
    /// smaller of `own` and the age derived from the ring row that the previous process left.
    ///
    /// - Parameter own: The ingester's own estimate of ``RingMember/unstoredAge``.
    public func unstoredAge(_ own: Int64?, at now: Int64) -> Int64? {
        [own, storedThrough.map { now - $0 }].compactMap(\.self).min()
    }

    /// Records the member's row as it was before this process registered; only the first call counts.
    ///
    /// - Parameter readTime: How long the read of the row took.
    public mutating func notePredecessor(_ row: RingMember?, readTime: Int64 = 0, at now: Int64) {
        guard !knowsPredecessor else { return }
        knowsPredecessor = true
        guard let row, row.mayHoldSamples else {
            state = .complete
            return
        }
        let unstored = now - row.gapWithoutLog.startAge...now
        self.unstored = unstored
        let isOtherLog = namesOtherLog(row)
        if !isOtherLog { storedThrough = row.unstoredAge.map { now - readTime - $0 } }
        if !isOtherLog, !isDamaged, let gap = row.gap {
            state = .gap(now - max(gap.startAge, gap.endAge)...now - gap.endAge)
        } else if isOtherLog || state == .doubtful {
            state = .gap(unstored)
        }
    }

    /// Whether the ring row was written for a different log than the one on this disk, or for a later state of this
    /// log.
    ///
    /// It is false for a row written by an earlier version of Engram, because such a row has no log ID.
    package func namesOtherLog(_ row: RingMember) -> Bool {
        !row.logID.isEmpty && (row.logID != logID || row.logStamp > logStamp)
    }

    /// Records that the replay has skipped parts of the log; call it before the member serves reads.
    public mutating func noteDamage() {
        isDamaged = true
        if !knowsPredecessor {
            state = .doubtful
        } else if let unstored {
            state = .gap(unstored)
        }
    }

    /// Processes a new snapshot of the ring, and closes the gap if possible.
    ///
    /// - Parameters:
    ///   - byZone: Whether several replicas in the same zone count as a single replica.
    ///   - unstoredAge: This member's own ``RingMember/unstoredAge``.
    public mutating func update(
        _ members: [RingMember],
        byZone: Bool,
        unstoredAge: Int64?,
        at now: Int64
    ) -> [Effect] {
        var effects: [Effect] = []
        if let age = ageToFlush(for: members), unstoredAge ?? .max >= age {
            effects.append(.flushEverything)
        }
        guard var gap = gap(at: now),
            let own = members.first(where: { $0.instance == instance && $0.logID == logID }),
            let told = own.gap
        else { return effects }
        // Use the `endAge` from this member's ring row if it is smaller than the locally measured age. The code below
        // compares `endAge` with ages from other members' rows. All ages in ring rows come from the store's clock,
        // whereas the local age comes from this process's clock.
        gap.endAge = min(gap.endAge, told.endAge)
        let others = members.filter { $0.instance != instance && $0.mayHoldSamples }
        let gaps = [(own, gap)] + others.compactMap { other in other.gap.map { (other, $0) } }
        if let lost = gap.lostPart(among: gaps, quorum: quorum, byZone: byZone),
            !isRecorded(lost, at: now)
        {
            return [.recordLoss(lost)] + effects
        }
        let replicas = others.filter { quorum.write > 1 && !$0.failsWith(own, byZone: byZone) }
        guard recordedLoss.map({ now - $0.at >= lossDelay }) ?? true,
            let unstored = replicas.tenantsWithUnstoredSamples(olderThan: gap.endAge - writeMargin)
        else { return effects }
        // The set of waiting tenants can only shrink. If an earlier read of the ring showed that a tenant's missing
        // samples were in blocks, they are still in blocks now.
        let waiting = unstored.intersection(waitingTenants ?? unstored)
        if waiting.isEmpty { state = .complete } else { waitingTenants = waiting }
        return effects
    }

    /// Returns the minimum age of the samples that must be flushed to close the members' gaps; nil if there is no gap.
    package func ageToFlush(for members: [RingMember]) -> Int64? {
        // Flush as soon as a gap is seen, which stores nearly all copies of the missing samples. Flush again once
        // `writeMargin` has passed since the gap's end, to store the writes that were still in flight.
        members.compactMap(\.gap?.endAge).min().map { $0 > writeMargin ? $0 - writeMargin : $0 }
    }

    /// Notes that the caller has carried out ``Effect/recordLoss(_:)``.
    ///
    /// - Parameter decidedAt: The time of the update that reported the loss; the ages in `lost` are relative to it.
    public mutating func noteLossRecorded(_ lost: LogGap, decidedAt: Int64, at now: Int64) {
        recordedLoss = (decidedAt - lost.startAge...decidedAt - lost.endAge, now)
    }

    /// Whether a loss is already recorded, allowing for small differences in ages between reads of the ring.
    private func isRecorded(_ lost: LogGap, at now: Int64) -> Bool {
        guard let times = recordedLoss?.times else { return false }
        return now - lost.startAge >= times.lowerBound - writeMargin
            && now - lost.endAge <= times.upperBound + writeMargin
    }
}
