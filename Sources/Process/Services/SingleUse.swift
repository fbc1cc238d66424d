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
    /// The name and directory of a process that has all roles; nil in a cluster.
    let singleName: String?

    private static let leasePrefix = "single/"
    private static let leaseDuration = Duration.seconds(8)

    /// Throws if a cluster or another single `engram` is at work, and this process cannot work beside it.
    func check() async throws {
        if singleName != nil { try await requireNoCluster() }
        // The lease of a dead process ends meanwhile.
        let end = ContinuousClock.now + Self.leaseDuration + .seconds(1)
        while let holder = try await patiently(otherSingles).first {
            guard .now < end else {
                throw Conflict(
                    description:
                        "the single engram \(holder) uses this database; stop it with SIGTERM first, or use another store.url"
                )
            }
            try await Task.sleep(for: .milliseconds(250))
        }
    }

    /// Checks before the process takes any request, unless the store is unavailable or has no schema yet.
    func checkIfStoreAnswers() async throws {
        let (answers, feed) = AsyncStream.makeStream(of: Bool.self)
        // These tasks are not structured, because the start must not wait for a connection that hangs.
        let tasks = [
            Task { feed.yield((try? await otherSingles()) != nil) },
            Task {
                try? await Task.sleep(for: .seconds(2))
                return feed.yield(false)
            },
        ]
        defer { for task in tasks { task.cancel() } }
        if await answers.first(where: { _ in true }) == true { try await check() }
    }

    private func otherSingles() async throws -> [String] {
        try await store.leaseHolders(Self.leasePrefix).filter { $0 != singleName }
    }

    private func requireNoCluster() async throws {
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

    /// Shows others that this single `engram` runs, until it stops.
    func hold(logger: Logger) async throws {
        guard let singleName else { return }
        var timing = MembershipSettings()
        (timing.pollInterval, timing.heartbeatTimeout) = (
            Self.leaseDuration / 4, Self.leaseDuration
        )
        try await ProcessPresence(
            leasePrefix: Self.leasePrefix,
            holder: singleName,
            settings: timing,
            store: store,
            clock: SystemClock(),
            logger: logger
        ).run()
    }

    /// Waits for a store that is unavailable; the services that need a table report any other error.
    private func patiently<Row>(_ read: () async throws -> [Row]) async throws -> [Row] {
        while true {
            do { return try await read() } catch StoreError.unavailable {
                try await Task.sleep(for: .seconds(1))
            } catch { return [] }
        }
    }
}
