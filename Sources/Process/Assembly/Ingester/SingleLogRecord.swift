internal import BackgroundWork
internal import ClusterInterface
internal import Ingestion
internal import LocalFiles
internal import Logging
internal import Querying
internal import StorageSchema
internal import Synchronization
internal import Telemetry

/// Makes the write-ahead log and the store of a single-process server record each other's progress.
///
/// By comparing the two records, the next run notices if the log or the store is new or an older copy, and can tell the
/// time range of the lost samples.
final class SingleLogRecord: Sendable {
    private let node: IngesterNode
    private let store: any SQLStore
    private let losses: LossCopy
    private let clock: any ProcessClock
    private let logger: Logger
    private let start: Int64
    private let begun = Atomic(false)

    private static let interval = Duration.seconds(2)
    private static let reminderInterval = Duration.seconds(600)
    /// The interval in milliseconds at which the store is updated if there are no new samples or flushes.
    private static let idleInterval: Int64 = 60_000

    init(
        node: IngesterNode,
        store: any SQLStore,
        losses: LossCopy,
        clock: any ProcessClock,
        logger: Logger
    ) {
        start = clock.wallClock
        self.node = node
        self.store = store
        self.losses = losses
        self.clock = clock
        self.logger = logger
    }

    /// Whether store and log have been compared.
    var isBegun: Bool { begun.load(ordering: .acquiring) }

    /// Compares the store with the log, and records a data loss if the comparison shows one.
    func begin(isDamaged: Bool) async throws {
        let found = node.identity.initial
        // With a `FlushKeeper`, pass 0 so that the store is not checked for lost flushes. The keeper detects lost
        // blocks itself and stores them again.
        let stored = node.keeper == nil ? found.storedThrough : 0
        let log = SingleLog(id: node.identity.id, stamp: found.stamp, storedThrough: stored)
        try await store.begin(log, isDamaged: isDamaged, at: start)
        try await losses.refresh()
        begun.store(true, ordering: .releasing)
    }

    /// Runs until the process stops; calls ``begin(isDamaged:)`` until it has succeeded.
    func keepUpToDate(isDamaged: Bool) async {
        var reminder = Reminder(every: Self.reminderInterval, on: clock)
        let job = PeriodicJob(every: Self.interval, on: clock)
        if !isBegun {
            await job.run(until: self.isBegun) { [self] in
                do { try await begin(isDamaged: isDamaged) } catch {
                    guard !Task.isCancelled, reminder.isDue(while: true) else { return }
                    logger.warning(
                        "cannot check yet whether samples are lost",
                        metadata: ["error": "\(error)"]
                    )
                }
            }
        }
        guard isBegun else { return }
        // Flushing everything removes the damaged log segments, so that the next start does not find them again.
        if isDamaged { _ = await node.ingester.flushAll() }
        var told: (stamp: Int64, unstoredSince: Int64?, at: Int64) = (0, nil, 0)
        await job.run { [self] in
            let now = clock.wallClock
            let (stamp, since) = (node.identity.state.stamp, node.ingester.unstoredSince)
            guard
                stamp != told.stamp || since != told.unstoredSince
                    || now - told.at >= Self.idleInterval
            else { return }
            if await note(isClosed: false) { told = (stamp, since, now) }
        }
    }

    /// - Parameter isClosed: Whether the process has stopped accepting samples.
    /// - Returns: Whether the progress was recorded. Other services log failures of the store or the disk.
    @discardableResult
    func note(isClosed: Bool) async -> Bool {
        guard isBegun, node.ingester.life.takesReads else { return false }
        let now = clock.wallClock
        let (state, stored) = (node.identity.state, node.ingester.unstoredSince ?? now)
        do {
            let log = SingleLog(id: node.identity.id, stamp: state.stamp, storedThrough: stored)
            // `storedThrough` is saved both in the identity file and in the store. If the file had the later time, the
            // next start would report a loss. So write the file first when the time decreases, and write the store
            // first when the time increases.
            if state.storedThrough > max(now, stored) {
                try await node.saveIdentity { $0.storedThrough = stored }
            }
            try await store.note(log, isClosed: isClosed, at: now)
            if node.keeper == nil, stored > state.storedThrough {
                try await node.saveIdentity { $0.storedThrough = stored }
            }
            return true
        } catch {
            return false
        }
    }
}
