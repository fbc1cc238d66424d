internal import ClusterInterface
internal import Synchronization

/// The answers of replicas to one request, and the task that waits for the outcome.
final class WriteProgress: Sendable {
    private struct State {
        var quorum: QuorumWrite
        /// The number of targets that have not answered yet.
        var outstanding: Int
        var replies: [Withdrawal.Reply]
        /// Whether the client got its response before all replicas had responded.
        var isInBackground = false
        /// Whether the outcome is certain and the request may be answered.
        var isReleased = false
        var waiter: CheckedContinuation<Void, Never>?
        /// The error of the first replica that failed.
        ///
        /// If a later replica reports that it lacks memory for the tenant, that error replaces the first one.
        var cause = ""
        var isTooLarge = false
        var isRingRefused = false
    }

    private let state: Mutex<State>
    private let background: BackgroundWrites

    init(quorum: QuorumWrite, targetCount: Int, background: BackgroundWrites) {
        state = Mutex(
            State(
                quorum: quorum,
                outstanding: targetCount,
                replies: Array(repeating: .unknown, count: targetCount)
            )
        )
        self.background = background
    }

    var result: (outcome: QuorumWrite.Outcome, cause: String) {
        state.withLock { ($0.quorum.outcome, $0.cause) }
    }

    var replies: [Withdrawal.Reply] { state.withLock { $0.replies } }

    /// Whether a batch was too large to be sent.
    var isTooLarge: Bool {
        get { state.withLock { $0.isTooLarge } }
        set { state.withLock { $0.isTooLarge = newValue } }
    }

    /// Whether an ingester has refused the write because this process's ring is outdated.
    var isRingRefused: Bool {
        get { state.withLock { $0.isRingRefused } }
        set { state.withLock { $0.isRingRefused = newValue } }
    }

    /// - Parameter cause: Why the target failed.
    func record(_ reply: Withdrawal.Reply, from target: Int, cause: String = "") {
        let answer: QuorumWrite.Answer =
            if case .stored(let refused, _) = reply { .stored(refused: refused) } else { .failed }
        let (waiter, endsBackground) = state.withLock { state in
            state.quorum.record(answer, from: target)
            state.replies[target] = reply
            if state.cause.isEmpty || !cause.isEmpty && cause.contains(IngesterError.shareOfMemory)
            {
                state.cause = cause
            }
            state.outstanding -= 1
            let endsBackground = state.isInBackground
            release(&state)
            defer { if state.isReleased { state.waiter = nil } }
            return (state.isReleased ? state.waiter : nil, endsBackground)
        }
        if endsBackground { background.end() }
        waiter?.resume()
    }

    /// Returns once the outcome is certain.
    ///
    /// In two cases it also waits for the replicas that have not answered yet: if they may have to withdraw refused
    /// samples, and if the limit on background writes is reached.
    func waitForOutcome() async {
        await withCheckedContinuation { continuation in
            let isReleased = state.withLock { state in
                if !state.isReleased { state.waiter = continuation }
                return state.isReleased
            }
            if isReleased { continuation.resume() }
        }
    }

    private func release(_ state: inout State) {
        guard !state.isReleased, state.quorum.outcome != .waiting else { return }
        if state.outstanding > 0 {
            // Wait for the remaining replicas: they may store refused samples, which must then be withdrawn.
            if case .acknowledged(let refused) = state.quorum.outcome,
                refused.contains(where: Withdrawal.concerns)
            {
                return
            }
            guard background.begin(state.outstanding) else { return }
            state.isInBackground = true
        }
        state.isReleased = true
    }
}

/// Counts replica writes that continue after their request was answered, up to a limit.
final class BackgroundWrites: Sendable {
    private struct State {
        var count = 0
        var waiters: [CheckedContinuation<Void, Never>] = []
    }

    private let limit: Int
    private let state = Mutex(State())

    init(limit: Int) { self.limit = limit }

    /// Counts more background writes; returns false, and counts none, if they would exceed the limit.
    func begin(_ writes: Int) -> Bool {
        state.withLock { state in
            guard state.count + writes <= limit else { return false }
            state.count += writes
            return true
        }
    }

    /// Records that one background write has ended.
    func end() {
        let waiters = state.withLock { state in
            state.count -= 1
            guard state.count == 0 else { return [CheckedContinuation<Void, Never>]() }
            defer { state.waiters = [] }
            return state.waiters
        }
        for waiter in waiters { waiter.resume() }
    }

    func waitUntilNone() async {
        await withCheckedContinuation { continuation in
            let isNone = state.withLock { state in
                if state.count > 0 { state.waiters.append(continuation) }
                return state.count == 0
            }
            if isNone { continuation.resume() }
        }
    }
}
