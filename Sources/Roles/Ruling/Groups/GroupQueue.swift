package import ClusterInterface
package import MetricsModel

/// The rule groups of all tenants, and the schedule of the groups that this worker evaluates.
///
/// All tenants share the queue's lock, so the queue does not match rules with their states itself. A group that is added,
/// resumed or changed waits in ``groupsToMatch`` until the caller has done that; see ``RuleMatching``.
///
/// Times are milliseconds since the Unix epoch.
package struct GroupQueue: Sendable {
    /// The delay in milliseconds before retrying after the cluster did not respond.
    package static let retryInterval: Int64 = 5000
    /// How far ahead the clock of a group's previous worker may have been, in milliseconds.
    ///
    /// Within this tolerance, the previous worker's evaluations are not repeated. The next evaluation waits until it is
    /// due by this worker's clock.
    static let clockTolerance: Int64 = 60_000

    /// The duration in seconds from which an evaluation counts as long.
    ///
    /// After a long evaluation, ``DueGroup/isWatched`` is set for the group's next evaluation. The group's state is
    /// then stored twice, which adds relatively little time to a long evaluation.
    private static let longEvaluationSeconds = 1.0

    let settings: RulingSettings
    /// All groups in force, including those that other workers evaluate.
    private(set) var groups: [RuleGroupKey: RuleGroup] = [:]
    /// The version of each of the ``groups``.
    private(set) var versions: [RuleGroupKey: GroupVersion] = [:]
    /// For each tenant and metric name, the groups that record that metric.
    private(set) var recorders: [TenantID: [ByteString: Set<RuleGroupKey>]] = [:]
    /// The partitions of the rule groups that this worker evaluates, by number.
    private var partitions: [Int: HeldPartition] = [:]
    var entries: [RuleGroupKey: ScheduledGroup] = [:]
    private var removed: [RuleGroupKey: RemovedGroup] = [:]
    /// The tenants whose stored groups are still being parsed, so that ``groups`` may lack some of them.
    private var loading: Set<TenantID> = []
    /// The stored states whose groups are not known yet, because their tenant's groups are still being loaded.
    private var ungrouped: [RuleGroupKey: GroupState] = [:]
    /// The groups that are being evaluated or stored, possibly including removed groups.
    var running: Set<RuleGroupKey> = []
    private var probation = Probation()

    package init(settings: RulingSettings) { self.settings = settings }

    package var counts: GroupCounts {
        entries.values.reduce(into: GroupCounts()) { counts, entry in
            counts.groups += 1
            if entry.state.isQuarantined { counts.quarantined += 1 }
            guard !entry.state.isStopped else { return }
            if entry.isPostponed { counts.waiting += 1 }
            counts.failingRules += entry.failingCount
        }
    }

    /// Whether no worker has any work: there are no groups, no removed groups to clean up, and no loading tenants.
    package var isEmpty: Bool { groups.isEmpty && removed.isEmpty && loading.isEmpty }

    package func isInForce(_ key: RuleGroupKey) -> Bool { groups[key] != nil }

    // MARK: Groups and partitions

    /// Replaces all groups.
    ///
    /// - Parameters:
    ///   - replacement: The new groups, compared with the current ``groups`` and ``versions``.
    ///   - loading: The tenants whose groups are still being parsed. If a stored state of such a tenant matches no
    ///     group yet, the state is kept in `ungrouped` for a later call.
    /// - Returns: The quarantined groups among those that this call has resumed from `ungrouped`.
    @discardableResult
    mutating func replaceGroups(
        with replacement: GroupReplacement,
        loading: Set<TenantID> = [],
        at now: Int64
    ) -> [RuleGroupKey] {
        groups = replacement.groups
        versions = replacement.versions
        self.loading = loading
        for (key, recordings) in replacement.changes { updateRecorders(key, recordings) }
        for (key, entry) in entries where groups[key] == nil {
            entries[key] = nil
            remove(key, entry.state, entry.partition, entry.schedule.interval, at: now)
        }
        for (key, group) in groups {
            if var entry = entries[key] {
                if replacement.changes[key] != nil, let version = versions[key] {
                    if version != entry.version { entry.isProven = false }
                    entry.group = group
                    entry.version = version
                    entry.reschedule(schedule(key, group), at: now)
                    entry.awaitMatching(at: now)
                } else if entry.isMatched {
                    // A rule can move between groups in two steps: an earlier change added it to this group, and this
                    // change removes it from its old group. So look again for alerts that new rules can take over.
                    entry.awaitsAlerts = entry.hasNewAlertingRules
                }
                entries[key] = entry
            } else if ungrouped[key] == nil, let partition = partitions[key.partition] {
                var state = removed.removeValue(forKey: key)?.state
                state?.forgetStanding(latestSlot: schedule(key, group).latest(at: now))
                add(key, group, state, partition, at: now)
            }
        }
        let states = exchange(&ungrouped, with: [:])
        for (key, state) in states { resume(key, from: state, at: now) }
        let quarantined = states.keys.filter { entries[$0]?.state.isQuarantined == true }
        for key in quarantined { entries[key]?.isUnsaved = true }
        return quarantined.sorted(by: <)
    }

    private mutating func updateRecorders(
        _ key: RuleGroupKey,
        _ recordings: GroupReplacement.Recordings
    ) {
        var metrics = recorders.removeValue(forKey: key.tenant) ?? [:]
        for name in recordings.added { metrics[name, default: []].insert(key) }
        for name in recordings.removed {
            metrics[name]?.remove(key)
            if metrics[name]?.isEmpty == true { metrics[name] = nil }
        }
        if !metrics.isEmpty { recorders[key.tenant] = metrics }
    }

    /// Gives up all partitions that are not in `current`.
    ///
    /// - Returns: The partitions in `current` that the queue does not have yet. Pass them to ``begin(_:with:at:)``.
    package mutating func keep(_ current: Set<HeldPartition>) -> Set<HeldPartition> {
        partitions = partitions.filter { current.contains($0.value) }
        entries = entries.filter { partitions[$0.value.partition.number] == $0.value.partition }
        removed = removed.filter { partitions[$0.value.partition.number] == $0.value.partition }
        ungrouped = ungrouped.filter { partitions[$0.key.partition] != nil }
        return current.subtracting(partitions.values)
    }

    /// Begins to evaluate the rule groups that belong to the `new` partitions.
    ///
    /// - Parameter states: The stored states of the groups, from whichever worker evaluated them.
    /// - Returns: The groups that are quarantined, with their states.
    @discardableResult
    package mutating func begin(
        _ new: Set<HeldPartition>,
        with states: [RuleGroupKey: GroupState],
        at now: Int64
    ) -> [(key: RuleGroupKey, partition: HeldPartition, state: GroupState)] {
        for partition in new { partitions[partition.number] = partition }
        let numbers = Set(new.map(\.number))
        for (key, group) in groups where numbers.contains(key.partition) && states[key] == nil {
            guard let partition = partitions[key.partition] else { continue }
            add(key, group, nil, partition, at: now)
        }
        for (key, state) in states where numbers.contains(key.partition) {
            resume(key, from: state, at: now)
        }
        return entries.filter { new.contains($1.partition) && $1.state.isQuarantined }
            .map { ($0, $1.partition, $1.state) }.sorted { $0.key < $1.key }
    }

    /// Resumes a group from its stored state, or schedules the removal of the state if the group no longer exists.
    private mutating func resume(_ key: RuleGroupKey, from state: GroupState, at now: Int64) {
        guard let partition = partitions[key.partition] else { return }
        if let group = groups[key] {
            add(key, group, state, partition, at: now)
            entries[key]?.takeOver(at: now, settings)
        } else if loading.contains(key.tenant) {
            ungrouped[key] = state
        } else {
            remove(key, state, partition, settings.evaluationInterval, at: now)
        }
    }

    private mutating func add(
        _ key: RuleGroupKey,
        _ group: RuleGroup,
        _ known: GroupState?,
        _ partition: HeldPartition,
        at now: Int64
    ) {
        guard let version = versions[key] else { return }
        let schedule = schedule(key, group)
        var state = known ?? GroupState()
        // A new group starts with its next scheduled time, and does not catch up on earlier times.
        state.lastSlot = state.lastSlot ?? schedule.latest(at: now)
        var entry = ScheduledGroup(
            group: group,
            version: version,
            state: state,
            schedule: schedule,
            partition: partition
        )
        entry.awaitMatching(at: now)
        entries[key] = entry
    }

    private mutating func remove(
        _ key: RuleGroupKey,
        _ state: GroupState,
        _ partition: HeldPartition,
        _ interval: Int64,
        at now: Int64
    ) {
        removed[key] = RemovedGroup(
            key: key,
            state: state,
            partition: partition,
            removedAt: now,
            dueAt: now + 2 * interval
        )
    }

    private func schedule(_ key: RuleGroupKey, _ group: RuleGroup) -> EvaluationSchedule {
        EvaluationSchedule(
            interval: group.interval ?? settings.evaluationInterval,
            namespace: key.namespace,
            group: key.name
        )
    }

    /// The groups of a tenant that this worker evaluates.
    ///
    /// If a group is in ``groupsToMatch``, its rule states have not been matched with its current rules yet.
    package func evaluatedGroups(of tenant: TenantID) -> [RuleGroupKey: EvaluatedGroup] {
        entries.filter { $0.key.tenant == tenant }.reduce(into: [:]) { groups, element in
            groups[element.key] = EvaluatedGroup(
                namespace: element.key.namespace,
                group: element.value.group,
                state: element.value.state,
                interval: element.value.schedule.interval
            )
        }
    }

    // MARK: Evaluations

    /// Takes the groups that are due.
    ///
    /// Tenants with the fewest running evaluations go first. Within a tenant, the group that has waited longest goes
    /// first.
    ///
    /// A group is not returned again until ``end(_:)`` is called.
    ///
    /// - Parameters:
    ///   - count: The usual maximum of concurrent evaluations; see ``limitFactor(for:running:)``.
    ///   - mayBegin: Returns whether this worker may begin evaluating groups of the given partition now.
    package mutating func takeDue(
        at now: Int64,
        atMost count: Int,
        if mayBegin: (HeldPartition) -> Bool
    ) -> [DueGroup] {
        guard running.count < 4 * count else { return [] }
        let allowed = Set(partitions.values.filter(mayBegin))
        let due = entries.filter { key, entry in
            entry.isDue(at: now) && !running.contains(key) && allowed.contains(entry.partition)
        }
        let overdue = due.mapValues { $0.lastTurn(at: now) }.sorted {
            $0.value == $1.value ? $0.key.names < $1.key.names : $0.value < $1.value
        }
        let isSuspectDue = due.values.contains(where: \.isSuspect)
        var waiting = Dictionary(grouping: overdue, by: \.key.tenant).mapValues { $0[...] }
        var counts = running.reduce(into: [:]) { $0[$1.tenant, default: 0] += 1 }
        var taken: [DueGroup] = []
        while let tenant = Self.next(waiting.compactMapValues(\.first?.value), running: counts),
            let group = waiting[tenant]?.popFirst(),
            running.count < count * Self.limitFactor(for: tenant, running: counts)
        {
            guard let entry = due[group.key],
                entry.isProven
                    || probation.mayBegin(
                        isSuspect: entry.isSuspect,
                        isSuspectDue: isSuspectDue,
                        at: now
                    )
            else { continue }
            if let due = take(group.key, at: now) { taken.append(due) }
            counts[tenant, default: 0] += 1
        }
        return taken
    }

    /// The factor by which the concurrency limit is raised when this tenant starts an evaluation.
    ///
    /// A single evaluation can run for minutes, and a tenant should not have to wait that long for other tenants. So
    /// the limit is raised for a tenant that has no running evaluation, or fewer than half as many as the busiest
    /// tenant.
    private static func limitFactor(for tenant: TenantID, running: [TenantID: Int]) -> Int {
        guard let own = running[tenant] else { return 4 }
        return running.values.contains { $0 > 2 * own } ? 2 : 1
    }

    /// The tenant with the fewest running evaluations; ties go to the tenant with the earliest time in `last`.
    ///
    /// - Parameter last: For each tenant, the time since which its next due group has been waiting; see
    ///   ``ScheduledGroup/lastTurn(at:)``.
    private static func next(_ last: [TenantID: Int64], running: [TenantID: Int]) -> TenantID? {
        last.min { left, right in
            (running[left.key] ?? 0, left.value, left.key.name)
                < (running[right.key] ?? 0, right.value, right.key.name)
        }?.key
    }

    private mutating func take(_ key: RuleGroupKey, at now: Int64) -> DueGroup? {
        guard var entry = entries[key] else { return nil }
        let oldest = now - settings.catchUpTime
        let (times, missed) = entry.schedule.due(after: entry.last(at: now), at: now, since: oldest)
        guard let first = times.first else { return nil }
        entry.state.lastSlot = first - entry.schedule.interval
        entry.state.missedCount += missed
        entry.takenAt = now
        let unfinishedCount = entry.unfinishedCount.take()
        entries[key] = entry
        running.insert(key)
        if !entry.isProven { probation.begin(key, isSuspect: entry.isSuspect, at: now) }
        return DueGroup(
            key: key,
            partition: entry.partition,
            group: entry.group,
            state: entry.state,
            times: times,
            missedCount: missed,
            isWatched: !entry.isProven
                || entry.state.evaluationSeconds >= Self.longEvaluationSeconds,
            interruptedAt: entry.interruptedAt,
            skipsUnavailable: entry.unavailableSince.map {
                abs(now - $0) >= ScheduledGroup.patience
            } ?? false,
            unfinishedCount: unfinishedCount
        )
    }

    /// Records the state after an evaluation.
    ///
    /// If the group has changed during the evaluation, the state has to be matched with the new rules again.
    package mutating func evaluated(_ due: DueGroup, _ state: GroupState, at now: Int64) {
        guard var entry = entries[due.key], entry.partition == due.partition else { return }
        // `isProven` means that this process has completed an evaluation of the group's current definition. Compare the
        // versions, because the definition may have changed during the evaluation.
        entry.isProven = state.standing?.version == entry.version && !state.isStopped
        entry.state = state
        entry.isUnsaved = true
        if !state.rules.contains(where: { $0.wasUnavailable == true }) {
            entry.unavailableSince = nil
        }
        entry.awaitMatching(at: now)
        if entry.group.isCopy(of: due.group) { entry.noteMatched() }
        entries[due.key] = entry
    }

    /// Postpones a group because the cluster did not answer.
    ///
    /// - Parameter hasIngesters: Whether the ingesters have answered. If they have, the failure may affect only some of
    ///   the group's rules.
    /// - Returns: The state to show until the retry; nil if this worker does not evaluate the group any more.
    package mutating func postpone(
        _ due: DueGroup,
        because reason: String,
        hasIngesters: Bool,
        at now: Int64
    ) -> GroupState? {
        guard entries[due.key]?.partition == due.partition else { return nil }
        entries[due.key]?.postpone(because: reason, hasIngesters: hasIngesters, at: now)
        return entries[due.key]?.state
    }

    /// Records that the evaluation of a group has ended, with or without a result.
    package mutating func end(_ key: RuleGroupKey) {
        running.remove(key)
        probation.end(key)
        entries[key]?.applyReceipts()
    }

    /// Whether no group of the partition is being evaluated, and all their states are saved.
    package func isIdle(_ partition: HeldPartition) -> Bool {
        !running.contains { $0.partition == partition.number }
            && !entries.values.contains { $0.isUnsaved && $0.partition == partition }
    }

    // MARK: Groups that are gone

    /// Takes the groups that were removed at least two evaluation intervals ago.
    package mutating func takeRemoved(
        at now: Int64,
        if mayBegin: (HeldPartition) -> Bool
    ) -> [RemovedGroup] {
        let due = removed.values.filter {
            $0.dueAt <= now && !loading.contains($0.key.tenant) && mayBegin($0.partition)
        }
        for group in due { removed[group.key] = nil }
        return due.sorted { $0.key < $1.key }
    }

    /// Requeues a removed group for a later retry, because the cluster did not respond.
    package mutating func postpone(_ group: RemovedGroup, at now: Int64) {
        guard groups[group.key] == nil, partitions[group.partition.number] == group.partition else {
            return
        }
        removed[group.key] = group
        removed[group.key]?.dueAt = now + Self.retryInterval
    }
}
