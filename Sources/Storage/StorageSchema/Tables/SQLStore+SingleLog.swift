import ClusterInterface
import MetricsModel

/// What a standalone `engram` reports to the store about its write-ahead log.
///
/// Times are milliseconds since the Unix epoch.
package struct SingleLog: Sendable, Equatable {
    package var id: String
    /// See `RingMember.logStamp`.
    package var stamp: Int64
    /// The time before which all accepted samples are in blocks; 0 if that is not known.
    package var storedThrough: Int64

    package init(id: String, stamp: Int64 = 0, storedThrough: Int64 = 0) {
        self.id = id
        self.stamp = stamp
        self.storedThrough = storedThrough
    }
}

/// Tracks the write-ahead log of a standalone `engram`, which has no row in the ring.
extension SQLStore {
    /// Registers `log` as the current log, and records a data loss if accepted samples are missing from both the log
    /// and the store.
    ///
    /// Samples can be missing if the log is new, damaged or an older copy, or if the store is new or an older copy. The
    /// call may be repeated.
    ///
    /// - Parameters:
    ///   - isDamaged: Whether the replay has skipped parts of the log.
    ///   - start: When this process began to accept samples.
    package func begin(_ log: SingleLog, isDamaged: Bool, at start: Int64) async throws {
        try await write(.cluster) { connection in
            let last = try connection.query(
                """
                select log_id, log_stamp, log_stored_through, log_closed_at from cluster
                where log_id is not null \(.forUpdate)
                """
            ) { row in
                let log = SingleLog(
                    id: try row.text(0),
                    stamp: try row.integer(1),
                    storedThrough: try row.integer(2)
                )
                return (log: log, closedAt: try row.optionalInteger(3))
            }.first
            let known = last?.log.storedThrough ?? 0
            if let last, last.log.id != log.id || last.log.stamp > log.stamp || isDamaged {
                let range = TimeRange(start: known, end: last.closedAt ?? start)
                try Self.record(DataLoss(arrivedIn: range, cause: .logsLost), connection)
            }
            let flushed = TimeRange(start: known, end: max(known, log.storedThrough))
            try Self.record(DataLoss(arrivedIn: flushed, cause: .databaseWentBack), connection)
            let stored = last?.log.id == log.id || log.storedThrough > 0 ? flushed.end : start
            try connection.execute(
                """
                update cluster set log_id = \(log.id), log_stamp = \(log.stamp),
                    log_stored_through = \(stored), log_closed_at = null
                """
            )
        }
    }

    /// Records the progress of the log.
    ///
    /// The recorded `storedThrough` normally only rises. But if the recorded time lies in the future, it is
    /// overwritten, because it would make new samples count as stored. Such a time is left behind when the clock jumps
    /// ahead and is later corrected.
    ///
    /// - Parameter isClosed: Whether the process has stopped accepting samples.
    package func note(_ log: SingleLog, isClosed: Bool, at now: Int64) async throws {
        let closedAt = isClosed ? now : nil
        try await write(.cluster) { connection in
            _ = try connection.execute(
                """
                update cluster set log_closed_at = \(closedAt), log_stamp = \(log.stamp),
                    log_stored_through = case when log_stored_through > \(now) then \(log.storedThrough)
                        else \(.greatest)(log_stored_through, \(log.storedThrough)) end
                where log_id = \(log.id)
                """
            )
        }
    }

    /// Checks whether the write-ahead log of a standalone `engram` may hold unflushed samples, and if so, whether the
    /// log was closed.
    ///
    /// - Returns: true if the process shut down cleanly but left unflushed samples; false if it is still running or has
    ///   crashed; nil if it flushed all samples before it shut down, or if no standalone `engram` has used the store.
    func isUnflushedLogClosed() async throws -> Bool? {
        try await read(.cluster) { connection in
            try connection.query(
                """
                select log_closed_at from cluster
                where log_id is not null and (log_closed_at is null or log_stored_through < log_closed_at)
                """
            ) { try $0.optionalInteger(0) != nil }.first
        }
    }
}
