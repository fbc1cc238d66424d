internal import Synchronization

/// Counts the calls that are under way, so that a store closes its files only after the last one.
final class CallGate: Sendable {
    private struct State {
        var count = 0
        /// Why no call may begin; nil while the gate is open.
        var refusal: MetricsStoreError?
        var waiting: [CheckedContinuation<Void, Never>] = []
    }

    private let state = Mutex(State())

    /// - Throws: The error passed to the first ``close(with:)`` if the gate is closed; otherwise any error of `call`.
    func pass<Value>(_ call: () async throws -> Value) async throws -> Value {
        try state.withLock { state in
            if let refusal = state.refusal { throw refusal }
            state.count += 1
        }
        defer { leave() }
        return try await call()
    }

    /// Refuses further calls, and returns when all earlier ones have ended.
    func close(with refusal: MetricsStoreError) async {
        await withCheckedContinuation { continuation in
            let isIdle = state.withLock { state in
                state.refusal = state.refusal ?? refusal
                if state.count > 0 { state.waiting.append(continuation) }
                return state.count == 0
            }
            if isIdle { continuation.resume() }
        }
    }

    private func leave() {
        let waiting = state.withLock { state -> [CheckedContinuation<Void, Never>] in
            state.count -= 1
            guard state.count == 0 else { return [] }
            defer { state.waiting = [] }
            return state.waiting
        }
        for continuation in waiting { continuation.resume() }
    }
}
