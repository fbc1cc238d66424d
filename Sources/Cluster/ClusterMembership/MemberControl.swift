internal import Synchronization

/// An operator's requests to an ingester, and whether the ingester has left the ring.
package final class MemberControl: Sendable {
    private struct State {
        var wantsReadOnly: Bool
        var wantsStop = false
        /// Whether the ingester has flushed everything and left the ring; nil until ``MemberControl/noteEnd(hasLeft:)``
        /// is called.
        var hasLeft: Bool?
        var waiters: [CheckedContinuation<Bool, Never>] = []
    }

    private let save: @Sendable (Bool) throws -> Void
    private let state: Mutex<State>

    /// - Parameters:
    ///   - isReadOnly: The value that was saved last.
    ///   - save: Saves on the local disk whether the ingester is read-only, so that the mode survives restarts.
    package init(isReadOnly: Bool, save: @escaping @Sendable (Bool) throws -> Void) {
        self.save = save
        state = Mutex(State(wantsReadOnly: isReadOnly))
    }

    package var wantsReadOnly: Bool { state.withLock { $0.wantsReadOnly } }

    package var wantsStop: Bool { state.withLock { $0.wantsStop } }

    /// Whether everything is stored and the ingester has left the ring.
    package var hasLeft: Bool { state.withLock { $0.hasLeft == true } }

    /// - Throws: If the mode cannot be saved; it then does not change.
    package func setReadOnly(_ isReadOnly: Bool) throws {
        try save(isReadOnly)
        state.withLock { $0.wantsReadOnly = isReadOnly }
    }

    /// Makes the ingester leave the ring.
    ///
    /// - Returns: true once all samples are flushed and the ingester has left the ring; false if the ingester stopped
    ///   before that.
    package func leave() async -> Bool {
        await withCheckedContinuation { continuation in
            let hasLeft = state.withLock { state in
                state.wantsStop = true
                if state.hasLeft == nil { state.waiters.append(continuation) }
                return state.hasLeft
            }
            if let hasLeft { continuation.resume(returning: hasLeft) }
        }
    }

    /// Records that the ingester's lifecycle has ended, and resumes the callers that wait in ``leave()``.
    ///
    /// Only the first call has an effect.
    ///
    /// - Parameter hasLeft: Whether all samples are flushed and the ingester has left the ring.
    func noteEnd(hasLeft: Bool) {
        let (waiters, hasLeft) = state.withLock { state in
            let end = state.hasLeft ?? hasLeft
            state.hasLeft = end
            defer { state.waiters = [] }
            return (state.waiters, end)
        }
        for waiter in waiters { waiter.resume(returning: hasLeft) }
    }
}
