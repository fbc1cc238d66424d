internal import BackgroundWork
internal import ClusterInterface
internal import CoreMetrics
internal import Logging
internal import MetricsModel
internal import Scheduling
internal import ServiceLifecycle
internal import Synchronization
internal import Telemetry

extension Ruler {
    /// How long running evaluations may continue when the process stops.
    ///
    /// An evaluation that takes longer is repeated by the next process.
    private static let stopDelay = Duration.seconds(2)
    /// How long recording rules may still be catching up after an outage, in milliseconds.
    private static let recoveryTime: Int64 = 300_000
    /// After this time, a group that is catching up goes back into the queue, so that other groups get their turn.
    private static let turnSeconds = 2.0
    /// How many milliseconds a group that is catching up must be behind its schedule before its rules get a warning.
    private static let longDelay: Int64 = 30_000
    private static let delayWarning =
        "The group's evaluations are behind their schedule, so its results and alerts are late. If this lasts, give the tenant's slow groups longer intervals."

    /// The groups whose evaluation time has come; each must then be given to ``evaluate(_:at:)``.
    func takeDue(at now: Int64) -> [DueGroup] {
        queue.withLock { $0.takeDue(at: now, atMost: Self.maximumConcurrent, if: mayBegin) }
    }

    /// Releases the memory of groups that this process no longer evaluates.
    func releaseMemoryOfEndedGroups() {
        let keys = claims.withLock { Array($0.keys) }
        let ended = queue.withLock { queue in keys.filter { queue.entries[$0] == nil } }
        claims.withLock { claims in for key in ended { claims[key] = nil } }
    }

    /// Evaluates a group at each evaluation time that has passed since its last evaluation.
    ///
    /// Some evaluation times may stay due for a later call: those that have to wait for delayed samples or recordings,
    /// and those that remain after ``turnSeconds`` have passed.
    ///
    /// If ``DueGroup/isWatched`` is set, the group's stored state is marked as "evaluation in progress", so that the
    /// next process can detect a crash.
    func evaluate(_ due: DueGroup, at now: Int64) async {
        defer { queue.withLock { $0.end(due.key) } }
        if due.missedCount > 0 { metrics.missed.increment(by: due.missedCount) }
        var state = due.state
        let sent: Int64?
        do {
            sent = try await GracefulStop.abandoning(after: waitForStopDelay) {
                try await self.newestSent(for: due, at: now)
            }
        } catch {
            return await postpone(due, from: state, error, hasIngesters: false, at: now)
        }
        let times = await admittedTimes(of: due, &state, newestSent: sent, at: now)
        let began = evaluator.clock()
        for slot in times {
            guard !Task.isShuttingDownGracefully else { return await leave(due, state) }
            if await isDeleted(due.key.tenant, since: state) {
                return await stop(due, state, at: now)
            }
            if due.isWatched, slot == times.first {
                state.beginEvaluation(by: process)
                guard await save(state, of: due.key, due.partition) != .lost else { return }
            }
            do {
                let span = TraceSpan.job(
                    "evaluate rule group",
                    of: due.key.tenant.name,
                    isRare: false
                )
                span?.set("engram.rule.namespace", due.key.namespace)
                span?.set("engram.rule.group", due.key.name)
                state = try await traced(span) { _ in
                    try await evaluate(due, at: slot, from: state, now: now)
                }
            } catch {
                return await postpone(due, from: state, error, hasIngesters: true, at: now)
            }
            let isLast = slot == times.last || abs(evaluator.clock() - began) >= Self.turnSeconds
            if due.isWatched, !isLast { state.beginEvaluation(by: process) }
            switch await save(state, of: due.key, due.partition) {
            case .saved: queue.withLock { $0.saved(due.key) }
            case .failed: break
            case .lost: return
            }
            if isLast, slot != times.last {
                return queue.withLock { $0.entries[due.key]?.unfinishedCount = due.times.count }
            }
        }
    }

    /// Evaluates a group at one time, and queues its alerts for delivery.
    ///
    /// - Returns: The state after the evaluation.
    private func evaluate(
        _ due: DueGroup,
        at slot: Int64,
        from before: GroupState,
        now: Int64
    ) async throws -> GroupState {
        let options = options(for: due, at: slot, before, now: now)
        var evaluator = evaluator
        evaluator.writer = LeasedWriter(writer: evaluator.writer) { self.mayWrite(due.partition) }
        var (state, alerts) = try await GracefulStop.abandoning(after: waitForStopDelay) {
            [evaluator] in
            var state = before
            let alerts = try await evaluator.evaluate(
                due.group,
                of: due.key.tenant,
                &state,
                at: slot,
                options: options
            )
            return (state, alerts)
        }
        guard mayWrite(due.partition) else { throw EvaluationPostponed(LeasedWriter.Expired()) }
        metrics.evaluations.increment()
        if options.isCatchUp { metrics.catchUps.increment() } else { state.noteLag(at: slot) }
        noteFailures(due, state, before: before)
        if due.unfinishedCount != nil, options.delay >= Self.longDelay {
            warnOfDelay(due, &state, before: before)
        }
        logger.note(rulesWithoutSeries: state.takeRulesWithoutSeries(), in: due.key)
        state.endEvaluation(isComplete: true)
        queue.withLock { queue in
            queue.evaluated(due, state, at: now)
            if !alerts.isEmpty { sink.send(alerts, of: due.key) }
        }
        matchRules(of: due.key)
        return state
    }

    @Sendable private func waitForStopDelay() async throws { try await clock.sleep(Self.stopDelay) }

    private func options(
        for due: DueGroup,
        at slot: Int64,
        _ state: GroupState,
        now: Int64
    ) -> EvaluationOptions {
        let conditions = conditions.withLock { $0 }
        var options = EvaluationOptions()
        options.memory = claims.withLock { claims in
            let claim = claims[due.key] ?? evaluator.ledger.claim(of: due.key.tenant, for: .rules)
            claims[due.key] = claim
            return claim
        }
        let key = due.key
        options.reportDroppedMarkers = { error in self.logDroppedMarkers(of: key, error) }
        options.namespace = due.key.namespace
        options.isCatchUp = slot != due.times.last
        options.isFallingBehind = due.isFallingBehind
        options.delay = (due.times.last ?? slot) - slot
        // Results for this time may already be stored if an earlier evaluation was interrupted. They may also be stored
        // during a store outage or without a lease, because another process may then be evaluating the group too.
        options.mayBeRepeated =
            slot <= due.interruptedAt || conditions.isStoreAway || isBorrowed(due.partition)
        options.skipsUnavailable = due.skipsUnavailable
        options.newestSent = state.arrival?.newest
        options.hasSeveralTenants = conditions.hasSeveralTenants
        let outages = [conditions.storeAwayAt, state.arrival?.silentAt, due.interruptedAt]
        if outages.contains(where: { $0.map { $0 > now - Self.recoveryTime } ?? false }) {
            let recorders = queue.withLock { $0.recorders[due.key.tenant] }
            options.mayLackRecording = { recorders?[$0] != nil }
        }
        return options
    }

    private func postpone(
        _ due: DueGroup,
        from state: GroupState,
        _ error: any Error,
        hasIngesters: Bool,
        at now: Int64
    ) async {
        guard !Task.isShuttingDownGracefully else { return await leave(due, state) }
        logger.warning("rules have to wait", metadata: due.key.metadata(error))
        let shown = queue.withLock {
            $0.postpone(due, because: "\(error)", hasIngesters: hasIngesters, at: now)
        }
        // Save the state so that other processes can also show why the evaluation was postponed.
        if let shown, shown != state { _ = await save(shown, of: due.key, due.partition) }
    }

    /// Clears the "evaluation in progress" mark in a group's stored state, so that a graceful stop does not count as a
    /// crash.
    private func leave(_ due: DueGroup, _ marked: GroupState) async {
        var state = marked
        state.endEvaluation(isComplete: false)
        if state != marked { _ = await save(state, of: due.key, due.partition) }
    }

    private func warnOfDelay(_ due: DueGroup, _ state: inout GroupState, before: GroupState) {
        func isWarned(_ rule: RuleState) -> Bool {
            rule.warning?.hasPrefix(Self.delayWarning) == true
        }
        for index in state.rules.indices where !isWarned(state.rules[index]) {
            state.rules[index].warning = [Self.delayWarning, state.rules[index].warning]
                .compactMap(\.self).joined(separator: " ")
        }
        guard !before.rules.contains(where: isWarned) else { return }
        logger.warning("a rule group is behind its schedule", metadata: due.key.metadata())
    }

    /// Logs the errors and warnings that rules did not have before.
    private func noteFailures(_ due: DueGroup, _ state: GroupState, before: GroupState) {
        for (index, rule) in due.group.rules.enumerated() {
            guard let warning = state.rules[index].warning, before.rules[index].warning == nil
            else { continue }
            var metadata = due.key.metadata(warning)
            metadata["rule"] = "\(rule.name)"
            logger.warning("the result of a rule may mislead", metadata: metadata)
        }
        for (index, rule) in due.group.rules.enumerated()
        where !state.rules[index].lastError.isEmpty {
            metrics.failures.increment()
            let error = state.rules[index].lastError
            // Log an outage only once. Comparing the error texts is not enough, because they contain times and so
            // change between evaluations.
            let isSameOutage =
                before.rules[index].wasUnavailable == true
                && state.rules[index].wasUnavailable == true
            guard before.rules[index].lastError != error, !isSameOutage else { continue }
            var metadata = due.key.metadata(error)
            metadata["rule"] = "\(rule.name)"
            logger.warning("a rule fails", metadata: metadata)
        }
    }

    private func stop(_ due: DueGroup, _ state: GroupState, at now: Int64) async {
        logger.info(
            "a rule group is stopped, because its tenant was deleted",
            metadata: due.key.metadata()
        )
        var state = state
        state.stopForDeletedTenant(due.group)
        // Release the group's memory claim here. `releaseMemoryOfEndedGroups` handles only groups that have left the
        // queue, and a suspended group stays in the queue.
        claims.withLock { $0[due.key] = nil }
        guard await save(state, of: due.key, due.partition) != .lost else { return }
        queue.withLock { $0.evaluated(due, state, at: now) }
        matchRules(of: due.key)
    }
}
