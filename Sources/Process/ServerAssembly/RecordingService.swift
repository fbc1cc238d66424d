package import Assembly
internal import BackgroundWork
package import ClusterInterface
internal import Logging
package import MetricsModel
internal import PromQL
package import Querying
package import Ruling
internal import ServiceLifecycle
package import StorageSchema
internal import Synchronization
internal import Traffic

/// Records the events of service level objectives, and the service traffic of tenants with `limits.recordServices`.
///
/// Tenants with that setting also get the built-in mesh alerts.
package final class RecordingService: Service {
    private let builder: RoleBuilder
    private let store: any SQLStore
    private let rules: RuleSources
    private let querier: Querier
    private let writer: (any SampleWriter)?
    private let allTenants: @Sendable () async -> [TenantID]
    private let recordings = Mutex<[TenantID: [Recording]]>([:])
    private let schedule = Mutex(RecordingSchedule())

    private static let leaseName = "recordings/services"
    /// The maximum number of tenants whose recordings are updated at the same time.
    private static let concurrency = 4
    /// The length of a tenant's time slice in milliseconds; no further step begins after it has passed.
    private static let timeSlice: Int64 = 1000
    /// The pause in milliseconds after a tenant's recording could not proceed.
    ///
    /// That happens if the store fails, if a deletion is pending, or if another process holds the tenant's lease.
    private static let pause: Int64 = 30_000

    /// - Parameters:
    ///   - writer: Writes the recorded samples; nil if this process evaluates no rules, and only lists them.
    ///   - allTenants: Lists the tenants that have samples.
    package init(
        _ builder: RoleBuilder,
        store: any SQLStore,
        rules: RuleSources,
        querier: Querier,
        writer: (any SampleWriter)?,
        allTenants: @escaping @Sendable () async -> [TenantID]
    ) {
        (self.builder, self.rules, self.querier, self.writer, self.allTenants) = (
            builder, rules, querier, writer, allTenants
        )
        self.store = store
        rules.awaitBuiltInGroups()
    }

    package func run() async throws {
        let alerts = try RuleGroupDocument(yaml: MeshAlerts.group, features: .standard).group
        await withDiscardingTaskGroup { tasks in
            if let writer { tasks.addTask { await self.record(with: writer) } }
            await PeriodicJob(every: .milliseconds(50), startsAtOnce: true, on: builder.clock).run(
                until: self.builder.areLimitsRead()
            ) {}
            var known: Set<TenantID> = []
            await PeriodicJob(every: .seconds(1), startsAtOnce: true, on: builder.clock).run {
                [self] in
                let limits = builder.limits
                // Never remove a known tenant here, because `allTenants` may omit some tenants during an outage.
                if limits.defaults.recordServices { known.formUnion(await allTenants()) }
                let wanted = Set(
                    known.union(limits.overrides.keys).filter {
                        limits.limits(for: $0).recordServices
                    }
                )
                var all: [TenantID: [Recording]] = wanted.reduce(into: [:]) {
                    $0[$1] = Recording.ofMesh
                }
                for (key, objective) in rules.objectives {
                    all[key.tenant, default: []].append(objective.indicator.recording)
                }
                recordings.withLock { $0 = all }
                schedule.withLock { $0.setTenants(Set(all.keys)) }
                rules.provide(alerts, in: MeshAlerts.namespace, to: wanted)
            }
        }
    }

    /// Serves a few tenants at a time, starting with those that have waited longest, so that one tenant's slow step
    /// does not hold up the others.
    private func record(with writer: any SampleWriter) async {
        await withDiscardingTaskGroup { tasks in
            for _ in 0..<Self.concurrency {
                tasks.addTask { [self] in
                    await PeriodicJob(every: .milliseconds(250), on: builder.clock).run { [self] in
                        while !Task.isCancelled,
                            let (tenant, queue) = schedule.withLock({
                                $0.take(at: builder.clock.uptime)
                            })
                        {
                            await serve(tenant, queue, writer)
                        }
                    }
                }
            }
        }
    }

    /// Runs a tenant's recordings for one time slice, and then pauses the tenant for as long as the slice took.
    private func serve(
        _ tenant: TenantID,
        _ queue: RecordingQueue,
        _ writer: any SampleWriter
    ) async {
        let (clock, start) = (builder.clock, builder.clock.uptime)
        var (queue, pause) = (queue, Self.pause)
        do {
            try await update(&queue, for: recordings.withLock { $0[tenant] ?? [] }, of: tenant)
            if !queue.hasWork(at: clock.wallClock) {
                pause = Self.timeSlice
            } else if try await runSteps(of: tenant, &queue, writer) {
                pause = clock.uptime - start
            }
        } catch {
            warn(error, of: tenant)
        }
        schedule.withLock { $0.putBack(queue, of: tenant, dueAt: clock.uptime + pause) }
    }

    private func update(
        _ queue: inout RecordingQueue,
        for recordings: [Recording],
        of tenant: TenantID
    ) async throws {
        let now = builder.clock.wallClock
        guard queue.needsUpdate(for: recordings, at: now) else { return }
        let storedAt = try await store.lastBlockTime(
            of: tenant,
            startingBefore: RecordingQueue.oldTime(at: now)
        )
        queue.update(for: recordings, oldBlockAt: storedAt ?? 0, at: now)
    }

    /// Runs recording steps for one time slice; returns false if a deletion or another process's lease prevents it.
    ///
    /// The lease only avoids duplicate work. Without it, two processes would write the same samples, which is harmless.
    private func runSteps(
        of tenant: TenantID,
        _ queue: inout RecordingQueue,
        _ writer: any SampleWriter
    ) async throws -> Bool {
        let (store, clock) = (builder.store, builder.clock)
        // Do not record while a deletion is pending. The deletion would also remove the samples that are written now,
        // and could leave an hour partly recorded.
        if try await isDeletingRecordings(of: tenant) {
            builder.logger.info(
                "the recording of traffic waits for a deletion",
                metadata: ["tenant": "\(tenant)"]
            )
            return false
        }
        guard
            let lease = try await store.acquireLease(
                Self.leaseName,
                of: tenant,
                holder: builder.settings.instanceID,
                lasting: .seconds(120)
            )
        else { return false }
        let end = clock.uptime + Self.timeSlice
        var recordedUntil: Int64?
        while clock.uptime < end, !Task.isCancelled, let round = queue.take(at: clock.wallClock) {
            do {
                let next = try await step(round, of: tenant, writer)
                recordedUntil = next.recordedUntil ?? recordedUntil
                queue.putBack(next, hasFailed: false, at: clock.wallClock)
            } catch {
                warn(error, of: tenant, round.recording)
                queue.putBack(round, hasFailed: true, at: clock.wallClock)
            }
        }
        if let recordedUntil {
            builder.logger.info(
                "traffic recorded",
                metadata: [
                    "tenant": "\(tenant)",
                    "hours_behind": "\((clock.wallClock - recordedUntil) / 3_600_000)",
                ]
            )
        }
        try await store.releaseLease(lease)
        return true
    }

    private func isDeletingRecordings(of tenant: TenantID) async throws -> Bool {
        let pending = try await builder.store.deletionsInForce(of: tenant, overlapping: .all)
            .filter { $0.phase == .ordered }
        guard !pending.isEmpty else { return false }
        let own = recordings.withLock { $0[tenant] ?? [] }.flatMap(\.ownSelectors)
        let now = builder.clock.wallClock
        return try await querier.readTraffic(
            of: TenantSet(tenant),
            in: TimeRange(start: now, end: now),
            for: "pending deletions of recordings"
        ) { storage in
            try await storage.compute { check in
                try pending.contains {
                    try DeletedSamples($0.selectors, in: $0.range, storage.memory).mayConcern(
                        own,
                        check: check
                    )
                }
            }
        }.value
    }

    private func step(
        _ round: RecordingRound,
        of tenant: TenantID,
        _ writer: any SampleWriter
    ) async throws -> RecordingRound {
        let now = builder.clock.wallClock
        return try await querier.readTraffic(
            of: TenantSet(tenant),
            in: TimeRange(start: now, end: now),
            for: "recording of \(round.recording.id)"
        ) { storage in
            var round = round
            try await round.step(in: storage) { series in
                let answer = try await writer.write(
                    series.map { SampledSeries(labels: $0, samples: $1) },
                    of: tenant
                )
                if answer.refusedCount > answer.conflictCount {
                    throw QueryError.limit(
                        answer.message ?? "samples were refused"
                    )
                }
                return answer.refusedCount == 0
            }
            return round
        }.value
    }

    private func warn(_ error: any Error, of tenant: TenantID, _ recording: Recording? = nil) {
        guard !Task.isCancelled else { return }
        builder.logger.warning(
            "traffic cannot be recorded, and is tried again",
            metadata: [
                "tenant": "\(tenant)", "recording": "\(recording?.id ?? "all")",
                "error": "\(error)",
            ]
        )
    }
}
