package import ClusterInterface
package import Logging
internal import Machine
package import MetricsModel
internal import Scheduling
internal import Synchronization

/// Evaluates the rule groups that belong to this process, and keeps their states in the store.
///
/// Evaluations run side by side, one at a time for each group. Each evaluation ends by saving the group's state, so
/// that a restart changes nothing, and any other process can take over. While the store is unavailable, evaluations
/// continue without it.
///
/// Times are milliseconds since the Unix epoch.
package final class Ruler: Sendable {
    /// The conditions that affect all groups.
    struct Conditions {
        var hasSeveralTenants = false
        var isStoreAway = false
        /// When the store was last unavailable.
        var storeAwayAt: Int64?
    }

    /// The usual maximum number of groups that are evaluated at the same time; ``GroupQueue`` may exceed it.
    static let maximumConcurrent = 8

    let evaluator: GroupEvaluator
    /// The memory claims for the states of the groups.
    let claims = Mutex<[RuleGroupKey: MemoryClaim]>([:])
    let store: any RuleStore
    /// The store of deletion requests; nil if tenants cannot be deleted.
    private let deletions: (any DeletionStore)?
    /// Identifies this run of the process.
    let process: String
    let clock: any ProcessClock
    /// The leases for this process's partitions; nil if it evaluates all groups.
    private let leases: WorkerLeases?
    /// Asks the store whether any distributor runs; nil if this process accepts the writes itself.
    let hasDistributor: (@Sendable () async throws -> Bool)?
    let sink: any AlertSink
    let metrics = RulerMetrics()
    let logger: Logger
    let queue: Mutex<GroupQueue>
    let conditions = Mutex(Conditions())
    /// Briefly caches the timestamp of each tenant's newest sample.
    ///
    /// In the same way, `storedSlots` caches the last evaluation times of each tenant's groups.
    let newestSent = TenantAnswers<Int64?>()
    let storedSlots = TenantAnswers<[RuleGroupKey: Int64]>()
    let distributorAnswers = TenantAnswers<Bool>()

    package init(
        evaluator: GroupEvaluator,
        store: any RuleStore,
        deletions: (any DeletionStore)? = nil,
        leases: WorkerLeases? = nil,
        hasDistributor: (@Sendable () async throws -> Bool)? = nil,
        sink: any AlertSink,
        clock: any ProcessClock = SystemClock(),
        logger: Logger
    ) {
        self.evaluator = evaluator
        self.store = store
        self.deletions = deletions
        self.leases = leases
        self.hasDistributor = hasDistributor
        self.sink = sink
        self.clock = clock
        process = String(clock.randomBits(), radix: 16)
        self.logger = logger
        queue = Mutex(GroupQueue(settings: evaluator.settings))
    }

    /// The groups of a tenant that this process evaluates.
    package func groups(of tenant: TenantID) -> [RuleGroupKey: EvaluatedGroup] {
        let (found, waiting) = queue.withLock { ($0.evaluatedGroups(of: tenant), $0.groupsToMatch) }
        var groups = found
        for key in waiting {
            if let group = groups[key]?.group { groups[key]?.state.adapt(to: group) }
        }
        return groups
    }

    var counts: GroupCounts { queue.withLock { $0.counts } }

    /// Replaces all groups; calls must not overlap.
    ///
    /// - Parameters:
    ///   - storedAt: When groups were written to the store; groups from files have no entry.
    ///   - loading: The tenants whose groups are still being parsed, so that `groups` may lack some of them.
    ///   - formerTenants: The tenants that have had groups before; they count towards `hasSeveralTenants` too.
    func replaceGroups(
        _ groups: [RuleGroupKey: RuleGroup],
        storedAt: [RuleGroupKey: Int64] = [:],
        loading: Set<TenantID> = [],
        formerTenants: Set<TenantID> = [],
        at now: Int64
    ) {
        let tenants = formerTenants.union(groups.keys.map(\.tenant))
        conditions.withLock { $0.hasSeveralTenants = tenants.count > 1 }
        let (former, versions) = queue.withLock { ($0.groups, $0.versions) }
        let replacement = GroupReplacement(
            groups,
            storedAt: storedAt,
            former: former,
            formerVersions: versions
        )
        // Keep the former groups alive, so that their rules are not freed under the lock.
        let quarantined = withExtendedLifetime(former) {
            queue.withLock { $0.replaceGroups(with: replacement, loading: loading, at: now) }
        }
        matchRules()
        for key in quarantined { reportQuarantine(of: key) }
        metrics.record(counts)
    }

    private func matchRules() {
        for key in queue.withLock({ $0.groupsToMatch }) { matchRules(of: key) }
    }

    /// Matches a group's rules with its states outside the lock, if the group waits for that.
    ///
    /// The matching is repeated if an evaluation ends meanwhile. No further evaluation of the group is taken from the
    /// queue until the matching has succeeded.
    func matchRules(of key: RuleGroupKey) {
        while var matching = queue.withLock({ $0.matching(of: key) }) {
            matching.adapt()
            queue.withLock { [matching] in $0.finishMatching(matching) }
        }
    }

    // MARK: Sharing with other processes

    /// Renews this process's leases, and takes over the groups of processes that have left.
    ///
    /// A group that is taken over continues from its stored state. A stored state whose group no longer exists is
    /// removed later.
    ///
    /// This method also looks up the alerts that new alerting rules had in other groups. A group with such rules is not
    /// evaluated before that lookup, so call this method after replacing the groups.
    func share(at now: Int64) async throws {
        defer { metrics.record(counts) }
        if queue.withLock({ $0.isEmpty }) {
            leases?.rest()
        } else {
            try await leases?.renew { partition in queue.withLock { $0.isIdle(partition) } }
        }
        takeReceipts()
        let borrowed = queue.withLock { $0.entries.filter { isBorrowed($0.value.partition) } }
            .mapValues(\.state)
        let new = newPartitions()
        if !new.isEmpty {
            await begin(new, with: try await store.ruleStates(of: nil), or: borrowed, at: now)
        }
        for tenant in queue.withLock({ $0.tenantsWithNewAlerts }) {
            let states = try await store.groupStates(of: tenant, logger: logger) { _ in true }
            takeOverAlerts(of: tenant, from: states, tries: Self.takeOverTries)
        }
    }

    private static let takeOverTries = 5

    /// Lets alerting rules that have moved to another group, or whose group was renamed, keep their alerts.
    ///
    /// A group that still waits after all tries is logged, and waits for the next call of ``share(at:)``.
    ///
    /// - Parameter states: The states of all groups of the tenant, including removed groups.
    func takeOverAlerts(of tenant: TenantID, from states: [RuleGroupKey: GroupState], tries: Int) {
        // If a delivery receipt or an evaluation changes a group during a try, the queue rejects the result for that
        // group. Retry at once, because the alerts may come from the stored states of removed groups. Those states may
        // be deleted before the next call of `share(at:)`.
        for _ in 0..<tries where queue.withLock({ $0.awaitsAlerts(of: tenant) }) {
            tryTakeOver(of: tenant, from: states)
        }
        for matching in queue.withLock({ $0.takeOvers(of: tenant) }) {
            logger.warning(
                "a rule group waits to take over alerts from other groups, trying again later",
                metadata: matching.key.metadata()
            )
        }
    }

    private func tryTakeOver(of tenant: TenantID, from states: [RuleGroupKey: GroupState]) {
        let groups = queue.withLock { $0.groups }
        let departed = states.sorted { $0.key < $1.key }.flatMap { key, state in
            state.departures(from: groups[key])
        }
        let pool = RuleStatePool(departed)
        for var matching in queue.withLock({ $0.takeOvers(of: tenant) }) {
            matching.takeOver(pool)
            queue.withLock { [matching] in $0.finishTakeOver(matching) }
        }
    }

    /// Sends a heartbeat to the other rulers through the ingesters.
    func beat() async {
        if !queue.withLock({ $0.isEmpty }) { await leases?.beat(isStoreAway: isStoreAway) }
    }

    /// Takes over the groups of dead processes during a store outage, using states that were read before the outage.
    ///
    /// - Parameter isRestart: True if this process has never reached the store since it started. If it is also the only
    ///   ruler, it then starts all groups.
    func share(from states: () -> [RuleStateRow], isRestart: Bool, at now: Int64) async {
        // Until the store is back, start only borrowed partitions, which this process takes over from dead processes
        // without a lease. All other partitions wait for their stored states. If they started from old copies of the
        // states, they would overwrite the newer stored states after a short outage. The exception is a restart of the
        // only ruler, which starts all partitions.
        let new = newPartitions().filter { isBorrowed($0) || isRestart && leases == nil }
        if !new.isEmpty { await begin(new, with: states(), at: now) }
    }

    func isBorrowed(_ partition: HeldPartition) -> Bool { leases != nil && partition.lease == nil }

    /// Gives up the partitions that this process no longer holds.
    ///
    /// - Returns: The partitions that this process holds but has not begun to evaluate.
    private func newPartitions() -> Set<HeldPartition> {
        let current = leases?.partitions ?? HeldPartition.all
        return queue.withLock { queue in
            let before = Set(queue.entries.keys)
            let new = queue.keep(current)
            if queue.entries.count < before.count {
                sink.forget(before.subtracting(queue.entries.keys))
            }
            return new
        }
    }

    /// - Parameter borrowed: The states of groups that this process has evaluated without a lease.
    private func begin(
        _ partitions: Set<HeldPartition>,
        with rows: [RuleStateRow],
        or borrowed: [RuleGroupKey: GroupState] = [:],
        at now: Int64
    ) async {
        let numbers = Set(partitions.map(\.number))
        var states = rows.groupStates(logger: logger) { numbers.contains($0.partition) }
        for key in states.keys { states[key]?.resume(in: process) }
        let newer = borrowed.filter { key, own in
            states[key].map(own.continues) ?? numbers.contains(key.partition)
        }
        states.merge(newer) { _, own in own }
        let quarantined = queue.withLock { queue in
            defer { for key in newer.keys { queue.entries[key]?.isUnsaved = true } }
            return queue.begin(partitions, with: states, at: now)
        }
        matchRules()
        for group in quarantined {
            reportQuarantine(of: group.key)
            // Save the state so that other processes can also show why the group is quarantined.
            _ = await save(group.state, of: group.key, group.partition)
        }
    }

    private func reportQuarantine(of key: RuleGroupKey) {
        logger.error(
            "a rule group is set aside, because processes died while they evaluated it",
            metadata: key.metadata()
        )
    }

    /// Saves unsaved states and releases the leases; no evaluation may be running any more.
    func stop() async {
        takeReceipts()
        await saveChanged()
        await leases?.release()
    }

    func mayBegin(_ partition: HeldPartition) -> Bool { leases?.mayBegin(partition) ?? true }

    func mayWrite(_ partition: HeldPartition) -> Bool { leases?.mayWrite(partition) ?? true }

    // MARK: Alerts between evaluations

    /// Sends the alerts that no evaluation has sent in time, and records delivery errors.
    func followAlerts(at now: Int64) {
        queue.withLock { queue in
            let ends = queue.takeEndsOfDeparted(at: now, if: mayWrite)
            for (group, alerts) in ends + queue.takeReminders(at: now, if: mayWrite) {
                sink.send(alerts, of: group)
            }
            queue.note(deliveryErrors: sink.deliveryError)
        }
    }

    func takeReceipts() {
        let receipts = sink.takeReceipts()
        if !receipts.isEmpty { queue.withLock { $0.take(receipts) } }
    }

    // MARK: The store

    var isStoreAway: Bool { conditions.withLock { $0.isStoreAway } }

    /// Records whether the store is unavailable, so that evaluations do not wait for it.
    func note(isStoreAway: Bool, at now: Int64) {
        let wasAway = conditions.withLock { conditions in
            defer { conditions.isStoreAway = isStoreAway }
            if isStoreAway { conditions.storeAwayAt = now }
            return conditions.isStoreAway
        }
        guard isStoreAway, wasAway else { return }
        // The stored states cannot be read, so new rules start without the alerts that they may have had in other
        // groups.
        queue.withLock { $0.skipTakeOvers() }
    }

    /// Stores the group states that have changed after their last evaluation, and those that the evaluation failed to
    /// save.
    ///
    /// - Returns: False if a write failed.
    @discardableResult
    func saveChanged(atMost count: Int = .max) async -> Bool {
        for key in queue.withLock({ $0.unsaved }).prefix(count) {
            guard let (state, partition) = queue.withLock({ $0.beginSaving(key) }) else { continue }
            let outcome = await save(state, of: key, partition)
            queue.withLock { queue in
                if outcome != .failed { queue.saved(key) }
                queue.end(key)
            }
            if outcome == .failed { return false }
        }
        return true
    }

    enum SaveOutcome {
        case saved
        case failed
        /// The state was not saved, because another process has taken over the group.
        case lost
    }

    func save(
        _ state: GroupState,
        of key: RuleGroupKey,
        _ partition: HeldPartition
    ) async -> SaveOutcome {
        guard !isStoreAway else { return .failed }
        // Do not save the state of a borrowed partition, which this process evaluates without a lease. The state is
        // saved once the process has the lease.
        guard !isBorrowed(partition) else { return .saved }
        do {
            let row = RuleStateRow(
                key: key,
                evaluatedAt: state.lastSlot ?? 0,
                document: try state.document
            )
            try await store.write(row, under: partition.lease)
            return .saved
        } catch StoreError.leaseLost {
            logger.info("another process evaluates a rule group now", metadata: key.metadata())
            leases?.lost(partition)
            return .lost
        } catch {
            logger.warning("the state of a rule group is not stored", metadata: key.metadata(error))
            return .failed
        }
    }

    /// Whether the tenant was deleted after the last change to the group's definition.
    ///
    /// While the store is unavailable, this returns false and the rules keep running, because nobody can delete a
    /// tenant during that time.
    func isDeleted(_ tenant: TenantID, since state: GroupState) async -> Bool {
        guard let deletions, let since = state.unchangedSince, !isStoreAway else { return false }
        return (try? await deletions.isDeleted(tenant, since: since)) ?? false
    }

    // MARK: Groups that are gone

    /// Marks the series of removed groups as stale and resolves their alerts, two intervals after the removal.
    ///
    /// Series and alerts that another group has taken over are left alone.
    func endRemovedGroups(at now: Int64) async {
        let removed = queue.withLock { $0.takeRemoved(at: now) { mayBegin($0) && !isBorrowed($0) } }
        for (tenant, groups) in Dictionary(grouping: removed, by: \.key.tenant).sorted(by: {
            $0.key < $1.key
        }) {
            let others = try? await store.groupStates(of: tenant, logger: logger) { other in
                queue.withLock { $0.isInForce(other) }
            }
            let continued = others.map { Set($0.values.flatMap(\.series)) }
            for group in groups {
                if let continued, (try? await end(group, except: continued)) != nil { continue }
                queue.withLock { $0.postpone(group, at: now) }
            }
        }
    }

    /// Warns that the series of a removed rule or group get no staleness markers, and end after the lookback period.
    func logDroppedMarkers(of key: RuleGroupKey, _ error: any Error) {
        logger.warning(
            "the staleness markers of removed rules are dropped",
            metadata: key.metadata(error)
        )
    }

    /// - Parameter continued: The series that other groups of the tenant write.
    private func end(_ group: RemovedGroup, except continued: Set<Labels>) async throws {
        let key = group.key
        let markers = group.state.series.filter { !continued.contains($0) }
            .map { SampledSeries(endOf: $0, at: group.removedAt) }
        let writer = LeasedWriter(writer: evaluator.writer) { self.mayWrite(group.partition) }
        // A deleted tenant gets no staleness markers, because they would recreate its series.
        if !markers.isEmpty, await !isDeleted(key.tenant, since: group.state) {
            do {
                _ = try await writer.write(markers, of: key.tenant)
            } catch {
                guard error.isPermanentRefusal else { throw error }
                logDroppedMarkers(of: key, error)
            }
        }
        guard !queue.withLock({ $0.isInForce(key) }) else { return }
        try await store.removeRuleState(of: key, under: group.partition.lease)
        let departed = group.state.departures(from: nil)
        queue.withLock { queue in
            sink.send(queue.ends(of: departed, key.tenant, at: group.removedAt), of: key)
        }
    }
}
