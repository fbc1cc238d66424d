internal import Synchronization

/// Ends a query, at its time limit or because the client went away.
final class QueryDeadline: Sendable {
    /// The time at which the query times out, on the clock that the `now` closure reads.
    let end: Duration
    private let now: @Sendable () -> Duration
    private let isCancelled = Atomic(false)
    private let isExpired = Atomic(false)
    private let reason = Mutex<(any Error)?>(nil)

    private let waitedForBucket = Atomic(false)

    /// The deadline of the query that the current task belongs to.
    @TaskLocal static var current: QueryDeadline?

    /// - Parameter now: Reads the time since any fixed start.
    init(timeout: Duration, now: @escaping @Sendable () -> Duration) {
        end = now() + timeout
        self.now = now
    }

    /// A new, uncancelled deadline with the same end time, for another attempt of the query.
    var renewed: QueryDeadline { QueryDeadline(timeout: end - now(), now: now) }

    func cancel() { isCancelled.store(true, ordering: .relaxed) }

    /// Ends the query with an error, to protect other requests.
    func refuse(_ error: any Error) {
        reason.withLock { $0 = $0 ?? error }
        cancel()
    }

    /// Why the query was refused; nil if it was not.
    var refusal: (any Error)? { reason.withLock { $0 } }

    var wasCancelled: Bool { isCancelled.load(ordering: .relaxed) }

    /// Whether the time limit is reached.
    ///
    /// Reading this property also records the expiry. Work that stops for this reason is then reported as a timeout and
    /// not as a cancellation.
    var isOver: Bool {
        if now() >= end { expire() }
        return hasExpired
    }

    /// Whether the query was cancelled or is already known to have timed out; this does not read the clock.
    var wasToldToEnd: Bool { wasCancelled || hasExpired }

    /// - Throws: ``QueryError`` if the query has to end.
    func check() throws {
        if isOver { throw timeout }
        if wasCancelled || Task.isCancelled { throw QueryError.cancelled }
    }

    /// Records that the query reached its time limit.
    func expire() { isExpired.store(true, ordering: .relaxed) }

    var hasExpired: Bool { isExpired.load(ordering: .relaxed) }

    /// Records that the query was waiting for a read from the bucket when it was ended.
    func noteBucketWait() { waitedForBucket.store(true, ordering: .relaxed) }

    var timeout: QueryError {
        let cause = waitedForBucket.load(ordering: .relaxed) ? ", while waiting for the bucket" : ""
        return .timeout("query timed out in query execution" + cause)
    }
}
