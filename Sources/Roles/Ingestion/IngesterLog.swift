internal import ClusterInterface
internal import Synchronization
internal import Telemetry

/// The log of an ingester, with the state that writes, flushes and the replay share.
final class IngesterLog: Sendable {
    let log: any SampleLog
    /// Decides whether records may be appended, and whether segments may be removed.
    let lifecycle = Mutex(IngesterState())
    let newestCut = Mutex<UInt64>(0)
    let checkpoints = Mutex(CheckpointSchedule())
    /// The sequence number of the newest record that was appended.
    private let newestSequence = Atomic<UInt64>(0)
    /// Returns the current time in milliseconds since the Unix epoch.
    private let now: @Sendable () -> Int64

    init(_ log: any SampleLog, now: @escaping @Sendable () -> Int64) {
        self.log = log
        self.now = now
    }

    var life: IngesterState { lifecycle.withLock { $0 } }

    /// Appends a record that uses no series references, and so may go into any segment.
    func append(_ record: [UInt8]) -> LogTicket {
        while true {
            guard let ticket = log.append(record, encodedFor: log.currentSegment) else { continue }
            noteAppended(ticket, size: record.count)
            return ticket
        }
    }

    /// Counts an appended record towards the next checkpoint.
    ///
    /// Call it while holding the lock of the head that the record has changed.
    ///
    /// - Parameter size: The size of the record in bytes, without its definitions of series.
    func noteAppended(_ ticket: LogTicket, size: Int) {
        newestSequence.max(ticket.sequence, ordering: .relaxed)
        checkpoints.withLock { $0.noteLogged(size) }
    }

    /// Waits until all records that were appended so far are durable.
    func waitForAll() async throws {
        try await log.waitUntilDurable(LogTicket(sequence: newestSequence.load(ordering: .relaxed)))
    }

    /// A number for a new cut, larger than all earlier ones in this log.
    ///
    /// It is the current time, or the newest number plus one if that is larger.
    func nextCut() -> UInt64 {
        newestCut.withLock { newest in
            newest = max(newest + 1, UInt64(max(0, now())))
            return newest
        }
    }

    /// Records the number of a cut from an earlier run, so that new cuts get larger numbers.
    func noteCut(_ id: UInt64) { newestCut.withLock { $0 = max($0, id) } }

    func wait(for ticket: LogTicket) async throws {
        do {
            try await traced("sync log") { _ in try await log.waitUntilDurable(ticket) }
        } catch {
            throw IngesterError.storageFailed(String(describing: error))
        }
    }

    /// Appends two copies of a record that begins or finishes a cut, or that rewrites metadata.
    ///
    /// If one copy of a cut's record is damaged, the other still prevents the cut's samples from being stored again.
    /// Reading both copies has the same effect as reading one.
    ///
    /// Nothing is appended if the log has failed. Nothing is appended during the replay of the old log either, because
    /// the record would be out of order. A missing record of a cut is harmless: after a crash, the cut's samples are
    /// replayed and stored again.
    ///
    /// - Returns: nil if the record was not appended.
    func note(_ record: [UInt8]) -> LogTicket? {
        guard life.takesReads, log.failureReason == nil else { return nil }
        _ = append(record)
        return append(record)
    }
}
