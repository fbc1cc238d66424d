internal import Dispatch

/// Runs each job of a task, and of its child tasks, on a thread that the job may block.
///
/// Swift's pool has one thread for each core. Two tests that wait for `curl` would hold both threads of a small
/// machine, and the servers in the same process could never answer.
final class BlockingExecutor: TaskExecutor {
    static let shared = BlockingExecutor()

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        // Dispatch finds a thread for each serial queue that has work, however many threads are blocked.
        DispatchQueue(label: "blocking test").async {
            job.runSynchronously(on: self.asUnownedTaskExecutor())
        }
    }
}
