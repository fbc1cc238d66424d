/// Decides when an ingester flushes early because other members lack copies of its samples.
///
/// Samples in a block no longer depend on ingester replicas, so a flush makes the missing copies unnecessary. All times
/// are milliseconds of a monotonic clock.
package struct CopyRepair: Sendable {
    /// Why a flush is due.
    package struct Cause: Sendable, Hashable, CustomStringConvertible {
        package enum Kind: Sendable {
            /// A member has died, so the samples that it held have lost one copy.
            case death
            /// A member has been dead for so long that no process writes to it any more.
            ///
            /// ``DeadMembers`` can remove the member once the other members have done this flush.
            case removal
            /// A member has arrived that may lack copies of earlier samples.
            ///
            /// Either the member is back after a crash or a restart, or it began to accept writes while too few members
            /// accepted writes for full replication.
            case arrival
            /// Distributors cannot reach a member although it sends heartbeats.
            case disconnection
            /// Distributors can reach a disconnected member again.
            case reconnection
        }

        /// The affected member; nil for disconnections and reconnections.
        ///
        /// Because they name no member, all disconnections count as one cause and share one cooldown. The same holds
        /// for reconnections. With a separate cause for each member, an overload that makes all writes time out would
        /// trigger one flush per member.
        package let instance: String?
        package let kind: Kind

        package var description: String {
            guard let instance else { return "distributors could not reach an ingester" }
            return "ingester \(instance) " + (kind == .arrival ? "has missed writes" : "is dead")
        }
    }

    /// The state of a member at the last read of the ring.
    private struct Sighting {
        let epoch: Int64
        let isDead: Bool
        let takesWrites: Bool
    }

    /// The cooldown between two flushes for the same cause, so that a flapping member does not cause constant flushes.
    package static let pause: Int64 = 15 * 60_000
    /// A member's reconnection causes an early flush only if writes to the member had failed for at least this long.
    private static let shortestDisconnection: Int64 = 15_000

    private let instance: String
    private let replicationFactor: Int
    /// The maximum time between a change of the ring and the arrival of a write that was routed with the old ring.
    private let margin: Int64
    private var sightings: [String: Sighting] = [:]
    /// Whether writes were fully replicated at the last read of the ring; nil if they have never been.
    private var hadAllCopies: Bool?
    /// The due times of the pending flushes, by cause.
    ///
    /// A cause can occur several times before its flush. The range then runs from the earliest due time to the latest.
    /// If a flush happens before the latest due time, a second flush stays pending for that time.
    private var needs: [Cause: ClosedRange<Int64>] = [:]
    private var lastFlushes: [Cause: Int64] = [:]
    /// For each live member, the times of the first and the last report that writes did not reach it.
    private var disconnections: [String: ClosedRange<Int64>] = [:]

    package init(instance: String, replicationFactor: Int, pollInterval: Int64) {
        self.instance = instance
        self.replicationFactor = replicationFactor
        margin = DeadMembers.margin + pollInterval
    }

    /// Records a distributor's report that writes did not reach a member.
    ///
    /// Such reports are needed because the ring does not show that a live member misses writes.
    package mutating func noteMissedWrites(of member: String, at now: Int64) {
        guard sightings[member]?.isDead == false else { return }
        disconnections[member] = min(now, disconnections[member]?.lowerBound ?? now)...now
    }

    /// Processes a new snapshot of the ring.
    ///
    /// - Parameter unstoredAge: This member's own ``RingMember/unstoredAge``.
    /// - Returns: The reasons to flush everything now, sorted by instance. A failed flush is not requested again,
    ///   because the ingester itself keeps retrying it.
    package mutating func update(
        _ members: [ShownMember],
        unstoredAge: Int64?,
        at now: Int64
    ) -> [Cause] {
        guard replicationFactor > 1 else { return [] }
        noteChanges(members, at: now)
        noteDisconnections(at: now)
        lastFlushes = lastFlushes.filter { now - $0.value < Self.pause }
        if let unstoredAge { needs = needs.filter { $0.value.upperBound >= now - unstoredAge } }
        let due = needs.filter { $0.value.lowerBound <= now }.keys
        // Flush only if at least one due cause is past its cooldown. Also wait until this ingester accepts reads,
        // because it cannot flush while it replays its log.
        guard due.contains(where: { lastFlushes[$0] == nil }),
            members.contains(where: { $0.member.instance == instance && $0.member.state.takesReads }
            )
        else { return [] }
        for cause in due {
            needs[cause] = needs[cause].flatMap {
                $0.upperBound > now ? $0.upperBound...$0.upperBound : nil
            }
            lastFlushes[cause] = now
        }
        return due.sorted { $0.description < $1.description }
    }

    private mutating func noteChanges(_ members: [ShownMember], at now: Int64) {
        var seen: [String: Sighting] = [:]
        for shown in members where shown.member.instance != instance && shown.member.mayHoldSamples
        {
            let (name, before) = (shown.member.instance, sightings[shown.member.instance])
            seen[name] = Sighting(
                epoch: shown.member.epoch,
                isDead: shown.isSilent,
                takesWrites: shown.takesWrites
            )
            if shown.isSilent {
                guard before?.isDead != true else { continue }
                need(Cause(instance: name, kind: .death), at: now)
                need(Cause(instance: name, kind: .removal), at: now + margin)
                continue
            }
            let isBack = before.map { $0.isDead || $0.epoch != shown.member.epoch } ?? false
            let fillsIn = hadAllCopies == false && shown.takesWrites && before?.takesWrites != true
            guard isBack || fillsIn else { continue }
            needs[Cause(instance: name, kind: .removal)] = nil
            need(Cause(instance: name, kind: .arrival), at: now + margin)
        }
        // Forget the disconnections of members that died or restarted, because those events cause their own flushes.
        disconnections = disconnections.filter { name, _ in
            seen[name]?.isDead == false && seen[name]?.epoch == sightings[name]?.epoch
        }
        sightings = seen
        let hasAllCopies = FailureMargin(members, replicationFactor: replicationFactor).hasAllCopies
        if hasAllCopies || hadAllCopies != nil { hadAllCopies = hasAllCopies }
    }

    private mutating func noteDisconnections(at now: Int64) {
        for (member, reports) in disconnections {
            let length = reports.upperBound - reports.lowerBound
            if length > margin {
                need(Cause(instance: nil, kind: .disconnection), at: reports.upperBound)
            }
            guard now - reports.upperBound > margin else { continue }
            disconnections[member] = nil
            guard length >= Self.shortestDisconnection else { continue }
            need(Cause(instance: nil, kind: .reconnection), at: reports.upperBound)
        }
    }

    /// Records that `cause` requires a flush at `time`.
    ///
    /// If a flush for this cause is already pending, the earliest due time is kept, so that a crash-looping member
    /// cannot postpone the flush forever.
    private mutating func need(_ cause: Cause, at time: Int64) {
        let known = needs[cause] ?? time...time
        needs[cause] = min(time, known.lowerBound)...max(time, known.upperBound)
    }
}
