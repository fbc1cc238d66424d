import Machine
import Synchronization

/// Threads of the operating system, outside of Swift's thread pool.
final class BlockingThreads: Sendable {
    let count: Int
    private let state: Mutex<State>

    private struct State {
        var running: Int
        var waiters: [CheckedContinuation<Void, Never>] = []
    }

    /// Starts `count` threads that each run `body` once.
    init(count: Int, _ body: @escaping @Sendable () -> Void) {
        self.count = count
        state = Mutex(State(running: count))
        for _ in 0..<count {
            do {
                try SystemThread.start { [self] in
                    body()
                    end()
                }
            } catch {
                preconditionFailure("pthread_create failed with \(error.code)")
            }
        }
    }

    /// Returns once `body` has returned on all threads.
    func waitUntilEnded() async {
        await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
            let hasEnded = state.withLock { state in
                if state.running > 0 { state.waiters.append(continuation) }
                return state.running == 0
            }
            if hasEnded { continuation.resume() }
        }
    }

    private func end() {
        let waiters: [CheckedContinuation<Void, Never>] = state.withLock { state in
            state.running -= 1
            return state.running == 0 ? state.waiters : []
        }
        for waiter in waiters { waiter.resume() }
    }
}
