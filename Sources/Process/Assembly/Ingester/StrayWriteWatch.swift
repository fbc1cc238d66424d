internal import BackgroundWork
internal import ClusterInterface
internal import ClusterMembership
internal import Ingestion
internal import Logging
internal import MetricsModel
internal import ServiceLifecycle

/// Makes queries ask all ingesters if this ingester gets samples from a tenant whose shard does not include it.
///
/// Such writes come from a distributor that cannot reach the database; see `docs/design/tenant-shards.md`.
package struct StrayWriteWatch: Service {
    private let node: RingIngester
    private let builder: RoleBuilder
    private let gate: StrayWriteGate

    private static let reminderInterval = Duration.seconds(600)

    package init(of node: RingIngester, _ builder: RoleBuilder) {
        self.node = node
        self.builder = builder
        gate = StrayWriteGate(on: node.watch, builder)
        node.ingester.admitWrites { [weak gate] in try await gate?.admit($0) }
    }

    package func run() async throws {
        let (clock, interval) = (builder.clock, ShardLeases(builder).interval)
        var reminder = Reminder(every: Self.reminderInterval, on: clock)
        // The log does not say when its samples arrived, so the first round after the replay checks all tenants.
        var checkedThrough = Int64.min
        await PeriodicJob(every: interval, on: clock).run {
            guard node.ingester.life.takesReads else { return }
            let began = clock.wallClock
            // Ignore a failure: other services report an unavailable store, and the next round checks these writes
            // again.
            guard let tenants = try? await announceStrays(since: checkedThrough) else { return }
            let isAfterReplay = checkedThrough == .min
            // Start the next check one interval before `began`. A write gets its arrival time before it reaches the
            // head. So a write with an arrival time just before `began` may have reached the head only after this
            // check.
            checkedThrough = began - interval.milliseconds
            guard let tenant = tenants.first else { return }
            if isAfterReplay {
                builder.logger.info(
                    "the log has samples outside a tenant's shard, so queries ask all ingesters",
                    metadata: ["tenant": "\(tenant.name)"]
                )
            } else if reminder.isDue(while: true) {
                builder.logger.warning(
                    "a process writes outside a tenant's shard, so queries ask all ingesters",
                    metadata: ["tenant": "\(tenant.name)"]
                )
            }
        }
    }

    /// - Returns: The tenants with writes outside their shard since `time`; nil if that is not known yet.
    private func announceStrays(since time: Int64) async throws -> [TenantID]? {
        if gate.expectsRetry { try await gate.announce() }
        let (watch, instance) = (node.watch, builder.settings.instanceID)
        let written = node.ingester.tenants(writtenSince: time)
        guard let suspects = watch.strayTenants(among: written, on: instance) else { return nil }
        guard !suspects.isEmpty else { return [] }
        // Read the ring again, because the writer may have a newer ring, in which this ingester has replaced a member
        // of the shard.
        try await watch.refreshNow()
        let strays = watch.strayTenants(among: suspects, on: instance)
        if strays?.isEmpty == false { try await gate.announce() }
        return strays
    }
}
