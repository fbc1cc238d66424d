internal import ClusterInterface
internal import MetricsModel
internal import Synchronization

/// The queue between a client's writes and its push stream.
///
/// It wraps a ``PushWindow``, so that tasks can wait for the results of their writes.
final class PushQueue: Sendable {
    private typealias Answer = CheckedContinuation<WriteAnswer, any Error>
    typealias Link = PushWindow<CheckedContinuation<WriteAnswer, any Error>>.Link
    private typealias Sender = CheckedContinuation<Void, Never>

    private struct State {
        var window: PushWindow<Answer>
        /// The task that waits for something to send; there is only one stream at a time.
        var sender: Sender?

        mutating func takeSender() -> Sender? {
            defer { sender = nil }
            return sender
        }

        /// The next step of the sending task.
        mutating func nextStep() -> Step {
            if window.hasPayload() { return .send }
            switch window.link {
            case .connecting, .connected, .retrying: return .wait
            case .closing, .down, .stopped: return .close
            }
        }
    }

    private enum Step {
        case send
        case wait
        case close
    }

    private let peer: String
    private let settings: TransportSettings
    private let state: Mutex<State>
    /// Set once the client has been stopped and no write is pending.
    let drained = StopSignal()

    init(peer: String, settings: TransportSettings) {
        self.peer = peer
        self.settings = settings
        state = Mutex(State(window: PushWindow(peer: peer, settings: settings)))
    }

    /// The state of the stream.
    var link: Link { state.withLock { $0.window.link } }

    /// Sends a batch and waits for its response; a batch that is too large for one message is sent part by part.
    func write(_ batch: WriteBatch, in trace: TraceMessage? = nil) async throws -> WriteAnswer {
        let (number, refusal) = state.withLock { state in
            (state.window.takeNumber(), state.window.refusal(ofSize: 0, of: batch.tenant, at: .now))
        }
        if let refusal { throw refusal }
        guard batch.isConsistent else {
            throw IngesterError.invalidRequest("the columns of the batch do not match")
        }
        let message = PushMessage(sequence: number, batch: batch)
        guard message.encodedSize <= settings.maximumMessageSize else {
            return try await writeHalves(of: batch, in: trace)
        }
        var payload = Payload(message)
        payload.trace = trace.map { Payload($0).bytes }
        payload.outdatedRing = batch.outdatedRing
        return try await withTaskCancellationHandler {
            try await withCheckedThrowingContinuation {
                admit($0, number, payload, of: batch.tenant)
            }
        } onCancel: {
            finish(number, .failure(CancellationError()))
        }
    }

    private func writeHalves(
        of batch: WriteBatch,
        in trace: TraceMessage?
    ) async throws -> WriteAnswer {
        guard let halves = BatchPart.halves(of: batch) else {
            throw TransportError.tooLarge(peer: peer, limit: settings.maximumMessageSize)
        }
        var answer = WriteAnswer()
        for half in halves { half.add(try await write(half.batch, in: trace), to: &answer) }
        return answer
    }

    /// The next message to send; nil once the stream must be closed.
    func nextPayload() async -> Payload? {
        while !Task.isCancelled {
            let (step, payload) = state.withLock { state in
                let step = state.nextStep()
                return (step, step == .send ? state.window.takePayload() : nil)
            }
            switch step {
            case .send: return payload
            case .close: return nil
            case .wait: await waitForWork()
            }
        }
        return nil
    }

    /// Handles a message that was received on the stream.
    func receive(_ reply: PushReply) {
        switch reply {
        case .answer(let sequence, let answer): take(sequence, .success(answer))
        case .failure(let sequence, .ingester(let error)): take(sequence, .failure(error))
        case .failure(let sequence, .other(let cause)):
            take(sequence, .failure(TransportError.peerFailed(peer: peer, cause: cause)))
        case .goodbye:
            let waiters = change { $0.window.close() }
            fail(waiters, with: IngesterError.notAcceptingWrites(state: "leaving"))
        }
    }

    /// Starts to open a stream.
    ///
    /// - Returns: false if the client has been stopped.
    func beginConnecting() -> Bool {
        state.withLock { $0.window.beginConnecting() }
    }

    func connected() { state.withLock { $0.window.connected() } }

    /// Fails all pending writes, because the stream is lost.
    func lose(cause: String) {
        let waiters = change { $0.window.lose(cause: cause) }
        fail(waiters, with: TransportError.disconnected(peer: peer, cause: cause))
    }

    /// Accepts no more writes, and lets the pending ones finish.
    func stop() {
        change { $0.window.stop() }
    }

    /// Accepts no more writes, and fails the pending ones.
    func abandon() {
        let waiters = change { state in
            state.window.stop()
            return state.window.endAll()
        }
        fail(waiters, with: TransportError.stopped(peer: peer))
    }

    /// Fails writes that have reached their deadline; runs until the task is cancelled.
    func expireWrites() async {
        while !Task.isCancelled {
            let now = ContinuousClock.now
            let (waiters, deadline) = change { state in
                (state.window.expire(at: now), state.window.nextDeadline)
            }
            let error = TransportError.timedOut(peer: peer, after: settings.writeTimeout)
            fail(waiters, with: error)
            // If no write is pending, sleep for a whole timeout, because a new write cannot expire sooner than that.
            try? await Task.sleep(until: deadline ?? now + settings.writeTimeout)
        }
    }

    private func admit(_ answer: Answer, _ number: UInt64, _ payload: Payload, of tenant: TenantID)
    {
        let now = ContinuousClock.now
        let refusal: (any Error)? = change { state in
            // If the task was cancelled before this point, its cancellation handler found no pending write to fail. So
            // check for cancellation here.
            if Task.isCancelled { return CancellationError() }
            if let refusal = state.window.refusal(ofSize: payload.size, of: tenant, at: now) {
                return refusal
            }
            state.window.admit(answer, number: number, payload: payload, of: tenant, at: now)
            return nil
        }
        if let refusal { answer.resume(throwing: refusal) }
    }

    private func take(_ number: UInt64, _ result: Result<WriteAnswer, any Error>) {
        change { $0.window.answered(number, at: .now) }?.resume(with: result)
    }

    private func finish(_ number: UInt64, _ result: Result<WriteAnswer, any Error>) {
        change { $0.window.finish(number) }?.resume(with: result)
    }

    private func fail(_ waiters: [Answer], with error: any Error) {
        for waiter in waiters { waiter.resume(throwing: error) }
    }

    /// Changes the state, then wakes the sending task if it has work, and sets `drained` if the queue has drained.
    @discardableResult
    private func change<Result: Sendable>(
        _ body: @Sendable (inout State) -> Result
    ) -> Result {
        let (result, sender, isDrained) = state.withLock { state in
            let result = body(&state)
            let isDrained = state.window.link == .stopped && state.window.pendingCount == 0
            return (result, state.nextStep() == .wait ? nil : state.takeSender(), isDrained)
        }
        sender?.resume()
        if isDrained { drained.set() }
        return result
    }

    private func waitForWork() async {
        await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                let waits = state.withLock { state in
                    guard !Task.isCancelled, state.nextStep() == .wait else { return false }
                    state.sender = continuation
                    return true
                }
                if !waits { continuation.resume() }
            }
        } onCancel: {
            state.withLock { $0.takeSender() }?.resume()
        }
    }
}
