internal import ClusterInterface
internal import ClusterMembership
internal import HashRing
internal import Logging
internal import ServiceLifecycle
internal import StorageSchema
internal import Telemetry

/// Prepares the schema as soon as the database answers; the process already answers probes meanwhile.
struct StoreService: Service {
    let store: Store
    let migrating: Bool
    /// Whether the process has all roles, and so would not see the samples of a cluster, nor a cluster its own.
    let isSingle: Bool
    /// Called once the schema is ready, and before the process is.
    let onPrepared: @Sendable () async -> Void
    let readiness: Readiness
    let logger: Logger

    static let condition = "store"

    func run() async throws {
        try await cancelWhenGracefulShutdown {
            do {
                try await store.prepare(migrating: migrating, logger: logger)
                if isSingle { try await requireNoCluster() }
                await onPrepared()
                readiness.set(Self.condition, .ready)
                if (try? await store.kind.server())?.bypassesRowSecurity == true { warnOfRole() }
            } catch is CancellationError {
                return
            }
        }
        try await gracefulShutdown()
    }

    private struct UsedByCluster: Error, CustomStringConvertible {
        let instance: String

        var description: String {
            "a cluster uses this database, and the ingester \(instance) is on its ring; "
                + "stop the ingesters with SIGTERM first, or give engram another store.url"
        }
    }

    private func requireNoCluster() async throws(UsedByCluster) {
        let members = (try? await store.kind.members()) ?? []
        let timeout = MembershipSettings().heartbeatTimeout.milliseconds
        if let live = members.first(where: { $0.heartbeatAge <= timeout }) {
            throw UsedByCluster(instance: live.instance)
        }
    }

    private func warnOfRole() {
        logger.warning(
            """
            row-level security does not apply to the database role of this process; \
            use one that is no superuser and has no BYPASSRLS
            """
        )
    }
}
