import ClusterInterface
import MetricsModel

/// The log of a single `engram`, which has no row in the ring. Times are milliseconds since the Unix epoch.
extension SQLStore {
    /// Makes a log the current one, and records a loss if the samples of the last process are not all in it.
    ///
    /// The call may be repeated.
    ///
    /// - Parameters:
    ///   - isDamaged: Whether the replay has skipped parts of the log.
    ///   - start: When this process began to take samples.
    public func begin(singleLog id: String, isDamaged: Bool, at start: Int64) async throws {
        try await write(.cluster) { connection in
            let known = try connection.query(
                """
                select log_id, log_stored_through, log_closed_at from cluster
                where log_id is not null \(.forUpdate)
                """
            ) { (id: try $0.text(0), start: try $0.integer(1), end: try $0.optionalInteger(2)) }
            if let last = known.first, last.id != id || isDamaged {
                let range = TimeRange(start: last.start, end: last.end ?? start)
                try Self.record(DataLoss(arrivedIn: range, cause: .logsLost), connection)
            }
            let stored = known.first.flatMap { $0.id == id ? $0.start : nil } ?? start
            try connection.execute(
                "update cluster set log_id = \(id), log_stored_through = \(stored), log_closed_at = null"
            )
        }
    }

    /// - Parameters:
    ///   - time: All that the process took before is in blocks.
    ///   - closedAt: When it took its last sample; nil if it still runs.
    public func note(singleLog id: String, storedThrough time: Int64, closedAt: Int64?) async throws
    {
        try await write(.cluster) { connection in
            _ = try connection.execute(
                """
                update cluster set log_closed_at = \(closedAt),
                    log_stored_through = \(.greatest)(log_stored_through, \(time))
                where log_id = \(id)
                """
            )
        }
    }
}
