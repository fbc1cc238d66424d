import ClusterInterface
import Dispatch
import Synchronization

/// A queue of jobs for a few threads that may block.
///
/// An ID is reserved for each job before the job is submitted. With this ID, a timeout or a cancelled task can give up
/// the job either before or after its submission.
package final class WorkQueue<Worker>: Sendable {
    /// A piece of work.
    ///
    /// Either `run` or `fail` is called, once.
    struct Job: Sendable {
        /// Called before `run`; the job can still be cancelled or time out while this closure runs.
        var prepare: @Sendable (Worker) throws -> Void = { _ in }
        var run: @Sendable (Worker) -> Void
        var fail: @Sendable (any Error) -> Void
    }

    private enum JobState {
        case reserved
        case waiting(Job)
        case preparing(Job)
        case givenUp(any Error)
    }

    private struct State {
        var jobStates: [UInt64: JobState] = [:]
        /// The IDs of the submitted jobs, oldest first.
        ///
        /// It may still contain the IDs of jobs that were given up; threads skip these when they take the next job.
        var order: [UInt64] = []
        var lastID: UInt64 = 0
        var isClosed = false
    }

    private let state = Mutex(State())
    /// Signalled once for each piece of work, so there are at least as many signals as waiting jobs.
    private let signals = DispatchSemaphore(value: 0)
    /// Signalled when the queue is closed.
    private let closing = DispatchSemaphore(value: 0)

    /// The maximum number of calls that wait at the same time.
    static var maximumWaiting: Int { 1024 }

    /// - Throws: ``StoreError/unavailable(_:)`` if the queue is closed or full.
    func reserve() throws -> UInt64 {
        try state.withLock { state in
            guard !state.isClosed else { throw Self.closedError }
            guard state.jobStates.count < Self.maximumWaiting else {
                throw StoreError.unavailable("\(Self.maximumWaiting) calls wait for a connection")
            }
            state.lastID += 1
            state.jobStates[state.lastID] = .reserved
            return state.lastID
        }
    }

    func handIn(_ job: Job, for id: UInt64) {
        let refusal: (any Error)? = state.withLock { state in
            switch state.jobStates[id] {
            case .reserved:
                state.jobStates[id] = .waiting(job)
                state.order.append(id)
                return nil
            case .givenUp(let error):
                state.jobStates[id] = nil
                return error
            case .waiting, .preparing, nil:
                preconditionFailure("job \(id) has been used before")
            }
        }
        if let refusal { job.fail(refusal) } else { signals.signal() }
    }

    /// Fails the job with the given ID, unless it has already begun.
    func giveUp(_ id: UInt64, _ error: any Error) {
        state.withLock { Self.giveUp(id, error, &$0) }?.fail(error)
    }

    /// Fails all work that has not begun yet.
    package func giveUpAll(_ error: any Error) {
        let jobs = state.withLock { state in
            Array(state.jobStates.keys).compactMap { Self.giveUp($0, error, &state) }
        }
        for job in jobs { job.fail(error) }
    }

    /// Waits for work and does it; returns false once the queue is closed.
    func doNext(_ worker: Worker) -> Bool {
        guard let (id, job) = next() else { return false }
        do {
            try job.prepare(worker)
        } catch {
            giveUp(id, error)
            return true
        }
        let isWanted = state.withLock { $0.jobStates.removeValue(forKey: id) != nil }
        if isWanted { job.run(worker) }
        return true
    }

    /// Waits for some time; returns false as soon as the queue is closed.
    package func pause(_ duration: Duration) -> Bool {
        let end = DispatchTime.now() + .milliseconds(Int(duration / .milliseconds(1)))
        guard closing.wait(timeout: end) == .success else { return true }
        // Pass the signal on, because other threads may be pausing too.
        closing.signal()
        return false
    }

    /// Refuses new work, and wakes `threadCount` threads so that their calls of ``doNext(_:)`` can return false.
    ///
    /// - Parameter finishesWaiting: Whether the jobs that are still queued are run first; otherwise they fail.
    func close(threadCount: Int, finishesWaiting: Bool) {
        let refused: [Job] = state.withLock { state in
            guard !state.isClosed else { return [] }
            state.isClosed = true
            var jobs: [Job] = []
            for (id, jobState) in state.jobStates {
                switch jobState {
                case .waiting(let job):
                    guard !finishesWaiting else { continue }
                    jobs.append(job)
                    state.jobStates[id] = nil
                case .reserved: state.jobStates[id] = .givenUp(Self.closedError)
                case .preparing, .givenUp: break
                }
            }
            return jobs
        }
        for job in refused { job.fail(Self.closedError) }
        closing.signal()
        for _ in 0..<threadCount { signals.signal() }
    }

    /// Waits for work; nil once the queue is closed.
    private func next() -> (id: UInt64, job: Job)? {
        while true {
            signals.wait()
            let (next, isClosed): ((id: UInt64, job: Job)?, Bool) = state.withLock { state in
                while !state.order.isEmpty {
                    let id = state.order.removeFirst()
                    guard case .waiting(let job) = state.jobStates[id] else { continue }
                    state.jobStates[id] = .preparing(job)
                    return ((id, job), false)
                }
                return (nil, state.isClosed)
            }
            if let next { return next }
            if isClosed { return nil }
        }
    }

    /// - Returns: The job that the caller must fail; nil if it has not been submitted yet, or has already begun or
    ///   failed.
    private static func giveUp(_ id: UInt64, _ error: any Error, _ state: inout State) -> Job? {
        switch state.jobStates[id] {
        case .reserved:
            state.jobStates[id] = .givenUp(error)
            return nil
        case .waiting(let job), .preparing(let job):
            state.jobStates[id] = nil
            return job
        case .givenUp, nil:
            return nil
        }
    }

    private static var closedError: StoreError { .unavailable("the store is closed") }
}
