internal import Assembly
internal import ClusterInterface
internal import ClusterMembership
internal import HashRing
internal import Logging
internal import Machine
internal import ServiceLifecycle
internal import StorageSchema

/// Prevents a single `engram` from sharing its database with other servers.
///
/// If they shared a database, the `engram` and the other servers would not see each other's recent samples.
struct SingleUse {
    private struct Conflict: Error, CustomStringConvertible { let description: String }

    let store: any SQLStore & RoleStore
    /// The name and directory of this process if it is a single `engram`; nil in a cluster.
    let singleName: String?

    private static let leasePrefix = "single/"
    private static let leaseDuration = Duration.seconds(8)

    /// Throws if another single `engram` uses the database, or if this process is a single `engram` and a cluster uses
    /// the database.
    func check() async throws {
        if singleName != nil { try await requireNoCluster() }
        // Wait long enough for the lease of a dead process to expire.
        let end = ContinuousClock.now + Self.leaseDuration + .seconds(1)
        while let holder = try await patiently(otherSingles).first {
            guard .now < end else {
                // If the holder died while the database's clock was ahead, its lease expires far in the future. Correct
                // that expiry time, so that a later start can succeed.
                try? await store.correctFutureTimes()
                throw Conflict(
                    description:
                        "the single engram \(holder) uses this database; stop it with SIGTERM first, or use another store.url"
                )
            }
            try await Task.sleep(for: .milliseconds(250))
        }
    }

    /// Runs ``check()`` before the process accepts any request, unless the store is unavailable or has no schema yet.
    func checkIfStoreAnswers() async throws {
        let (answers, feed) = AsyncStream.makeStream(of: Bool.self)
        // Use unstructured tasks, because a task group would wait for a connection that hangs and so delay the start.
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

    /// Holds a lease that shows other processes that this single `engram` is running.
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

    /// Retries `read` while the store is unavailable; returns no rows for other errors, which other services report.
    private func patiently<Row>(_ read: () async throws -> [Row]) async throws -> [Row] {
        while true {
            do { return try await read() } catch StoreError.unavailable {
                try await Task.sleep(for: .seconds(1))
            } catch { return [] }
        }
    }
}
