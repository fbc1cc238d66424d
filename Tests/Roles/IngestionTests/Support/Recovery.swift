import ClusterInterface
import Ingestion
import WriteAheadLog

/// The steps by which a new process recovers after a crash.
extension Fixture {
    /// A new process with the log and the store that these events have left; it has not read the log yet.
    static func restarted(
        after events: some Sequence<Journal.Event>,
        recordsPerSegment: Int = .max,
        change: (inout Settings) -> Void = { _ in }
    ) -> Fixture {
        let journal = Journal(events)
        let newest = journal.events.compactMap { event -> UInt64? in
            switch event {
            case .appended(_, let segment): segment
            case .trimmed(_, let trim): trim.rest
            default: nil
            }
        }.max()
        let log = MemoryLog(
            journal: journal,
            firstSegment: (newest ?? 0) + 1,
            recordsPerSegment: recordsPerSegment
        )
        return Fixture(
            log: log,
            store: MemoryBlockStore(journal: journal, blocks: journal.events.blocks),
            life: nil,
            change: change
        )
    }

    /// Reads the newest checkpoint and the log after it.
    func recover() throws {
        try replay(log.records, from: try restoreCheckpoint())
        ingester.finishReplay(ReplayOutcome())
    }

    /// - Returns: Where the replay begins.
    func restoreCheckpoint() throws -> LogPosition {
        let restored = try ingester.restore { add in
            guard let records = log.journal.events.checkpoint else { return nil }
            for record in records { try record.withUnsafeBytes(add) }
            return records.reduce(0) { $0 + $1.count }
        }
        return restored?.start ?? LogPosition(segment: 0, offset: 0)
    }

    func replay(
        _ records: some Collection<(segment: UInt64, bytes: [UInt8])>,
        from start: LogPosition
    ) throws {
        for (record, position) in zip(records, records.positions) where position >= start {
            ingester.replay(
                try record.bytes.withUnsafeBytes { try LogRecord(decoding: $0) },
                at: position
            )
        }
    }
}

extension Collection<(segment: UInt64, bytes: [UInt8])> {
    /// The position of each record, as ``MemoryLog/end`` counts.
    var positions: [LogPosition] {
        var next = LogPosition(segment: 0, offset: 0)
        return map { record in
            if record.segment != next.segment {
                next = LogPosition(segment: record.segment, offset: 0)
            }
            defer { next.offset += 1 }
            return next
        }
    }
}
