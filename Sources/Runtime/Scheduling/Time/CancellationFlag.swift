internal import Synchronization

/// Tells a thread that the task it works for was cancelled.
package final class CancellationFlag: Sendable {
    private let state = Atomic(false)

    package init() {}

    package var isCancelled: Bool { state.load(ordering: .relaxed) }

    package func cancel() { state.store(true, ordering: .relaxed) }

    /// - Throws: `CancellationError` if the task was cancelled.
    package func check() throws {
        if isCancelled { throw CancellationError() }
    }
}
