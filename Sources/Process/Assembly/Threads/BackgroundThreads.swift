internal import ClusterInterface
internal import Glibc

/// Worker threads of low priority.
struct BackgroundThreads: WorkerPool {
    private let threads: any WorkerPool

    /// The nice value of background threads; at 10, a thread gets about a tenth of the time of one with normal
    /// priority.
    private static let niceness: Int32 = 10

    init(_ threads: any WorkerPool) { self.threads = threads }

    func run<Value: Sendable>(
        _ work: @escaping @Sendable () throws -> Value
    ) async throws -> Value {
        try await threads.run {
            // On Linux, the ID 0 selects only the calling thread, not the whole process. If the call fails, the thread
            // keeps normal priority.
            _ = setpriority(__priority_which_t(PRIO_PROCESS.rawValue), 0, Self.niceness)
            return try work()
        }
    }
}
