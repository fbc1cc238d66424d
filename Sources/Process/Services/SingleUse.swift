internal import Assembly
internal import ClusterInterface
internal import ClusterMembership
internal import HashRing
internal import Logging
internal import Machine
internal import ServiceLifecycle
internal import StorageSchema

/// Keeps other servers off the database of a single `engram`; neither would see the recent samples of the other.
struct SingleUse {
    private struct Conflict: Error, CustomStringConvertible { let description: String }

    let store: any SQLStore & RoleStore

    private static let leasePrefix = "single/"
    private static let leaseDuration = Duration.seconds(8)

    /// Throws if ingesters are at work.
    func requireNoCluster() async throws {
        let timeout = MembershipSettings().heartbeatTimeout.milliseconds
        guard
            let live = try await patiently(store.members).first(where: {
                $0.heartbeatAge <= timeout
            })
        else { return }
        throw Conflict(
            description:
                "a cluster uses this database, and the ingester \(live.instance) is on its ring; "
                + "stop the ingesters with SIGTERM first, or give engram another store.url"
        )
    }

    /// Throws if a single `engram` renews its lease; that of a dead one ends meanwhile.
    func requireNoSingle() async throws {
        let first = try await patiently { try await store.leaseHolders(Self.leasePrefix) }
        guard !first.isEmpty else { return }
        try await Task.sleep(for: Self.leaseDuration + .seconds(1))
        let second = try await patiently { try await store.leaseHolders(Self.leasePrefix) }
        guard let holder = second.first else { return }
        throw Conflict(
            description:
                "the single engram \(holder) uses this database; stop it with SIGTERM first, or use another store.url"
        )
    }

    /// Shows others that this single `engram` runs, until it stops.
    func hold(as name: String, logger: Logger) async throws {
        var timing = MembershipSettings()
        (timing.pollInterval, timing.heartbeatTimeout) = (
            Self.leaseDuration / 4, Self.leaseDuration
        )
        try await ProcessPresence(
            leasePrefix: Self.leasePrefix,
            holder: name,
            settings: timing,
            store: store,
            clock: SystemClock(),
            logger: logger
        ).run()
    }

    /// Waits for a store that is away; the services that need a table report any other error.
    private func patiently<Row>(_ read: () async throws -> [Row]) async throws -> [Row] {
        while true {
            do { return try await read() } catch StoreError.unavailable {
                try await Task.sleep(for: .seconds(1))
            } catch { return [] }
        }
    }
}
