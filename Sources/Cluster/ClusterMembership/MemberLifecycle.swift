package import ClusterInterface
package import HashRing

/// Drives the ring lifecycle of one ingester by carrying out what ``RingMembership`` decides.
package final class MemberLifecycle: Sendable {
    private enum Signal: Sendable {
        case event(RingMembership.Event)
        /// Some time has passed.
        case tick
        /// A heartbeat with this member state has been written to the store.
        case announced(MemberState)
        /// The ``LeaveGate`` has allowed the ingester to leave.
        case spared
        /// The missed deletions are applied; the ingester may have begun to leave meanwhile.
        case restored
    }

    /// The progress of an ingester through the ``LeaveGate``.
    private enum Passage {
        case before
        case waiting
        case through
    }

    /// The mutable state of a running lifecycle.
    private struct RunState {
        var membership: RingMembership
        var takesReads = false
        var passage = Passage.before
        /// Whether the ingester had unflushed samples when it began to leave.
        var needsStore = true
        /// The uptime by which all processes will have seen that the ingester has started.
        ///
        /// The value is nil until the ingester is on the ring. When this uptime is reached, the lifecycle calls
        /// `participant.noteKnown()` and sets the value to `Int64.max`, so that the call is made only once.
        var knownAt: Int64?
        /// The time since which all calls to the store have failed; nil if the last call succeeded.
        var failingSince: Int64?

        /// Whether the ingester, if asked to stop, first waits until the ring can spare it; see ``LeaveGate``.
        var hasToWait: Bool { passage != .through && membership.phase == .serving }
    }

    private let membership: RingMembership
    private let participant: any RingParticipant
    private let control: MemberControl
    private let gaps: LogGapWatch
    private let gate: LeaveGate?
    private let propagationDelay: Duration
    private let storeTimeout: Duration?
    private let beforeRegistering: @Sendable () async throws -> Void
    private let store: any RingStore
    private let clock: any ProcessClock
    private let tick: Duration
    private let signals: AsyncStream<Signal>
    private let feed: AsyncStream<Signal>.Continuation

    /// The shortest and the longest wait between two attempts to flush everything.
    private static let flushPause = Duration.seconds(1)
    private static let longestFlushPause = Duration.seconds(30)
    /// A leaving ingester waits at most this many times ``flushPause`` for the gap in its log to close.
    private static let gapPauses = 60

    /// - Parameters:
    ///   - gate: The gate that delays the ingester's shutdown; nil if the ingester leaves at once.
    ///   - propagationDelay: See ``MembershipSettings/propagationDelay``.
    ///   - storeTimeout: If there is no gate and the store has been unavailable for this long, a stopping ingester
    ///     exits without finishing its flush.
    ///   - beforeRegistering: Runs before the ingester registers. If it throws, the registration is tried again later.
    ///   - tick: How often to check for requests of an operator and for a full disk.
    package init(
        _ membership: RingMembership,
        of participant: any RingParticipant,
        control: MemberControl,
        gaps: LogGapWatch,
        gate: LeaveGate? = nil,
        propagationDelay: Duration = .zero,
        storeTimeout: Duration? = nil,
        beforeRegistering: @escaping @Sendable () async throws -> Void = {},
        store: any RingStore,
        clock: any ProcessClock,
        tick: Duration = .milliseconds(250)
    ) {
        self.membership = membership
        self.participant = participant
        self.control = control
        self.gaps = gaps
        self.gate = gate
        self.propagationDelay = propagationDelay
        self.storeTimeout = storeTimeout
        self.beforeRegistering = beforeRegistering
        self.store = store
        self.clock = clock
        self.tick = tick
        (signals, feed) = AsyncStream.makeStream()
        // This event must come before any tick or request to stop.
        feed.yield(.event(.started))
    }

    /// Makes the ingester flush all samples and leave the ring.
    ///
    /// An ingester that is still replaying its log stops at once, and keeps the log for the next start.
    package func stop() { feed.yield(.event(.stopRequested)) }

    /// Registers the ingester, and returns when it has left the ring or another process has taken over its identity.
    ///
    /// Call it only once.
    ///
    /// - Throws: `CancellationError` if the task is cancelled or the process has ended; `StoppedWithoutFlush` if the
    ///   ingester stops without finishing its flush.
    package func run() async throws -> RingMembership.StopReason {
        defer { control.noteEnd(hasLeft: false) }
        let (storeCalls, storeFeed) = AsyncStream.makeStream(of: RingMembership.Effect.self)
        // Use a discarding group, because an ordinary group would keep the results of finished tasks in memory for as
        // long as the process runs.
        return try await withThrowingDiscardingTaskGroup { group in
            defer {
                storeFeed.finish()
                group.cancelAll()
            }
            // Store calls run one at a time, because a late heartbeat must not arrive after the row was removed.
            group.addTask { [self] in
                for await call in storeCalls { feed.yield(.event(await ask(call))) }
            }
            group.addTask { [self] in
                while (try? await clock.sleep(tick)) != nil { feed.yield(.tick) }
                feed.finish()
            }
            group.addTask { [self] in await gaps.run(for: participant) }
            var runState = RunState(membership: membership)
            for await signal in signals {
                for event in events(signal, &runState) {
                    try followStore(event, &runState)
                    if event == .stopRequested, let gate, runState.hasToWait {
                        guard runState.passage == .before else { continue }
                        runState.passage = .waiting
                        group.addTask { [self] in
                            await gate.pass(participant) { feed.yield(.spared) }
                        }
                        continue
                    }
                    for effect in runState.membership.handle(event, at: clock.uptime) {
                        let phase = runState.membership.phase
                        switch effect {
                        case .serve(let reads, let writes):
                            // Call this directly and not in a task, because writes must already be refused when the
                            // next effect starts a flush.
                            participant.serve(reads: reads, writes: writes, phase: phase)
                            runState.takesReads = reads
                        case .setDeletionsSeen(let number): participant.setDeletionsSeen(number)
                        case .register, .heartbeat, .unregister: storeFeed.yield(effect)
                        case .replayLog: group.addTask { [self] in await replayLog() }
                        case .flushEverything where phase == .flushing:
                            runState.needsStore = participant.hasUnstoredSamples
                            group.addTask { [self] in await flushToLeave() }
                        case .flushEverything:
                            runState.needsStore = true
                            group.addTask { [self] in await restore() }
                        case .stop(let reason):
                            await end(runState, reason)
                            return reason
                        }
                    }
                    if case .registered(let row, _) = event {
                        gaps.noteRegistered(epoch: row.epoch)
                    }
                }
            }
            throw CancellationError()
        }
    }

    /// Tracks whether the store responds, and makes a stopping ingester exit if the store has been down for too long.
    private func followStore(
        _ event: RingMembership.Event,
        _ runState: inout RunState
    ) throws(StoppedWithoutFlush) {
        switch event {
        case .registered, .heartbeatStored: runState.failingSince = nil
        case .storeFailed:
            let since = runState.failingSince ?? clock.uptime
            runState.failingSince = since
            // If there is a leave gate, keep waiting instead of exiting: the pod would restart with a new address,
            // which other processes cannot learn while the store is down.
            guard let storeTimeout, gate == nil, runState.membership.phase == .flushing,
                !control.wantsStop,
                !gaps.waitsForName, clock.uptime - since >= storeTimeout.milliseconds
            else { return }
            throw StoppedWithoutFlush()
        default: break
        }
    }

    /// Translates a signal into membership events.
    private func events(_ signal: Signal, _ runState: inout RunState) -> [RingMembership.Event] {
        switch signal {
        case .event(.storeFailed)
        where runState.membership.phase == .unregistering
            && (!runState.needsStore || gaps.waitsForName)
            && !control.wantsStop:
            // The store call has failed. Instead of retrying, let the ingester exit without removing its ring row,
            // because it had nothing to flush or the row belongs to another process. The row, if there is one, stays on
            // the ring as it would after a crash.
            runState.passage = .before
            return [.unregistered]
        case .event(let event): return [event]
        case .announced(let state):
            let membership = runState.membership
            if runState.knownAt == nil, state == membership.member.state, state.takesReads,
                !membership.isNewcomer
            {
                runState.knownAt = clock.uptime + propagationDelay.milliseconds
            }
            return []
        case .restored: return runState.membership.phase == .restoring ? [.flushed] : []
        case .spared:
            runState.passage = .through
            return [.stopRequested]
        case .tick:
            if let time = runState.knownAt, clock.uptime >= time {
                runState.knownAt = .max
                participant.noteKnown()
            }
            // Report on every tick whether the ingester should be read-only; ``RingMembership`` ignores the event if
            // the value is unchanged.
            var events = [
                RingMembership.Event.readOnlyRequested(
                    participant.cannotWrite || control.wantsReadOnly
                )
            ]
            if runState.membership.phase == .starting, runState.takesReads,
                runState.failingSince != nil,
                runState.knownAt == nil,
                gaps.resume(at: runState.membership.member.address)
            {
                runState.knownAt = clock.uptime
                runState.membership.wantsResume = true
                events.append(.ticked)
            }
            // Act on a stop request only after the replay, because the samples in the log must be flushed before the
            // ingester leaves.
            if control.wantsStop, runState.takesReads { events.append(.stopRequested) }
            return events + [.ticked]
        }
    }

    private func end(_ runState: RunState, _ reason: RingMembership.StopReason) async {
        let hasLeft = reason == .left && runState.takesReads && gaps.gap == nil
        control.noteEnd(hasLeft: hasLeft)
        // Keep running until queriers have read the ring again, or they would count this ingester as missing.
        if hasLeft, runState.passage == .through { try? await clock.sleep(propagationDelay) }
    }

    private func replayLog() async {
        guard await participant.replayLog() else { return }
        feed.yield(.event(.logReplayed))
        await retryUnrestoredTenants()
    }

    /// Retries the flush until all samples are stored.
    ///
    /// If the task is cancelled first, the remaining samples stay in the log.
    private func flushToLeave() async {
        while !(await participant.flushAll()) {
            guard (try? await clock.sleep(Self.flushPause)) != nil else { return }
        }
        for _ in 0..<Self.gapPauses where gaps.gap != nil {
            guard (try? await clock.sleep(Self.flushPause)) != nil else { return }
        }
        feed.yield(.event(.flushed))
    }

    /// Applies missed deletions, and then keeps retrying the tenants whose flush has failed.
    ///
    /// The ingester returns to service without waiting for these tenants.
    private func restore() async {
        var failures = 0
        while !(await participant.restore()) {
            guard await pause(counting: &failures) else { return }
        }
        feed.yield(.restored)
        await retryUnrestoredTenants()
    }

    private func retryUnrestoredTenants() async {
        var failures = 0
        while participant.hasUnrestoredTenants, await pause(counting: &failures) {
            _ = await participant.restore()
        }
    }

    /// Waits longer after each failure, and returns false if the task is cancelled.
    private func pause(counting failures: inout Int) async -> Bool {
        failures += 1
        let backoff = Backoff(first: Self.flushPause, longest: Self.longestFlushPause)
        return (try? await clock.sleep(backoff.wait(afterFailures: failures))) != nil
    }

    /// Makes one call to the store.
    private func ask(_ call: RingMembership.Effect) async -> RingMembership.Event {
        switch call {
        case .register(let member):
            return await outcome(for: member) {
                try await beforeRegistering()
                let row = try await gaps.register(member, in: store)
                return .registered(row, others: try await store.members())
            }
        case .heartbeat(let member):
            var row = gaps.described(member, unstoredAge: participant.unstoredAge)
            row.stalled = participant.stalledFlushes
            return await outcome(for: member) { [row] in
                try await store.heartbeat(row)
                feed.yield(.announced(row.state))
                return .heartbeatStored
            }
        case .unregister(let member):
            // If the log has a gap, report success without removing the row. The row stays on the ring so that queries
            // count this ingester as missing.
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
                // A process that took over the instance name would have raised the epoch. A lower epoch means that the
                // store was restored to a time before this process registered.
                case StoreError.fenced(_, let epoch) where epoch < member.epoch: .forgotten
                case StoreError.fenced: .fenced
                case let use as NameInUse where use.isCopy: .fenced
                case StoreError.missing: .forgotten
                default: .storeFailed
                }
            participant.noteFailure(error, meaning: event)
            return event
        }
    }
}

private struct StoppedWithoutFlush: Error, CustomStringConvertible {
    var description: String {
        "the store is away, so samples stay in the log; keep data.directory, and start this ingester again"
    }
}
