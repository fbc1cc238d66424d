package import ClusterInterface
internal import CoreMetrics
package import Logging
package import MetricsModel
internal import ServiceLifecycle
internal import Synchronization

/// Evaluates the rule groups that belong to this process, and keeps what their evaluations remember in the store.
///
/// Evaluations run side by side, one at a time for each group. Each ends with a row in the store, so that a restart changes
/// nothing, and any other process can go on.
package final class Ruler: Sendable {
    /// The most groups that are evaluated at the same time.
    static let maximumConcurrent = 8

    /// How long evaluations may go on when the process stops; the next process repeats those that take longer.
    private static let stopDelay = Duration.seconds(2)

    private let evaluator: GroupEvaluator
    private let store: any RuleStore
    /// nil if tenants cannot be deleted.
    private let deletions: (any DeletionStore)?
    /// Tells this start of the process from all others.
    private let process = String(UInt64.random(in: .min ... .max), radix: 16)
    /// nil if this process evaluates all groups.
    private let leases: WorkerLeases?
    private let notify: @Sendable (TenantID, [AlertNotification]) -> Void
    private let metrics = RulerMetrics()
    private let logger: Logger
    private let queue: Mutex<GroupQueue>

    /// - Parameter notify: Takes alerts to be sent.
    package init(
        evaluator: GroupEvaluator,
        store: any RuleStore,
        deletions: (any DeletionStore)? = nil,
        leases: WorkerLeases? = nil,
        logger: Logger,
        notify: @escaping @Sendable (TenantID, [AlertNotification]) -> Void
    ) {
        self.evaluator = evaluator
        self.store = store
        self.deletions = deletions
        self.leases = leases
        self.logger = logger
        self.notify = notify
        queue = Mutex(GroupQueue(settings: evaluator.settings))
    }

    /// The groups of a tenant that this process evaluates.
    func groups(of tenant: TenantID) -> [RuleGroupKey: EvaluatedGroup] {
        queue.withLock { $0.evaluatedGroups(of: tenant) }
    }

    var counts: GroupCounts { queue.withLock { $0.counts } }

    /// Puts groups in force in place of all that there are.
    ///
    /// - Parameters:
    ///   - storedAt: When groups were written to the store; those of files are missing.
    ///   - now: Milliseconds since the Unix epoch, as in all methods.
    func replaceGroups(
        _ groups: [RuleGroupKey: RuleGroup],
        storedAt: [RuleGroupKey: Int64] = [:],
        at now: Int64
    ) {
        queue.withLock { $0.replaceGroups(groups, storedAt: storedAt, at: now) }
        metrics.record(counts)
    }

    // MARK: Sharing with other processes

    /// Renews the right to evaluate groups, takes over those of processes that are gone, and goes on where they stopped.
    ///
    /// Call it after groups have been put in force: those with new alerting rules wait for it. States without a group are
    /// removed later.
    func share(at now: Int64) async throws {
        defer { metrics.record(counts) }
        if let leases, !queue.withLock({ $0.isEmpty }) {
            try await leases.renew { partition in queue.withLock { $0.isIdle(partition) } }
        }
        let current = leases?.partitions ?? HeldPartition.all
        let new = queue.withLock { $0.keep(current) }
        if !new.isEmpty {
            let numbers = Set(new.map(\.number))
            var states = try await store.groupStates(of: nil, logger: logger) {
                numbers.contains($0.partition)
            }
            for key in states.keys { states[key]?.resume(in: process) }
            for group in queue.withLock({ $0.begin(new, with: states, at: now) }) {
                logger.error(
                    "a rule group is set aside, because processes died while they evaluated it",
                    metadata: group.key.metadata()
                )
                // Other processes show the reason, too.
                _ = await save(group.state, of: group.key, group.partition)
            }
        }
        for tenant in queue.withLock({ $0.tenantsWithNewAlerts }) {
            let states = try await store.groupStates(of: tenant, logger: logger) { _ in true }
            queue.withLock { $0.takeOverAlerts(of: tenant, from: states) }
        }
    }

    /// Leaves the groups to other processes; no evaluation may run any more.
    func stop() async { await leases?.release() }

    private func mayBegin(_ partition: HeldPartition) -> Bool {
        leases?.mayBegin(partition) ?? true
    }

    private func mayWrite(_ partition: HeldPartition) -> Bool {
        leases?.mayWrite(partition) ?? true
    }

    // MARK: Evaluations

    /// The groups whose evaluation time has come, the most overdue first; each must then be given to ``evaluate(_:at:)``.
    func takeDue(at now: Int64) -> [DueGroup] {
        queue.withLock { $0.takeDue(at: now, atMost: Self.maximumConcurrent, if: mayBegin) }
    }

    /// Evaluates a group at all times that have passed since its last evaluation.
    ///
    /// While a watched group is under way, its stored state has a mark, which the next process finds if this one dies.
    func evaluate(_ due: DueGroup, at now: Int64) async {
        defer { queue.withLock { $0.end(due) } }
        if due.missedCount > 0 { metrics.missed.increment(by: due.missedCount) }
        var evaluator = evaluator
        evaluator.writer = LeasedWriter(writer: evaluator.writer) { self.mayWrite(due.partition) }
        var state = due.state
        for slot in due.times {
            guard !Task.isShuttingDownGracefully else { return await leave(due, state) }
            if await isDeleted(due.key.tenant, since: state) {
                return await stop(due, state, at: now)
            }
            if due.isWatched, slot == due.times.first {
                state.beginEvaluation(by: process)
                guard await save(state, of: due.key, due.partition) else { return }
            }
            let before = state
            do {
                state = try await evaluate(due, at: slot, from: before, by: evaluator)
            } catch {
                guard !Task.isShuttingDownGracefully else { return await leave(due, before) }
                logger.warning("rules have to wait", metadata: due.key.metadata(error))
                let reason = "\(error)"
                let shown = queue.withLock { $0.postpone(due, because: reason, at: now) }
                // Other processes show the reason, too.
                if let shown, shown != before { _ = await save(shown, of: due.key, due.partition) }
                return
            }
            state.endEvaluation(isComplete: true)
            let done = state
            if due.isWatched, slot != due.times.last { state.beginEvaluation(by: process) }
            guard await save(state, of: due.key, due.partition) else { return }
            queue.withLock { $0.evaluated(due, done, at: now) }
        }
    }

    /// Removes the mark of a group: stopping in order is no death.
    private func leave(_ due: DueGroup, _ marked: GroupState) async {
        var state = marked
        state.endEvaluation(isComplete: false)
        if state != marked { _ = await save(state, of: due.key, due.partition) }
    }

    /// - Returns: The state after the evaluation.
    private func evaluate(
        _ due: DueGroup,
        at slot: Int64,
        from before: GroupState,
        by evaluator: GroupEvaluator
    ) async throws -> GroupState {
        let isLast = slot == due.times.last
        var (state, alerts) = try await Self.cancellingAtStop {
            var state = before
            let alerts = try await evaluator.evaluate(
                due.group,
                of: due.key.tenant,
                &state,
                at: slot,
                isMadeUp: !isLast
            )
            return (state, alerts)
        }
        guard mayWrite(due.partition) else { throw EvaluationPostponed(LeasedWriter.Expired()) }
        metrics.evaluations.increment()
        if !isLast { metrics.madeUp.increment() }
        if !alerts.isEmpty { notify(due.key.tenant, alerts) }
        noteFailures(due, state, before: before)
        logger.note(rulesWithoutSeries: state.takeRulesWithoutSeries(), in: due.key)
        return state
    }

    /// Cancels work that is still under way ``stopDelay`` after the process was told to stop, and drops its result.
    private static func cancellingAtStop<Value: Sendable>(
        _ work: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        try await withThrowingTaskGroup { group in
            defer { group.cancelAll() }
            group.addTask(operation: work)
            group.addTask {
                try await gracefulShutdown()
                try await Task.sleep(for: stopDelay)
                throw CancellationError()
            }
            guard let value = try await group.next() else { throw CancellationError() }
            return value
        }
    }

    /// - Returns: Whether this process may go on with the group.
    private func save(
        _ state: GroupState,
        of key: RuleGroupKey,
        _ partition: HeldPartition
    ) async -> Bool {
        do {
            let row = RuleStateRow(
                key: key,
                evaluatedAt: state.lastSlot ?? 0,
                document: try state.document
            )
            try await store.write(row, under: partition.lease)
        } catch StoreError.leaseLost {
            logger.info(
                "another process evaluates a rule group now",
                metadata: key.metadata()
            )
            leases?.lost(partition)
            return false
        } catch {
            // The next evaluation stores it too.
            logger.warning(
                "the state of a rule group is not stored",
                metadata: key.metadata(error)
            )
        }
        return true
    }

    /// Logs rules that fail and did not fail with the same error before.
    private func noteFailures(_ due: DueGroup, _ state: GroupState, before: GroupState) {
        for (index, rule) in due.group.rules.enumerated()
        where !state.rules[index].lastError.isEmpty {
            metrics.failures.increment()
            let error = state.rules[index].lastError
            guard before.rules[index].lastError != error else { continue }
            var metadata = due.key.metadata(error)
            metadata["rule"] = "\(rule.name)"
            logger.warning("a rule fails", metadata: metadata)
        }
    }

    // MARK: Tenants that are deleted

    /// Whether the tenant was deleted since a group last changed.
    ///
    /// While the store does not answer, rules go on: nobody can delete a tenant then.
    private func isDeleted(_ tenant: TenantID, since state: GroupState) async -> Bool {
        guard let deletions, let since = state.unchangedSince else { return false }
        return (try? await deletions.isDeleted(tenant, since: since)) ?? false
    }

    private func stop(_ due: DueGroup, _ state: GroupState, at now: Int64) async {
        logger.info(
            "a rule group is stopped, because its tenant was deleted",
            metadata: due.key.metadata()
        )
        var state = state
        state.stopForDeletedTenant(due.group)
        guard await save(state, of: due.key, due.partition) else { return }
        queue.withLock { $0.evaluated(due, state, at: now) }
    }

    // MARK: Groups that are gone

    /// Ends the series of groups that have been gone for two intervals, unless another group has continued them.
    func endRemovedGroups(at now: Int64) async {
        for group in queue.withLock({ $0.takeRemoved(at: now, if: mayBegin) }) {
            do {
                try await end(group)
            } catch {
                queue.withLock { $0.postpone(group, at: now) }
            }
        }
    }

    private func end(_ group: RemovedGroup) async throws {
        let key = group.key
        let others = try await store.groupStates(of: key.tenant, logger: logger) { other in
            queue.withLock { $0.isInForce(other) }
        }
        let continued = Set(others.values.flatMap(\.series))
        let markers = group.state.series.filter { !continued.contains($0) }.map { labels in
            SampledSeries(
                labels: labels,
                samples: SampleColumns(
                    timestamps: [group.removedAt],
                    values: [StaleMarker.value]
                )
            )
        }
        let writer = LeasedWriter(writer: evaluator.writer) { self.mayWrite(group.partition) }
        // Markers would bring back the series of a deleted tenant.
        if !markers.isEmpty, await !isDeleted(key.tenant, since: group.state) {
            _ = try await writer.write(markers, of: key.tenant)
        }
        guard !queue.withLock({ $0.isInForce(key) }) else { return }
        try await store.removeRuleState(of: key, under: group.partition.lease)
    }
}
