internal import ClusterInterface
internal import HeadStorage
internal import Synchronization

/// The result of an attempt to make the log writable again.
public enum LogRecovery: Sendable, Equatable {
    /// Writes are accepted again.
    case recovered(FlushReport)
    /// Some samples in memory could not be stored yet.
    case notFlushed(FlushReport)
    /// Everything is stored, but a new segment could not be created.
    case notRestarted(cause: String)
}

extension Ingester {
    /// The reason why the log cannot be written; nil if the log works.
    ///
    /// Typical reasons are a full disk, a read-only disk and a failed sync. While the log cannot be written, the
    /// ingester refuses writes, but reads and flushes continue.
    public var logFailure: String? { log.failureReason }

    /// Tries to accept writes again after the log has failed.
    ///
    /// First, all samples in memory are flushed. Some of them may be missing from the log, and so were never
    /// acknowledged. Without the flush, a client's retry of such a sample would be acknowledged as a duplicate although
    /// the sample is not durable. After the flush the old segments are no longer needed, and are deleted to make room
    /// for a new one.
    ///
    /// - Returns: nil if the log has not failed.
    public func recoverLog() async -> LogRecovery? {
        // Do not recover during the replay, because the recovery deletes segments that the replay still has to read.
        guard life.takesReads, log.failureReason != nil else { return nil }
        let report = await flushAll()
        guard report.failures.isEmpty, heads.all.allSatisfy(\.isStored) else {
            return .notFlushed(report)
        }
        do {
            try log.restart()
            return .recovered(report)
        } catch {
            return .notRestarted(cause: String(describing: error))
        }
    }
}

extension TenantHead {
    /// Whether all samples are stored.
    fileprivate var isStored: Bool { state.withLock { $0.head.oldestSegmentNeeded == nil } }
}
