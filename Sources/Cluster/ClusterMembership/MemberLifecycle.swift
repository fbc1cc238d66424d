public import ClusterInterface
public import HashRing

/// Takes one ingester through its life on the ring: carries out what ``RingMembership`` decides.
public final class MemberLifecycle: Sendable {
    private enum Signal: Sendable {
        case event(RingMembership.Event)
        /// Some time has passed.
        case tick
    }

    private let membership: RingMembership
    private let participant: any RingParticipant
    private let control: MemberControl
    private let gaps: LogGapWatch
    private let store: any RingStore
    private let clock: any ProcessClock
    private let tick: Duration
    private let signals: AsyncStream<Signal>
    private let feed: AsyncStream<Signal>.Continuation

    /// The wait between two attempts to flush everything.
    private static let flushPause = Duration.seconds(1)
    /// How often an ingester that leaves waits this long for its gap to be closed.
    private static let gapPauses = 60

    /// - Parameter tick: How often to check for requests of an operator and for a full disk.
    public init(
        _ membership: RingMembership,
        of participant: any RingParticipant,
        control: MemberControl,
        gaps: LogGapWatch,
        store: any RingStore,
        clock: any ProcessClock,
        tick: Duration = .milliseconds(250)
    ) {
        self.membership = membership
        self.participant = participant
        self.control = control
        self.gaps = gaps
        self.store = store
        self.clock = clock
        self.tick = tick
        (signals, feed) = AsyncStream.makeStream()
        // Before any tick or request to stop.
        feed.yield(.event(.started))
    }

    /// Makes the ingester store everything and leave the ring.
    ///
    /// An ingester that still replays its log ends at once, and keeps the log for the next start.
    public func stop() { feed.yield(.event(.stopRequested)) }

    /// Registers the ingester, and returns when it has left the ring or another process has its identity.
    ///
    /// Call it only once.
    ///
    /// - Throws: `CancellationError` if the task is cancelled or the process is over.
    public func run() async throws -> RingMembership.StopReason {
        defer { control.noteEnd(hasLeft: false) }
        let (storeCalls, storeFeed) = AsyncStream.makeStream(of: RingMembership.Effect.self)
        // A discarding group, because results of finished tasks would stay in memory as long as the process runs.
        return try await withThrowingDiscardingTaskGroup { group in
            defer {
                storeFeed.finish()
                group.cancelAll()
            }
            // One call after the other: a late heartbeat must not arrive after the row was removed.
            group.addTask { [self] in
                for await call in storeCalls { feed.yield(.event(await ask(call))) }
            }
            group.addTask { [self] in
                while (try? await clock.sleep(tick)) != nil { feed.yield(.tick) }
                feed.finish()
            }
            group.addTask { [self] in await gaps.run(for: participant) }
            var membership = membership
            var takesReads = false
            for await signal in signals {
                for event in events(signal, takesReads: takesReads) {
                    for effect in membership.handle(event, at: clock.uptime) {
                        switch effect {
                        case .serve(let reads, let writes):
                            // Done here and not in a task: when the next effect starts a flush, writes must already be
                            // refused.
                            participant.serve(reads: reads, writes: writes, phase: membership.phase)
                            takesReads = reads
                        case .setDeletionsSeen(let number): participant.setDeletionsSeen(number)
                        case .register, .heartbeat, .unregister: storeFeed.yield(effect)
                        case .replayLog: group.addTask { [self] in await replayLog() }
                        case .flushEverything:
                            let isLeaving = membership.phase == .flushing
                            group.addTask { [self] in await flushEverything(isLeaving: isLeaving) }
                        case .stop(let reason):
                            control.noteEnd(
                                hasLeft: reason == .left && takesReads && gaps.gap == nil
                            )
                            return reason
                        }
                    }
                }
            }
            throw CancellationError()
        }
    }

    /// What a signal means for the membership.
    private func events(_ signal: Signal, takesReads: Bool) -> [RingMembership.Event] {
        switch signal {
        case .event(let event): return [event]
        case .tick:
            // If nothing has changed, the membership ignores this event.
            var events = [
                RingMembership.Event.readOnlyRequested(
                    participant.cannotWrite || control.wantsReadOnly
                )
            ]
            // Only after the replay: samples in the log must be stored before the ingester leaves.
            if control.wantsStop, takesReads { events.append(.stopRequested) }
            return events + [.ticked]
        }
    }

    private func replayLog() async {
        if await participant.replayLog() { feed.yield(.event(.logReplayed)) }
    }

    /// Tries until everything is stored.
    ///
    /// If the task is cancelled before, the rest stays in the log.
    private func flushEverything(isLeaving: Bool) async {
        while !(await participant.flushAll()) {
            guard (try? await clock.sleep(Self.flushPause)) != nil else { return }
        }
        for _ in 0..<Self.gapPauses where isLeaving && gaps.gap != nil {
            guard (try? await clock.sleep(Self.flushPause)) != nil else { return }
        }
        feed.yield(.event(.flushed))
    }

    /// Makes one call to the store.
    private func ask(_ call: RingMembership.Effect) async -> RingMembership.Event {
        switch call {
        case .register(let member):
            return await outcome(for: member) {
                let row = try await gaps.register(member, in: store)
                return .registered(row, others: try await store.members())
            }
        case .heartbeat(let member):
            let row = gaps.described(member, unstoredAge: participant.unstoredAge)
            return await outcome(for: member) {
                try await store.heartbeat(row)
                return .heartbeatStored
            }
        case .unregister(let member):
            // With a gap the row stays, so that queries count the member as missing.
            guard gaps.gap == nil else { return .unregistered }
            return await outcome(for: member) {
                try await store.unregister(member)
                return .unregistered
            }
        case .replayLog, .serve, .setDeletionsSeen, .flushEverything, .stop:
            preconditionFailure("\(call) is not a call to the store")
        }
    }

    private func outcome(
        for member: RingMember,
        _ call: () async throws -> RingMembership.Event
    ) async -> RingMembership.Event {
        do {
            return try await call()
        } catch {
            let event: RingMembership.Event =
                switch error {
                // No other process has the identity: the store was restored to a time before this process registered.
                case StoreError.fenced(_, let epoch) where epoch < member.epoch: .forgotten
                case StoreError.fenced: .fenced
                case StoreError.missing: .forgotten
                default: .storeFailed
                }
            participant.noteFailure(error, meaning: event)
            return event
        }
    }
}
