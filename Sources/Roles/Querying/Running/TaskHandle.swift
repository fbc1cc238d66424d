internal import Synchronization

/// A handle for cancelling a task, even before the task has been created.
final class TaskHandle<Value: Sendable>: Sendable {
    private let state = Mutex<(task: Task<Value, any Error>?, isCancelled: Bool)>((nil, false))

    func set(_ task: Task<Value, any Error>) {
        let isCancelled = state.withLock { state in
            state.task = task
            return state.isCancelled
        }
        if isCancelled { task.cancel() }
    }

    /// Releases the finished task to break a reference cycle.
    ///
    /// The task's result may refer back to this handle through a memory account.
    func clear() { _ = state.withLock { $0.task.take() } }

    func cancel() {
        let task = state.withLock { state in
            state.isCancelled = true
            return state.task
        }
        task?.cancel()
    }
}
