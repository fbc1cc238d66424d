internal import ClusterInterface
internal import ClusterMembership
internal import MetricsModel

/// The limits of tenants as one process knows them.
///
/// It reads them from the database at a regular interval.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class SimulatedLimits: @unchecked Sendable {
    let table: LimitsTable
    let shards: TenantShards
    private final class Progress: @unchecked Sendable {
        var isRead = false
    }

    /// - Parameter areFixed: Whether no tenant has limits of its own in this run; then nothing is read.
    init(
        of process: SimulatedProcess,
        _ store: DatabaseClient,
        _ settings: MembershipSettings,
        defaults: TenantLimits,
        areFixed: Bool
    ) {
        table = LimitsTable(defaults: defaults)
        let progress = Progress()
        progress.isRead = areFixed
        shards = TenantShards(
            table,
            isRead: { progress.isRead },
            settings: settings,
            clock: process
        )
        guard !areFixed else { return }
        process.spawn { [table] in
            repeat {
                guard let sizes = try? await store.shardSizes() else { continue }
                let overrides = sizes.mapValues { size in
                    var limits = TenantLimits()
                    limits.ingestionTenantShardSize = size
                    return limits
                }
                table.replace(overrides: overrides)
                progress.isRead = true
            } while (try? await process.sleep(
                process.simulator.chance.milliseconds(progress.isRead ? 8000...12_000 : 500...1000)
            )) != nil
        }
    }
}
