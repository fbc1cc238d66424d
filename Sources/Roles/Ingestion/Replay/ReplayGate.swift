internal import ClusterInterface
internal import Synchronization

/// Directs writes while the old log is being replayed.
///
/// The permanent heads are not complete during the replay. So new samples go into temporary heads, and into the log as
/// usual. After the old segments, the replay reads the new segments in rounds. Each round reads the writes that arrived
/// during the previous round, so the rounds get shorter. During the last round, new writes wait. The permanent heads
/// then have all samples, and the temporary heads are dropped.
final class ReplayGate: Sendable {
    private enum Phase {
        /// No replay: writes go to the permanent heads.
        case open
        case replaying(HeadTable)
        case held
        case failed(cause: String)
    }

    private struct State {
        var phase = Phase.open
        var waiting: [CheckedContinuation<Void, Never>] = []
        var rounds = 0
        /// The value of `arrivals` when the most recent round began.
        var arrivalsBefore = 0
    }

    private let state = Mutex(State())
    /// The number of batches that were directed to the temporary heads, even if these heads were already closed.
    private let arrivals = Atomic(0)

    /// The maximum number of new batches in the last round, low enough that writes wait only briefly while they are
    /// read.
    private static let fewBatches = 64
    /// The number of rounds after which writes are made to wait regardless, because the log may grow as fast as it is
    /// read.
    private static let maximumRounds = 16

    /// One pass of the replay over the writes that have arrived since the previous pass.
    struct Round {
        /// Whether this is the last round, so that writes wait.
        let isLast: Bool
        /// Whether no write has arrived since the replay began, so that the round has nothing to read.
        let isEmpty: Bool
    }

    /// Directs writes to temporary heads from now on.
    func begin(_ temporaryHeads: HeadTable) {
        state.withLock { $0.phase = .replaying(temporaryHeads) }
    }

    /// The temporary heads.
    var temporaryHeads: HeadTable? {
        state.withLock { state in
            guard case .replaying(let heads) = state.phase else { return nil }
            return heads
        }
    }

    /// Returns the heads that a write must go to; during the last round, the call waits until the replay has ended.
    ///
    /// - Parameter heads: The permanent heads.
    func heads(_ heads: HeadTable) async throws(IngesterError) -> HeadTable {
        while true {
            switch state.withLock({ $0.phase }) {
            case .open: return heads
            case .replaying(let temporaryHeads):
                // Count the batch before it is appended, so that a round that sees no arrivals cannot miss a write.
                arrivals.add(1, ordering: .sequentiallyConsistent)
                return temporaryHeads
            case .held: await waitUntilChanged()
            case .failed(let cause):
                throw .notAcceptingWrites(state: "starting, its log cannot be read: \(cause)")
            }
        }
    }

    /// Whether the replay has ended because the log cannot be read.
    var hasFailed: Bool {
        if case .failed = state.withLock({ $0.phase }) { true } else { false }
    }

    private func waitUntilChanged() async {
        await withCheckedContinuation { continuation in
            let isHeld = state.withLock { state in
                guard case .held = state.phase else { return false }
                state.waiting.append(continuation)
                return true
            }
            if !isHeld { continuation.resume() }
        }
    }

    /// Begins the next round.
    ///
    /// Writes that arrive from now on are replayed in a later round. If this round is the last, new writes wait until
    /// the replay has ended.
    func beginRound() -> Round {
        let (isLast, temporaryHeads) = state.withLock { state -> (Bool, HeadTable?) in
            guard case .replaying(let heads) = state.phase else { return (true, nil) }
            let arrived = arrivals.load(ordering: .sequentiallyConsistent)
            state.rounds += 1
            defer { state.arrivalsBefore = arrived }
            guard
                arrived - state.arrivalsBefore <= Self.fewBatches
                    || state.rounds >= Self.maximumRounds
            else { return (false, heads) }
            state.phase = .held
            return (true, heads)
        }
        // Closing the temporary heads makes a write that already holds them ask the gate again.
        if isLast { temporaryHeads?.close() }
        let isEmpty = arrivals.load(ordering: .sequentiallyConsistent) == 0
        return Round(isLast: isLast, isEmpty: isEmpty)
    }

    /// Directs writes to the permanent heads, starting with those that wait.
    func open() { leave(to: .open) }

    /// Refuses writes from now on, including those that wait.
    func fail(_ cause: String) { leave(to: .failed(cause: cause)) }

    private func leave(to phase: Phase) {
        let waiting = state.withLock { state in
            state.phase = phase
            defer { state.waiting = [] }
            return state.waiting
        }
        for continuation in waiting { continuation.resume() }
    }
}
