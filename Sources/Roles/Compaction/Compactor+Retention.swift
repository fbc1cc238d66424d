internal import ClusterInterface
internal import CoreMetrics
internal import MetricsModel

extension Compactor {
    /// Retires a tenant's blocks that are past its longest retention, and removes expired series from newer blocks.
    func applyRetention(of tenant: TenantID, _ tally: PassTally) async throws {
        guard let policy = retention.policy(tenant) else { return }
        let plan = try await checkedPlan(policy, of: tenant)
        let retires = try await hasBlocks(of: tenant, endingBy: plan.retiredEnd)
        var jobs: [RetentionPass.Job] = []
        if let marks = retentionSupport?.store {
            jobs = try await RetentionPass.jobs(of: plan, for: tenant, in: marks)
        }
        guard retires || !jobs.isEmpty else { return }
        let lease = try await store.acquireLease(
            "retention",
            of: tenant,
            holder: settings.holder,
            lasting: settings.leaseDuration
        )
        guard let lease else { return }
        do {
            if retires {
                try await retentionSupport?.store.add(
                    AppliedRetention(tenant: tenant, text: policy.text, time: retention.now())
                )
                let count = try await store.retireBlocks(
                    endingBy: plan.retiredEnd,
                    under: lease,
                    grace: settings.grace
                )
                metrics.expired.increment(by: count)
                tally.update { $0.expired += count }
            }
            try await removeSeries(jobs, by: policy, under: lease, tally)
        } catch {
            try? await store.releaseLease(lease)
            throw error
        }
        try await store.releaseLease(lease)
    }

    private func checkedPlan(
        _ policy: RetentionPolicy,
        of tenant: TenantID
    ) async throws -> RetentionPlan {
        guard let support = retentionSupport else {
            return RetentionPlan(policies: [policy], now: retention.now())
        }
        guard let follower = support.follower else {
            return try await plan(policy, of: tenant, support)
        }
        let sleep: (Duration) async throws -> Void = { [clock] in try await clock.sleep(for: $0) }
        // Plan only after the check for lost commits. A failover may have lost the record of a policy with a longer
        // retention. In that case the check restarts the delay that must pass before the current policy removes
        // samples.
        return try await follower.inCheckedTerm(sleep: sleep) {
            try await plan(policy, of: tenant, support)
        }
    }

    /// Records the policy in the store, and returns the plan for removing expired samples.
    ///
    /// A change of policy takes effect after a delay. Until then, the plan also keeps the samples that the replaced
    /// policy keeps.
    private func plan(
        _ policy: RetentionPolicy,
        of tenant: TenantID,
        _ support: RetentionSupport
    ) async throws -> RetentionPlan {
        let before = try await support.store.history(of: tenant)
        // Write only on a change: most passes find nothing new, and in SQLite a write has to wait for others.
        let isChanged = before.recording(policy).entries != before.entries
        let history = isChanged ? try await support.store.record(policy, of: tenant) : before
        let earlier = try history.holdingBack(policy, parse: support.parse)
        let until = earlier.map(\.until).max()
        metrics.setRetentionChange(until, of: tenant)
        if let until {
            if !before.ends(with: policy) { support.onEvent(tenant, .pending(until: until)) }
        } else if isChanged {
            support.onEvent(tenant, before.hasReplaced(policy) ? .takenBack : .inForce)
        }
        // Use the earlier of the two clocks, so that a clock that is ahead cannot remove samples early.
        let now = min(retention.now(), history.now)
        return RetentionPlan(policies: [policy] + earlier.map(\.policy), now: now)
    }

    private func hasBlocks(of tenant: TenantID, endingBy end: Int64) async throws -> Bool {
        guard end > .min else { return false }
        return try await store.blocks(of: tenant, overlapping: TimeRange(start: .min, end: end))
            .contains { $0.range.end <= end }
    }

    private func removeSeries(
        _ jobs: [RetentionPass.Job],
        by policy: RetentionPolicy,
        under lease: Lease,
        _ tally: PassTally
    ) async throws {
        guard let support = retentionSupport, !jobs.isEmpty else { return }
        let pass = RetentionPass(
            store: store,
            marks: support.store,
            workers: workers,
            settings: settings,
            lease: lease,
            applied: AppliedRetention(
                tenant: lease.tenant,
                text: policy.text,
                time: retention.now()
            )
        ) { [retention] in retention.policy(lease.tenant) == policy }
        let done = try await leaseKeeper.keep(lease) { try await pass.run(jobs) }
        metrics.samplesExpired.increment(by: done.samples)
        if done.blocks > 0 {
            support.onEvent(
                lease.tenant,
                .removed(blocks: done.blocks, samples: done.samples, size: done.size)
            )
        }
        if done.isCut { support.onEvent(lease.tenant, .unfinished) }
        for cause in done.failures { fail("retention of tenant \(lease.tenant): \(cause)", tally) }
    }
}
