internal import Logging
internal import ServiceLifecycle
internal import StorageSchema
internal import Telemetry

/// Prepares the schema as soon as the database answers; the process already answers probes meanwhile.
struct StoreService: Service {
    let store: Store
    let migrating: Bool
    /// Called once the schema is ready, and before the process is.
    let onPrepared: @Sendable () async -> Void
    let readiness: Readiness
    let logger: Logger

    static let condition = "store"

    func run() async throws {
        try await cancelWhenGracefulShutdown {
            do {
                try await store.prepare(migrating: migrating, logger: logger)
                await onPrepared()
                readiness.set(Self.condition, .ready)
                if (try? await store.kind.server())?.bypassesRowSecurity == true { warnOfRole() }
            } catch is CancellationError {
                return
            }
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
