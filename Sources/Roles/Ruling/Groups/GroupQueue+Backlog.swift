internal import ClusterInterface
internal import MetricsModel

/// Lets groups wait after an outage; see ``BacklogWait``.
extension GroupQueue {
    mutating func noteInterruption(at now: Int64) {
        for key in entries.keys {
            entries[key]?.interruptedAt = now
            entries[key]?.backlog = BacklogWait(start: now)
        }
    }

    /// Takes the newest timestamp of each source tenant, and returns the earliest; nil if the ingesters report none.
    ///
    /// A source that the ingesters no longer report after a restart counts with its last known timestamp.
    mutating func earliest(of newestSent: [TenantID: Int64], readBy key: RuleGroupKey) -> Int64? {
        guard let entry = entries[key], !newestSent.isEmpty else { return newestSent.values.min() }
        let times = entry.sourceTimes.filter { entry.group.sourceTenants.contains($0.key) }
            .merging(newestSent) { _, new in new }
        entries[key]?.sourceTimes = times
        return times.values.min()
    }

    /// Makes a group wait if the senders may have a backlog, even if no evaluation has failed.
    ///
    /// A backlog is suspected if the senders' samples are later than usual, or if so many ingesters have restarted that
    /// writes may have failed, and no sample has reached them since.
    ///
    /// - Parameter newestSent: The timestamp of the tenant's newest sample; nil after such a restart.
    /// - Returns: Whether the group may have to wait, and whether its tenant's samples have just become late.
    mutating func note(
        newestSent: Int64?,
        in state: inout GroupState,
        of key: RuleGroupKey,
        at now: Int64
    ) -> (mayWait: Bool, hasBecomeLate: Bool) {
        state.note(newestSent: newestSent, at: now)
        let isWaiting = entries[key]?.backlog != nil
        var isLate = newestSent == nil && entries[key]?.hadSentSamples == true
        if var arrival = state.arrival {
            if entries[key]?.lags.note(&arrival, isWaiting: isWaiting, at: now) == true {
                isLate = true
            }
            state.arrival = arrival
        }
        let hasBecomeLate = isLate && !isWaiting
        if hasBecomeLate { beginWait(of: key.tenant) }
        entries[key]?.hadSentSamples = newestSent != nil
        return (entries[key]?.backlog != nil, hasBecomeLate)
    }

    /// Makes all groups of a tenant wait for the backlog.
    ///
    /// This includes groups that become due only after the late samples have arrived, because they may read the results
    /// of recording rules that have not caught up yet.
    private mutating func beginWait(of tenant: TenantID) {
        for key in entries.keys where key.tenant == tenant && entries[key]?.backlog == nil {
            entries[key]?.backlog = BacklogWait()
        }
    }

    /// The other groups of a tenant that record any of these metrics.
    func recorders(of metrics: Set<ByteString>, readBy key: RuleGroupKey) -> Set<RuleGroupKey> {
        Set(metrics.flatMap { recorders[key.tenant]?[$0] ?? [] }).subtracting([key])
    }

    /// The earliest next evaluation time among the given groups; nil if no such time is known.
    ///
    /// Groups that this worker knows to be suspended are ignored.
    ///
    /// - Parameter stored: The last evaluation times of groups that other workers evaluate.
    func nextEvaluation(of keys: Set<RuleGroupKey>, stored: [RuleGroupKey: Int64]) -> Int64? {
        keys.compactMap { key in
            guard let group = groups[key], entries[key]?.state.isStopped != true else { return nil }
            let last = entries[key]?.state.lastSlot ?? stored[key]
            return last.map { $0 + (group.interval ?? settings.evaluationInterval) }
        }.min()
    }

    /// Returns the due evaluation times that need not wait for delayed samples or recordings.
    ///
    /// While the group waits for such a backlog, the queue checks it again every second.
    mutating func admit(
        _ due: DueGroup,
        _ arrival: SampleArrival?,
        recordedUntil: Int64?,
        at now: Int64
    ) -> [Int64] {
        let offset = due.group.queryOffset ?? settings.queryOffset
        let limit = entries[due.key]?.backlog?.limit(
            arrival,
            recordedUntil: recordedUntil,
            offset: offset,
            at: now
        )
        entries[due.key]?.isPostponed = false
        guard let limit else {
            entries[due.key]?.backlog = nil
            return due.times
        }
        entries[due.key]?.retryAt = now + 1000
        return due.times.filter { $0 <= limit }
    }
}
