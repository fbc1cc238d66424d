package import ClusterInterface
internal import Glibc
package import MetricsModel
internal import Synchronization

/// Shares threads among the requests of tenants.
///
/// Tasks run here in short parts, from one suspension to the next. The next part is that of the tenant that has computed
/// the least lately. A tenant of which nothing runs gets a thread at once: then there are more threads than cores, and the
/// operating system shares the cores.
package final class TenantThreads: Sendable {
    private struct Part {
        let job: UnownedJob
        let executor: TenantExecutor
    }

    private let threads: any WorkerPool
    private let spareThreads: any WorkerPool
    /// How many of ``threads`` have no work.
    private let freeCount: Atomic<Int>
    private let use: TenantUse
    private let queue: Mutex<TenantQueue<Part>>
    /// The threads whose running part has not enqueued a successor yet, each with its tenant.
    private let withoutSuccessor = Mutex<[pthread_t: TenantID]>([:])
    private let active = Mutex(ActiveTenants())

    /// Tenants that can compute at the same time, beyond one for each core.
    package static let spareCount = 14

    /// - Parameters:
    ///   - threads: One for each core.
    ///   - spareThreads: ``spareCount`` more. They are a pool of their own, because a pool wakes its threads in turn,
    ///     and each would find its stack and its allocator outside the processor's caches.
    package init(cores: Int, threads: any WorkerPool, spareThreads: any WorkerPool, use: TenantUse)
    {
        self.threads = threads
        self.spareThreads = spareThreads
        freeCount = Atomic(cores)
        self.use = use
        queue = Mutex(TenantQueue(softLimit: cores, hardLimit: cores + Self.spareCount))
    }

    /// Where tasks for a tenant run.
    @Sendable package func executor(of tenant: TenantID) -> any TaskExecutor {
        _ = active.withLock { $0.isAlone(tenant, at: .now) }
        return TenantExecutor(tenant, self)
    }

    /// Where a write of ordinary size runs; nil while no other tenant sends requests, because changing threads costs a
    /// tenth of such a write.
    @Sendable package func executorBesideOthers(of tenant: TenantID) -> (any TaskExecutor)? {
        let isAlone = active.withLock { $0.isAlone(tenant, at: .now) }
        return isAlone ? nil : TenantExecutor(tenant, self)
    }

    fileprivate func enqueue(_ job: UnownedJob, on executor: TenantExecutor) {
        use.begin(executor.tenant)
        queue.withLock { $0.add(Part(job: job, executor: executor), of: executor.tenant) }
        // A part usually ends right after it enqueues a successor, so waiting for its thread is faster than waking another.
        guard !takeSuccessor(of: executor.tenant), let first = next() else { return }
        // If the pool has stopped, the part runs on this thread, because every task has to finish.
        guard freeCount.subtract(1, ordering: .relaxed).oldValue > 0 else {
            freeCount.add(1, ordering: .relaxed)
            return spareThreads.submit { _ in self.run(first) }
        }
        threads.submit { _ in
            self.run(first)
            self.freeCount.add(1, ordering: .relaxed)
        }
    }

    /// Runs a part, and then others that wait.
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

    /// Whether this thread is running a part of the tenant that has no successor yet; true only once per part.
    private func takeSuccessor(of tenant: TenantID) -> Bool {
        withoutSuccessor.withLock { threads in
            threads[pthread_self()] == tenant && threads.removeValue(forKey: pthread_self()) != nil
        }
    }

    private func next() -> Part? {
        queue.withLock { $0.next(time: use.time)?.work }
    }

    /// Nanoseconds that this thread has computed.
    private static var threadTime: Int64 {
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
