internal import ClusterInterface
internal import ClusterMembership
internal import HashRing
internal import Logging
internal import ServiceLifecycle
internal import StorageSchema
internal import Telemetry

/// Prepares the schema as soon as the database answers; until then, the process still answers health probes.
struct StoreService: Service {
    let store: Store
    let migrating: Bool
    let use: SingleUse
    /// Reads limits and tokens from the store, or from their copies while it is unavailable.
    let readState: @Sendable () async -> Void
    /// Whether ``readState`` has succeeded.
    let hasState: @Sendable () -> Bool
    let readiness: Readiness
    let logger: Logger

    static let condition = "store"

    func run() async throws {
        try await cancelWhenGracefulShutdown {
            do {
                try await store.prepare(migrating: migrating, logger: logger) {
                    if !hasState() { await readState() }
                    if hasState() { readiness.set(Self.condition, .ready) }
                }
                try await use.check()
                await readState()
                readiness.set(Self.condition, .ready)
                if (try? await store.kind.server())?.bypassesRowSecurity == true { warnOfRole() }
            } catch is CancellationError {
                return
            }
        }
        if !Task.isShuttingDownGracefully {
            try await use.hold(logger: logger)
        }
        try await gracefulShutdown()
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
