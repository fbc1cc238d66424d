internal import ClusterInterface
internal import Glibc
internal import MetricsModel
internal import Synchronization

/// Threads on which the requests of tenants take turns.
///
/// Tasks run here in short parts, from one suspension to the next. The next part is that of the tenant that has computed
/// the least lately. A tenant of which nothing runs gets a thread at once: then there are more threads than cores, and the
/// operating system shares the cores.
final class TenantThreads: Sendable {
    private struct Part {
        let job: UnownedJob
        let executor: TenantExecutor
    }

    private let threads: WorkerThreads
    private let use: TenantUse
    private let queue: Mutex<TenantQueue<Part>>
    private let active = Mutex(ActiveTenants())

    /// Tenants that can compute at the same time, beyond one for each core.
    private static let spareCount = 14

    init(cores: Int, limits: LimitsTable) {
        threads = WorkerThreads(count: cores, spare: Self.spareCount)
        use = TenantUse(limits: limits)
        queue = Mutex(TenantQueue(places: cores, mostPlaces: cores + Self.spareCount))
    }

    /// Where tasks for a tenant run.
    func executor(of tenant: TenantID) -> any TaskExecutor { TenantExecutor(tenant, self) }

    /// The same; nil while no other tenant sends requests, as changing threads costs a tenth of a write.
    @Sendable func executorBesideOthers(of tenant: TenantID) -> (any TaskExecutor)? {
        let isAlone = active.withLock { $0.isAlone(tenant, at: .now) }
        return isAlone ? nil : executor(of: tenant)
    }

    fileprivate func enqueue(_ job: UnownedJob, on executor: TenantExecutor) {
        use.begin(executor.tenant)
        queue.withLock { $0.add(Part(job: job, executor: executor), of: executor.tenant) }
        guard let first = next() else { return }
        // The pool is never stopped.
        threads.submit { _ in self.run(first) }
    }

    /// Runs a part, and then others that wait.
    private func run(_ first: Part) {
        var next: Part? = first
        while let part = next {
            let tenant = part.executor.tenant
            let began = Self.threadTime
            part.job.runSynchronously(on: part.executor.asUnownedTaskExecutor())
            use.add(Self.threadTime - began, to: tenant)
            use.end(tenant)
            queue.withLock { $0.end(tenant) }
            next = self.next()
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

/// Knows whether several tenants send requests.
struct ActiveTenants {
    private var latest: TenantID?
    /// When requests last changed from one tenant to another.
    private var changed: ContinuousClock.Instant?

    /// Longer than the usual time between two scrapes.
    static let quietTime = Duration.seconds(90)

    /// Notes a request, and returns whether only its tenant has sent any lately.
    mutating func isAlone(_ tenant: TenantID, at now: ContinuousClock.Instant) -> Bool {
        if let latest, latest != tenant { changed = now }
        latest = tenant
        return changed.map { now - $0 > Self.quietTime } ?? true
    }
}
