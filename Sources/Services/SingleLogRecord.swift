internal import Ingestion
internal import LocalFiles
internal import Logging
internal import Querying
internal import StorageSchema

/// Tells the store which log a single `engram` has, and since when its samples are in no block.
///
/// So the next process notices a new or damaged log, and knows the time range of the loss.
struct SingleLogRecord: Sendable {
    let node: IngesterNode
    let store: any SQLStore
    let losses: LossCopy
    let logger: Logger
    private let start = WallClock.milliseconds()

    private static let interval = Duration.seconds(60)
    private static let retryPause = Duration.seconds(1)

    /// Tells the store of the log, which records a loss if there is one.
    ///
    /// - Returns: Whether the store has taken it.
    func begin(isDamaged: Bool) async -> Bool {
        do {
            try await store.begin(singleLog: node.identity.id, isDamaged: isDamaged, at: start)
            try await losses.refresh()
            return true
        } catch {
            logger.debug("cannot record the identity of the log", metadata: ["error": "\(error)"])
            return false
        }
    }

    /// Runs until the task is cancelled.
    ///
    /// - Parameter isBegun: The result of ``begin(isDamaged:)``.
    func keepUpToDate(isBegun: Bool, isDamaged: Bool) async {
        var isBegun = isBegun
        while !isBegun {
            guard (try? await Task.sleep(for: Self.retryPause)) != nil else { return }
            isBegun = await begin(isDamaged: isDamaged)
        }
        // This removes the damaged segments, so that the next start does not find them again.
        if isDamaged { _ = await node.ingester.flushAll() }
        while (try? await Task.sleep(for: Self.interval)) != nil { await note(isClosed: false) }
    }

    /// - Parameter isClosed: Whether the process takes no more samples.
    func note(isClosed: Bool) async {
        guard node.ingester.life.takesReads else { return }
        let now = WallClock.milliseconds()
        // After a failure, a later loss is said with a range that is wider than necessary.
        try? await store.note(
            singleLog: node.identity.id,
            storedThrough: node.ingester.unstoredSince ?? now,
            closedAt: isClosed ? now : nil
        )
    }
}
