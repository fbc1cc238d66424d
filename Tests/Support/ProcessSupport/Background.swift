import Foundation
import Synchronization
import TestSupport

/// Work on a thread of its own, because blocking calls would hold the threads of Swift's pool.
package final class Background<Value: Sendable>: Sendable {
    private let result = Mutex<Result<Value, any Error>?>(nil)
    private let done = DispatchSemaphore(value: 0)

    package init(_ work: @escaping @Sendable () throws -> Value) {
        let thread = Thread { [self] in
            let outcome = Result { try work() }
            result.withLock { $0 = outcome }
            done.signal()
        }
        thread.stackSize = 1 << 20
        thread.start()
    }

    package var isFinished: Bool { result.withLock { $0 != nil } }

    /// Waits for the end.
    ///
    /// Call it only once.
    package func join() throws -> Value {
        done.wait()
        guard let result = result.withLock({ $0 }) else { throw CancellationError() }
        return try result.get()
    }
}

/// A flag that one thread sets for others.
package final class StopFlag: Sendable {
    private let state = Atomic<Bool>(false)

    package init() {}

    package var isSet: Bool { state.load(ordering: .relaxed) }

    package func set() { state.store(true, ordering: .relaxed) }
}
