internal import ClusterInterface
internal import Machine
internal import Synchronization
internal import WriteAheadLog

/// The queue between callers that append to the log and the thread that writes it.
final class LogQueue: Sendable {
    /// A task for the writing thread.
    enum Order: Sendable {
        case write([UInt8])
        case startSegment(UInt64)
        case removeSegments(below: UInt64)
    }

    /// A batch of tasks for the writing thread, and the sequence number of the last record in the batch.
    struct Work: Sendable {
        var orders: [Order]
        var lastSequence: UInt64
    }

    private struct State {
        var segment: UInt64
        /// The size in bytes of the current segment, including bytes that are not written yet.
        var segmentSize = SegmentHeader.size
        /// The size in bytes of the series definitions (the labels of series references) in the current segment.
        var definitionsSize = 0
        var orders: [Order] = []
        var waitingSize = 0
        /// The sequence number of the last ticket that was issued.
        ///
        /// It can exceed `lastQueued`, because after a failure appends get tickets but are not queued.
        var lastSequence: UInt64 = 0
        var lastQueued: UInt64 = 0
        var durable: UInt64 = 0
        var waiters: [Waiter] = []
        var isClosing = false
        /// Whether the writing thread sleeps, or is about to, and has not been woken.
        var isAsleep = false
        /// The failure that stopped the writing of records; nil while the log is working.
        var failure: FileLogError?
        /// For each earlier failure, the sequence numbers of the records that were lost because of it.
        ///
        /// The list is kept after the log has restarted.
        var lost: [(range: ClosedRange<UInt64>, failure: FileLogError)] = []
    }

    private struct Waiter {
        let sequence: UInt64
        let continuation: CheckedContinuation<Void, any Error>
    }

    private let state: Mutex<State>
    private let wakeUp = Semaphore()
    private let segmentCapacity: Int
    private let maximumWaitingSize: Int

    /// The minimum ratio of a full segment's size to the size of its series definitions.
    ///
    /// Each segment repeats the definitions, so this limits their overhead to an eighth.
    private static let definitionsFactor = 8
    /// The maximum size in bytes to which a segment may grow because it has many series definitions.
    ///
    /// Small segments are preferable, because a segment can only be deleted as a whole. But each segment repeats the
    /// definitions of its series. If a segment were too small for one scrape of all series, all definitions would be
    /// written again for every scrape. This maximum is large enough for 16 million series.
    private static let largestSegment = 64 << 30
    /// The number of past failures that are remembered, so that tickets of the lost records can report them.
    ///
    /// A few are enough, because callers wait for their tickets soon after they append.
    private static let rememberedFailures = 8

    init(firstSegment: UInt64, segmentCapacity: Int, maximumWaitingSize: Int) {
        state = Mutex(State(segment: firstSegment))
        self.segmentCapacity = segmentCapacity
        self.maximumWaitingSize = maximumWaitingSize
    }

    // MARK: Appending

    var currentSegment: UInt64 { state.withLock { $0.segment } }

    /// The position after the last record that was appended.
    var end: LogPosition {
        state.withLock { LogPosition(segment: $0.segment, offset: $0.segmentSize) }
    }

    var failure: FileLogError? { state.withLock { $0.failure } }

    /// Whether the bytes that wait to be written are below the limit.
    var hasRoom: Bool { state.withLock { $0.waitingSize < maximumWaitingSize } }

    func append(
        _ record: [UInt8],
        definitionsSize: Int,
        encodedFor segment: UInt64
    ) -> LogTicket? {
        change { state -> LogTicket? in
            guard !state.isClosing, state.failure == nil else {
                state.lastSequence += 1
                return LogTicket(sequence: state.lastSequence)
            }
            guard segment == state.segment else { return nil }
            let size = RecordFrame.headerSize + record.count
            let isFresh = state.segmentSize == SegmentHeader.size
            guard isFresh || state.segmentSize + size <= capacity(state) else {
                Self.startSegment(&state)
                return nil
            }
            state.lastSequence += 1
            state.lastQueued = state.lastSequence
            state.segmentSize += size
            state.definitionsSize += definitionsSize
            state.waitingSize += size
            state.orders.append(.write(record))
            return LogTicket(sequence: state.lastSequence)
        }
    }

    /// The size at which the current segment is full.
    private func capacity(_ state: borrowing State) -> Int {
        let wanted = min(Self.definitionsFactor * state.definitionsSize, Self.largestSegment)
        return max(segmentCapacity, wanted)
    }

    func rotate() -> LogTicket {
        change { state in
            if state.failure == nil {
                Self.startSegment(&state)
                // A rotation gets a sequence number, as a record does. Its ticket becomes durable once the old segment
                // has its final size on disk.
                state.lastSequence += 1
                state.lastQueued = state.lastSequence
            }
            return LogTicket(sequence: state.lastSequence)
        }
    }

    func removeSegments(below segment: UInt64) {
        change { state in
            // Skip the removal after a failure, because restarting the log deletes all old segments anyway.
            guard state.failure == nil else { return }
            state.orders.append(.removeSegments(below: min(segment, state.segment)))
        }
    }

    func waitUntilDurable(_ ticket: LogTicket) async throws {
        try await withCheckedThrowingContinuation { continuation in
            let outcome = state.withLock { state -> Result<Void, any Error>? in
                if let lost = state.lost.last(where: { $0.range.contains(ticket.sequence) }) {
                    return .failure(lost.failure)
                }
                if ticket.sequence <= state.durable { return .success(()) }
                if let failure = state.failure { return .failure(failure) }
                state.waiters.append(
                    Waiter(sequence: ticket.sequence, continuation: continuation)
                )
                return nil
            }
            if let outcome { continuation.resume(with: outcome) }
        }
    }

    /// Accepts no more records.
    ///
    /// Records already accepted are still written.
    func close() { change { $0.isClosing = true } }

    /// Changes the state, and wakes the writing thread if it sleeps.
    private func change<Result: Sendable>(_ body: (inout State) -> Result) -> Result {
        let (result, wasAsleep) = state.withLock { state in
            defer { state.isAsleep = false }
            return (body(&state), state.isAsleep)
        }
        if wasAsleep { wakeUp.signal() }
        return result
    }

    // MARK: The thread that writes

    /// Waits until the queue has tasks for the writing thread, and returns all of them.
    ///
    /// - Returns: A batch without tasks if the deadline passes; nil once the log is closed and all tasks are done.
    func take(until deadline: ContinuousClock.Instant?) -> Work? {
        while true {
            let (work, isClosing) = state.withLock { state in
                defer {
                    // Check for an empty queue and set the flag without releasing the lock, so that no wake-up is
                    // missed.
                    state.isAsleep = state.orders.isEmpty
                    state.orders = []
                    state.waitingSize = 0
                }
                return (
                    Work(orders: state.orders, lastSequence: state.lastQueued), state.isClosing
                )
            }
            if !work.orders.isEmpty { return work }
            if isClosing { return nil }
            guard let deadline else {
                wakeUp.wait()
                continue
            }
            if ContinuousClock.now >= deadline { return work }
            wakeUp.wait(until: deadline)
        }
    }

    /// Marks the records up to and including `sequence` as durable, and resumes the callers that wait for them.
    func complete(upTo sequence: UInt64) {
        let done = state.withLock { state -> [Waiter] in
            state.durable = max(state.durable, sequence)
            let split = state.waiters.partition { $0.sequence <= state.durable }
            let done = Array(state.waiters[split...])
            state.waiters.removeSubrange(split...)
            return done
        }
        for waiter in done { waiter.continuation.resume() }
    }

    /// Throws `error` to all callers that are waiting for a record to become durable.
    ///
    /// Later callers get the same error until the log restarts.
    func fail(_ error: FileLogError) {
        let failed = state.withLock { state -> [Waiter] in
            state.failure = state.failure ?? error
            state.orders = []
            state.waitingSize = 0
            defer { state.waiters = [] }
            return state.waiters
        }
        for waiter in failed { waiter.continuation.resume(throwing: error) }
    }

    /// Accepts records again, in a new segment.
    ///
    /// Records that were not written stay lost.
    func restart(in segment: UInt64) {
        state.withLock { state in
            if let failure = state.failure, state.lastSequence > state.durable {
                state.lost.append((state.durable + 1...state.lastSequence, failure))
                state.lost = state.lost.suffix(Self.rememberedFailures)
            }
            state.durable = state.lastSequence
            state.lastQueued = state.lastSequence
            state.failure = nil
            state.segment = segment
            state.segmentSize = SegmentHeader.size
            state.definitionsSize = 0
            state.orders = []
            state.waitingSize = 0
        }
    }

    private static func startSegment(_ state: inout State) {
        guard state.failure == nil else { return }
        state.segment += 1
        state.segmentSize = SegmentHeader.size
        state.definitionsSize = 0
        state.orders.append(.startSegment(state.segment))
    }
}
