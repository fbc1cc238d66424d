internal import ClusterInterface
internal import Logging
internal import MetricsModel
internal import Synchronization

/// Tracks the progress of the samples and recordings that a group reads.
extension Ruler {
    /// Records that this process was paused and accepted no writes, so the senders may have a backlog of samples.
    func noteInterruption(at now: Int64) { queue.withLock { $0.noteInterruption(at: now) } }

    /// The timestamp of the newest sample that clients have sent for the tenant whose data the group reads.
    ///
    /// If the group has several source tenants, the newest timestamp is looked up for each, and the earliest one is
    /// returned.
    func newestSent(for due: DueGroup, at now: Int64) async throws -> Int64? {
        var times: [TenantID: Int64] = [:]
        for tenant in due.group.sourceTenants.isEmpty ? [due.key.tenant] : due.group.sourceTenants {
            times[tenant] = try await newestSent.answer(for: tenant, at: now) {
                try await evaluator.evaluator.newestSent(by: tenant)
            }
        }
        return queue.withLock { $0.earliest(of: times, readBy: due.key) }
    }

    /// The evaluation times of a group that need not wait for samples or recordings.
    func admittedTimes(
        of due: DueGroup,
        _ state: inout GroupState,
        newestSent: Int64?,
        at now: Int64
    ) async -> [Int64] {
        let (mayWait, hasBecomeLate) = queue.withLock {
            $0.note(newestSent: newestSent, in: &state, of: due.key, at: now)
        }
        if hasBecomeLate {
            logger.info(
                "the samples of a tenant are later than usual, and its rules wait for them",
                metadata: ["tenant": "\(due.key.tenant)"]
            )
        }
        if mayWait, await lacksDistributor(at: now) {
            queue.withLock { $0.entries[due.key]?.backlog?.noteWritesFail(at: now) }
        }
        let recorded = mayWait ? await recordedUntil(for: due, at: now) : nil
        return queue.withLock { $0.admit(due, state.arrival, recordedUntil: recorded, at: now) }
    }

    /// Whether the store says that no distributor runs.
    private func lacksDistributor(at now: Int64) async -> Bool {
        guard let hasDistributor, !isStoreAway else { return false }
        // The result is the same for all tenants, so it is cached under one key.
        return (try? await distributorAnswers.answer(for: .anonymous, at: now, hasDistributor))
            == false
    }

    /// The earliest next evaluation time of the groups whose recordings a group reads; nil if there are none.
    private func recordedUntil(for due: DueGroup, at now: Int64) async -> Int64? {
        let metrics = due.group.selectedMetrics
        let (groups, areOwn) = queue.withLock { queue in
            let groups = queue.recorders(of: metrics, readBy: due.key)
            return (groups, groups.allSatisfy { queue.entries[$0] != nil })
        }
        var stored: [RuleGroupKey: Int64]?
        if !areOwn, !isStoreAway {
            stored = try? await storedSlots.answer(for: due.key.tenant, at: now) {
                try await store.ruleStates(of: due.key.tenant).reduce(into: [:]) {
                    $0[$1.key] = $1.evaluatedAt
                }
            }
        }
        return queue.withLock { $0.nextEvaluation(of: groups, stored: stored ?? [:]) }
    }
}

/// Caches one value per tenant for up to a second, so that the tenant's groups share a lookup.
final class TenantAnswers<Answer: Sendable>: Sendable {
    private let state = Mutex<(second: Int64, answers: [TenantID: Answer])>((0, [:]))

    func answer(
        for tenant: TenantID,
        at now: Int64,
        _ ask: () async throws -> Answer
    ) async rethrows -> Answer {
        let known = state.withLock { state in
            if state.second != now / 1000 { state = (now / 1000, [:]) }
            return state.answers[tenant]
        }
        if let known { return known }
        let answer = try await ask()
        state.withLock { _ = $0.answers.updateValue(answer, forKey: tenant) }
        return answer
    }
}
