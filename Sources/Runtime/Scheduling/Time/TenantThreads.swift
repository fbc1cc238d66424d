package import ClusterInterface
internal import Glibc
package import MetricsModel
internal import Synchronization

/// Shares threads among the requests of tenants.
///
/// A task runs as a sequence of executor jobs, one from each suspension point to the next; the code calls such a job a
/// `Part`. The next job comes from the tenant that has recently used the least compute time. A tenant with no running
/// job gets a thread at once, even if all cores are busy, as long as one of the ``spareCount`` extra threads is free.
/// The operating system then divides the cores among the threads.
package final class TenantThreads: Sendable {
    private struct Part {
        let job: UnownedJob
        let executor: TenantExecutor
    }

    private let threads: any WorkerPool
    private let spareThreads: any WorkerPool
    /// The number of idle threads in ``threads``.
    private let freeCount: Atomic<Int>
    private let use: TenantUse
    private let queue: Mutex<TenantQueue<Part>>
    /// The tenant of the executor job that each thread is running.
    ///
    /// When a running job enqueues another job of the same tenant, the new job is left for the same thread to pick up.
    /// The thread's entry is then removed, so that this happens at most once for each running job.
    private let withoutSuccessor = Mutex<[pthread_t: TenantID]>([:])
    private let active = Mutex(ActiveTenants())

    /// The number of extra threads, beyond one per core, for tenants that have nothing else running.
    package static let spareCount = 14

    /// - Parameters:
    ///   - threads: A pool with one thread for each core.
    ///   - spareThreads: A pool of ``spareCount`` extra threads. It is separate from `threads` because a pool wakes its
    ///     threads round-robin. In one large pool, each thread would run so rarely that its stack and allocator state
    ///     would drop out of the CPU caches.
    package init(cores: Int, threads: any WorkerPool, spareThreads: any WorkerPool, use: TenantUse)
    {
        self.threads = threads
        self.spareThreads = spareThreads
        freeCount = Atomic(cores)
        self.use = use
        queue = Mutex(TenantQueue(softLimit: cores, hardLimit: cores + Self.spareCount))
    }

    /// Returns the executor for a tenant's tasks.
    @Sendable package func executor(of tenant: TenantID) -> any TaskExecutor {
        _ = active.withLock { $0.isAlone(tenant, at: .now) }
        return TenantExecutor(tenant, self)
    }

    /// Returns the executor for a small write request; nil if no other tenant has sent requests recently.
    ///
    /// Switching threads makes such a write 10 % more expensive, so the write stays on the caller's thread if only one
    /// tenant is active.
    @Sendable package func executorBesideOthers(of tenant: TenantID) -> (any TaskExecutor)? {
        let isAlone = active.withLock { $0.isAlone(tenant, at: .now) }
        return isAlone ? nil : TenantExecutor(tenant, self)
    }

    fileprivate func enqueue(_ job: UnownedJob, on executor: TenantExecutor) {
        use.begin(executor.tenant)
        queue.withLock { $0.add(Part(job: job, executor: executor), of: executor.tenant) }
        // If the current thread is running a job of the same tenant, that job will usually end right after this call.
        // In that case, leave the new job in the queue for the current thread to pick up, which is faster than waking
        // another thread.
        guard !takeSuccessor(of: executor.tenant), let first = next() else { return }
        // If the pool has stopped, `submit` still calls the closure, but with `mayRun` false. The closures ignore that
        // argument and run the job anyway, because every task has to finish.
        guard freeCount.subtract(1, ordering: .relaxed).oldValue > 0 else {
            freeCount.add(1, ordering: .relaxed)
            return spareThreads.submit { _ in self.run(first) }
        }
        threads.submit { _ in
            self.run(first)
            self.freeCount.add(1, ordering: .relaxed)
        }
    }

    /// Runs an executor job on this thread, and then keeps running queued jobs until none is allowed to start.
    private func run(_ first: Part) {
        var next: Part? = first
        while let part = next {
            let tenant = part.executor.tenant
            let began = Self.threadTime
            withoutSuccessor.withLock { $0[pthread_self()] = tenant }
            part.job.runSynchronously(on: part.executor.asUnownedTaskExecutor())
            withoutSuccessor.withLock { $0[pthread_self()] = nil }
            use.add(Self.threadTime - began, to: tenant)
            use.end(tenant)
            queue.withLock { $0.end(tenant) }
            next = self.next()
        }
    }

    /// Reserves the current thread for a new executor job of the tenant, to be run after the thread's current job.
    ///
    /// - Returns: Whether the thread is running a job of this tenant; true at most once for each running job.
    private func takeSuccessor(of tenant: TenantID) -> Bool {
        withoutSuccessor.withLock { threads in
            threads[pthread_self()] == tenant && threads.removeValue(forKey: pthread_self()) != nil
        }
    }

    private func next() -> Part? {
        queue.withLock { $0.next(time: use.time)?.work }
    }

    /// The CPU time of the current thread, in nanoseconds.
    package static var threadTime: Int64 {
        var time = timespec()
        clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
        return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
    }
}

/// Runs the tasks of one tenant.
private final class TenantExecutor: TaskExecutor {
    let tenant: TenantID
    private let threads: TenantThreads

    init(_ tenant: TenantID, _ threads: TenantThreads) {
        self.tenant = tenant
        self.threads = threads
    }

    func enqueue(_ job: consuming ExecutorJob) { threads.enqueue(UnownedJob(job), on: self) }
}
