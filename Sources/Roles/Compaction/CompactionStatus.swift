public import MetricsModel
internal import Synchronization

/// The current and past work of a compactor, for operators.
public struct CompactionStatus: Sendable, Equatable {
    /// A merge that is running.
    public struct Job: Sendable, Equatable {
        public var tenant: TenantID
        /// Days since 1970-01-01.
        public var day: Int64
        public var blocks: Int
        /// Size in bytes of the blocks that are merged.
        public var size: Int
        /// The completed fraction, from 0 to 1.
        public var progress = 0.0
        /// When the merge started, in milliseconds since the Unix epoch.
        public var startedAt: Int64
    }

    public var jobs: [Job] = []
    /// Days that wait to be merged.
    public var queueLength = 0
    /// The number of merges that have finished since the compactor started.
    public var finishedCount = 0
    public var failedCount = 0
    /// When a pass over all tenants last ended without a failure, in milliseconds since the Unix epoch; nil if that has
    /// not happened since the compactor started.
    public var lastSuccess: Int64?
    public var lastError: String?
    /// When the last error occurred, in milliseconds since the Unix epoch.
    public var lastErrorAt: Int64?

    public init() {}
}

/// The status of a compactor; can be read from anywhere at any time.
final class StatusBoard: Sendable {
    private struct State {
        var status = CompactionStatus()
        var jobs: [CompactionDay: CompactionStatus.Job] = [:]
    }

    private let state = Mutex(State())

    var status: CompactionStatus {
        state.withLock { state in
            var status = state.status
            status.jobs = state.jobs.values.sorted {
                ($0.startedAt, $0.tenant.name) < ($1.startedAt, $1.tenant.name)
            }
            return status
        }
    }

    func update(_ change: (inout CompactionStatus) -> Void) {
        state.withLock { change(&$0.status) }
    }

    /// Sets the progress of the merge of `day`; a `job` of nil means that the merge has ended.
    func set(_ job: CompactionStatus.Job?, of day: CompactionDay) {
        state.withLock { $0.jobs[day] = job }
    }
}
