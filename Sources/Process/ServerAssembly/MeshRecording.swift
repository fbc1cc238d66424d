package import Assembly
internal import BackgroundWork
package import ClusterInterface
internal import Logging
package import MetricsModel
internal import PromQL
package import Querying
package import Ruling
internal import ServiceLifecycle
internal import StorageSchema
internal import Synchronization
internal import Traffic

/// Gives the tenants with `limits.recordServices` their alerts, and records their traffic.
package final class MeshRecording: Service {
    private let builder: RoleBuilder
    private let rules: RuleSources
    private let querier: Querier
    private let writer: (any SampleWriter)?
    private let allTenants: @Sendable () async -> [TenantID]
    private let tenants = Mutex<Set<TenantID>>([])

    private static let leaseName = "recordings/services"
    /// The milliseconds before a tenant is looked at again if nothing was due, or after a failure.
    private static let pause: Int64 = 120_000

    /// - Parameters:
    ///   - writer: nil if this process evaluates no rules, and only lists them.
    ///   - allTenants: Lists the tenants that have samples.
    package init(
        _ builder: RoleBuilder,
        rules: RuleSources,
        querier: Querier,
        writer: (any SampleWriter)?,
        allTenants: @escaping @Sendable () async -> [TenantID]
    ) {
        (self.builder, self.rules, self.querier, self.writer, self.allTenants) = (
            builder, rules, querier, writer, allTenants
        )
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
                // During an outage the list may lack tenants, so none is forgotten.
                if limits.defaults.recordServices { known.formUnion(await allTenants()) }
                let wanted = Set(
                    known.union(limits.overrides.keys).filter {
                        limits.limits(for: $0).recordServices
                    }
                )
                tenants.withLock { $0 = wanted }
                rules.provide(alerts, in: MeshAlerts.namespace, to: wanted)
            }
        }
    }

    /// Tenants take turns, so that the long past of one does not hold up the others.
    private func record(with writer: any SampleWriter) async {
        var dueAt: [TenantID: Int64] = [:]
        await PeriodicJob(every: .milliseconds(250), on: builder.clock).run { [self] in
            for tenant in tenants.withLock({ $0 })
            where dueAt[tenant] ?? .min <= builder.clock.uptime {
                do {
                    if try await recordNext(of: tenant, writer) { continue }
                } catch {
                    guard !Task.isCancelled else { return }
                    builder.logger.warning(
                        "traffic cannot be recorded, and is tried again",
                        metadata: ["tenant": "\(tenant)", "error": "\(error)"]
                    )
                }
                dueAt[tenant] = builder.clock.uptime + Self.pause
            }
        }
    }

    /// Returns whether anything was due.
    ///
    /// The lease only saves work: two processes would write the same samples.
    private func recordNext(of tenant: TenantID, _ writer: any SampleWriter) async throws -> Bool {
        let (store, now) = (builder.store, builder.clock.wallClock)
        // Such a deletion also takes what is written now, which could leave a part of an hour.
        if try await store.deletionsInForce(of: tenant, overlapping: .all).contains(where: {
            $0.phase == .ordered
        }) {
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
                lasting: .milliseconds(Self.pause)
            )
        else { return false }
        var end: Int64?
        for pass in RecordingPass.allCases where end == nil {
            end = try await querier.readTraffic(
                of: TenantSet(tenant),
                in: TimeRange(start: now, end: now),
                for: "recording of services"
            ) { storage in
                try await TrafficRecorder(pass, of: storage).recordNext(at: now) { series in
                    let answer = try await writer.write(
                        series.map { SampledSeries(labels: $0, samples: $1) },
                        of: tenant
                    )
                    // After an interrupted attempt, some samples are there already.
                    if answer.refusedCount > answer.conflictCount {
                        throw QueryError.limit(answer.message ?? "samples were refused")
                    }
                }
            }.value
            guard let end else { continue }
            builder.logger.info(
                "traffic recorded",
                metadata: [
                    "tenant": "\(tenant)", "pass": "\(pass.rawValue)",
                    "hours_behind": "\((now - end) / 3_600_000)",
                ]
            )
        }
        try await store.releaseLease(lease)
        return end != nil
    }
}
