/// A state machine for one ingester on the ring, which registers, replays its log, serves, flushes and leaves.
///
/// The caller passes events in and carries out the returned effects. Replay and registration run concurrently, so an
/// ingester answers reads after its replay even while the store is unavailable. It accepts writes once it is registered
/// and has applied any missed deletions. If the store is unavailable, it also accepts writes without registering,
/// provided that the last known ring still has the row of its previous run. Invariant: there are no effects after
/// ``Phase/stopped``.
public struct RingMembership: Sendable {
    /// The intervals at which the ingester calls the store, and the waits when it joins or leaves.
    public struct Timing: Sendable, Equatable {
        public var heartbeatMilliseconds: Int64 = 5_000
        /// The wait before the next call after a failed one.
        public var retryMilliseconds: Int64 = 1_000
        /// How long a leaving ingester still accepts writes, so that distributors learn that it is leaving before it
        /// refuses any.
        public var drainMilliseconds: Int64 = 0
        /// How long a new ingester accepts only reads, so that all queriers learn of it before it receives its first
        /// samples.
        public var joinMilliseconds: Int64 = 0

        public init() {}
    }

    /// The lifecycle phase of the ingester.
    public enum Phase: Sendable, Equatable {
        /// Not started.
        case idle
        /// Waits for its registration, its replay or both.
        case starting
        /// The ingester missed deletions while it was unavailable, so it flushes its samples before it may be queried.
        case restoring
        case serving
        /// Flushes everything before it leaves.
        case flushing
        /// Everything is flushed; its row is being removed.
        case unregistering
        case stopped
    }

    /// An input to the membership state machine.
    public enum Event: Sendable, Equatable {
        case started
        /// The member's row was stored.
        ///
        /// `others` lists the members of the ring, and may include this member.
        case registered(RingMember, others: [RingMember])
        case logReplayed
        case heartbeatStored
        /// The last registration, heartbeat or removal failed; a later one may succeed.
        case storeFailed
        /// Another process has registered under this name.
        case fenced
        /// The store no longer has this registration, because the row was removed as dead or the store was rolled back.
        case forgotten
        /// Time has passed.
        ///
        /// To be sent about once a second.
        case ticked
        /// Read-only mode was switched on or off, by an operator or because of disk space.
        case readOnlyRequested(Bool)
        case stopRequested
        /// Everything that was in memory at the time of ``Effect/flushEverything`` is in blocks.
        ///
        /// In ``Phase/restoring``, tenants whose flush has failed may be left over if the ingester refuses their reads.
        case flushed
        case unregistered
    }

    /// An action that the caller has to perform.
    public enum Effect: Sendable, Equatable {
        case register(RingMember)
        case heartbeat(RingMember)
        case unregister(RingMember)
        case replayLog
        /// Sets which requests are accepted from now on.
        case serve(reads: Bool, writes: Bool)
        case flushEverything
        /// Marks new blocks with the sequence number of the last deletion that the ingester saw; nil ends the marking.
        case setDeletionsSeen(Int64?)
        /// End the process.
        ///
        /// No other effect follows.
        case stop(StopReason)
    }

    /// Why the ingester stopped.
    public enum StopReason: Sendable, Equatable {
        case left
        /// Another process has registered under this name; this one must not write any more.
        case fenced
    }

    public private(set) var phase = Phase.idle
    /// The row as it should be in the store.
    public private(set) var member: RingMember
    /// Whether the ingester is new on the ring and accepts no writes yet; see ``Timing/joinMilliseconds``.
    public private(set) var isNewcomer = false
    private let timing: Timing
    private let tokenCount: Int
    private var generator: SplitMix64
    private var isRegistered = false
    private var isReplayed = false
    private var wantsReadOnly = false
    private var isResumed = false
    /// The number of unanswered store calls that still list deletions which the ingester has applied since.
    ///
    /// It becomes nil when a later heartbeat is stored. Until then the ingester accepts no writes, because after a crash
    /// it would apply the deletions to the new samples.
    private var staleCallCount: Int?
    /// Whether the ingester should serve under the ring row of its previous run, without registering.
    ///
    /// The caller sets it if the store is unavailable and the last known ring has that row. It takes effect at the next
    /// tick, provided that the ingester has replayed its log.
    package var wantsResume = false
    private var wantsStop = false
    /// When the store is called next; nil while a call is pending.
    private var nextCall: Int64?
    /// The number of store calls that have not been answered yet.
    ///
    /// The owner of this state machine makes the calls in order, and reports the result of each as one event.
    private var pendingCallCount = 0
    /// When an ingester that is leaving stops taking writes; see ``Timing/drainMilliseconds``.
    private var drainEnd: Int64?
    /// When a new ingester begins to accept writes; nil until its row in the store has the read-only state.
    private var joinEnd: Int64?

    /// - Parameter tokenSeed: The random seed for choosing among equally good tokens. It can be any number, but should
    ///   differ for each instance.
    public init(
        member: RingMember,
        tokenCount: Int = TokenChoice.defaultCount,
        timing: Timing = Timing(),
        tokenSeed: UInt64
    ) {
        self.member = member
        self.member.state = .pending
        self.tokenCount = tokenCount
        self.timing = timing
        generator = SplitMix64(seed: tokenSeed)
    }

    /// - Parameter now: Milliseconds of a monotonic clock.
    public mutating func handle(_ event: Event, at now: Int64) -> [Effect] {
        if event.answersCall { pendingCallCount = max(0, pendingCallCount - 1) }
        let effects = decide(event, at: now)
        if event.answersCall { staleCallCount = staleCallCount.map { max(0, $0 - 1) } }
        pendingCallCount += effects.count(where: \.callsStore)
        return effects
    }

    private mutating func decide(_ event: Event, at now: Int64) -> [Effect] {
        switch (phase, event) {
        case (.stopped, _):
            return []
        case (.idle, .started):
            phase = .starting
            return [.replayLog, .register(member)]
        case (.idle, _):
            preconditionFailure("\(event) before the start")
        case (_, .started):
            preconditionFailure("started again while \(phase)")
        case (_, .fenced):
            phase = .stopped
            return [.serve(reads: false, writes: false), .stop(.fenced)]
        case (_, .forgotten):
            return forgotten()
        case (_, .registered(let row, let others)):
            return registered(row, others: others)
        case (.starting, .logReplayed):
            isReplayed = true
            let ready = serveIfReady()
            return ready.isEmpty ? [.serve(reads: true, writes: false)] : ready
        case (_, .logReplayed):
            preconditionFailure("log replayed while \(phase)")
        case (_, .ticked) where wantsResume:
            wantsResume = false
            guard phase == .starting, isReplayed, !isResumed else { return [] }
            isResumed = true
            return [.serve(reads: true, writes: !wantsReadOnly)]
        case (_, .heartbeatStored):
            if isNewcomer, joinEnd == nil { joinEnd = now + timing.joinMilliseconds }
            nextCall = now + timing.heartbeatMilliseconds
            return confirmRestore()
        case (_, .storeFailed):
            nextCall = now + timing.retryMilliseconds
            return []
        case (.serving, .ticked) where drainEnd.map { now >= $0 } == true:
            return stopRequested()
        case (.serving, .ticked) where isNewcomer && joinEnd.map { now >= $0 } == true:
            isNewcomer = false
            return serve()
        case (_, .ticked):
            return callIfDue(at: now)
        case (_, .readOnlyRequested(let wanted)):
            return readOnlyRequested(wanted)
        case (.starting, .stopRequested), (.restoring, .stopRequested):
            return stopRequested()
        case (.serving, .stopRequested):
            return drain(at: now)
        case (_, .stopRequested):
            // The member is already leaving.
            return []
        case (.restoring, .flushed):
            return restored()
        case (.flushing, .flushed):
            return flushed()
        case (_, .flushed):
            preconditionFailure("flushed while \(phase)")
        case (.unregistering, .unregistered):
            phase = .stopped
            return [.stop(.left)]
        case (_, .unregistered):
            preconditionFailure("unregistered while \(phase)")
        }
    }

    /// Registers again with the same tokens, after the store has lost the registration.
    ///
    /// Even a leaving ingester registers again. The store may still have a row from an earlier process, and an ingester
    /// can remove only a row that it has registered itself. The registration waits until all pending calls are
    /// answered, so that their answers are not mistaken for the answer to the registration.
    private mutating func forgotten() -> [Effect] {
        guard pendingCallCount == 0 else { return [] }
        nextCall = nil
        isRegistered = false
        return [.register(member)]
    }

    private mutating func registered(_ row: RingMember, others: [RingMember]) -> [Effect] {
        guard !isRegistered else { preconditionFailure("registered twice, \(phase)") }
        isRegistered = true
        member.epoch = row.epoch
        member.tokens =
            row.tokens.isEmpty
            ? TokenChoice.tokens(
                joining: member.zone,
                members: others.filter { $0.instance != member.instance },
                count: tokenCount,
                using: &generator
            )
            : row.tokens
        var effects: [Effect] = []
        if let seen = row.deletionsSeen, member.deletionsSeen == nil {
            member.deletionsSeen = seen
            effects.append(.setDeletionsSeen(seen))
            if phase == .serving { return effects + restore() }
        }
        guard phase == .starting else {
            // Either a stop was requested during the registration, or the ingester has registered again because its row
            // was gone.
            return effects + (phase == .unregistering ? unregister() : beat())
        }
        // A new member sends no heartbeat until it can answer queries, so its row stays pending and has no tokens.
        // Queriers ignore such a row, and therefore do not count the member as missing in the meantime.
        isNewcomer = row.tokens.isEmpty && timing.joinMilliseconds > 0
        guard !isNewcomer else { return effects + serveIfReady() }
        member.state = .joining
        let ready = serveIfReady()
        guard ready.isEmpty else { return effects + ready }
        return effects + [.serve(reads: false, writes: member.deletionsSeen == nil)] + beat()
    }

    /// Starts serving if the ingester is registered and has replayed its log.
    ///
    /// An ingester that has missed deletions enters ``Phase/restoring`` first.
    private mutating func serveIfReady() -> [Effect] {
        guard isRegistered, isReplayed else { return [] }
        return member.deletionsSeen == nil ? serve() : restore()
    }

    private mutating func serve() -> [Effect] {
        phase = .serving
        member.state = wantsReadOnly || isNewcomer ? .readOnly : .active
        let writes = member.state.takesWrites && staleCallCount == nil
        return [.serve(reads: true, writes: writes)] + beat()
    }

    /// Enters ``Phase/restoring``, in which an ingester that has missed deletions flushes all its samples.
    ///
    /// Queriers skip the member meanwhile, because it is either joining or a new member whose row has no tokens.
    /// The ingester accepts no writes, because the missed deletions would be applied to the new samples too.
    private mutating func restore() -> [Effect] {
        phase = .restoring
        let serve = Effect.serve(reads: true, writes: false)
        guard member.state != .pending else { return [serve, .flushEverything] }
        member.state = .joining
        return [serve] + beat() + [.flushEverything]
    }

    private mutating func restored() -> [Effect] {
        member.deletionsSeen = nil
        staleCallCount = pendingCallCount
        return [.setDeletionsSeen(nil)] + (wantsStop ? stopRequested() : serve())
    }

    /// Begins to accept writes if the heartbeat that was just stored has removed the missed deletions from the row.
    private mutating func confirmRestore() -> [Effect] {
        guard staleCallCount == 0 else { return [] }
        staleCallCount = nil
        return phase == .serving && member.state == .active
            ? [.serve(reads: true, writes: true)] : []
    }

    private mutating func readOnlyRequested(_ wanted: Bool) -> [Effect] {
        guard wanted != wantsReadOnly else { return [] }
        wantsReadOnly = wanted
        if phase == .starting, isResumed { return [.serve(reads: true, writes: !wanted)] }
        guard phase == .serving else { return [] }
        return drainEnd == nil ? serve() : stopRequested()
    }

    private mutating func drain(at now: Int64) -> [Effect] {
        guard drainEnd == nil else { return [] }
        guard timing.drainMilliseconds > 0, isRegistered, member.state.takesWrites else {
            return stopRequested()
        }
        wantsStop = true
        drainEnd = now + timing.drainMilliseconds
        member.state = .leaving
        return beat()
    }

    private mutating func stopRequested() -> [Effect] {
        member.state = .leaving
        // If the replay is unfinished, stop without a flush; the rest of the log is replayed at the next start.
        guard isReplayed else {
            phase = .stopped
            return [.serve(reads: false, writes: false), .stop(.left)]
        }
        phase = .flushing
        return [.serve(reads: true, writes: false)] + beat() + [.flushEverything]
    }

    private mutating func flushed() -> [Effect] {
        phase = .unregistering
        guard isRegistered else { return [] }
        return unregister()
    }

    private mutating func unregister() -> [Effect] {
        nextCall = nil
        return [.unregister(member)]
    }

    /// Sends a heartbeat immediately to store the member's state.
    ///
    /// If the member is not registered, it sends nothing, because a heartbeat during the registration would carry the
    /// old epoch. The next registration stores the state instead.
    private mutating func beat() -> [Effect] {
        guard isRegistered else { return [] }
        nextCall = nil
        return [.heartbeat(member)]
    }

    private mutating func callIfDue(at now: Int64) -> [Effect] {
        guard let due = nextCall, now >= due else { return [] }
        nextCall = nil
        guard isRegistered else { return [.register(member)] }
        return phase == .unregistering ? unregister() : beat()
    }
}

extension RingMembership.Event {
    fileprivate var answersCall: Bool {
        switch self {
        case .registered, .heartbeatStored, .storeFailed, .fenced, .forgotten, .unregistered: true
        case .started, .logReplayed, .ticked, .readOnlyRequested, .stopRequested, .flushed: false
        }
    }
}

extension RingMembership.Effect {
    fileprivate var callsStore: Bool {
        switch self {
        case .register, .heartbeat, .unregister: true
        case .replayLog, .serve, .flushEverything, .setDeletionsSeen, .stop: false
        }
    }
}
