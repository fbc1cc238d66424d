internal import Assembly
internal import ClusterInterface
internal import LocalFiles
internal import WriteAheadLog

extension SimulatedLog: ReplayableLog {
    /// Only metrics read these, and the simulation collects no metrics.
    var statistics: LogStatistics { LogStatistics() }

    func segments(in range: Range<UInt64>) -> (numbers: [UInt64], report: ReplayReport) {
        (disk.numbers.filter(range.contains), ReplayReport())
    }

    func readCheckpoint(_ visit: (UnsafeRawBufferPointer) throws -> Void) throws -> Int? {
        guard plantedBug != .readsBeforeReplay, let checkpoint = disk.checkpoint,
            disk.segments[checkpoint.segment] != nil
        else { return nil }
        for record in checkpoint.records { try record.withUnsafeBytes(visit) }
        guard !checkpoint.isDamaged else { throw LogFailure(reason: "damaged checkpoint") }
        return checkpoint.records.reduce(0) { $0 + $1.count }
    }

    func replay(
        from start: LogPosition,
        on workers: any WorkerPool,
        threads: Int,
        visit: @escaping @Sendable (LogRecord, LogPosition) -> Void
    ) async throws -> ReplayReport {
        try await process.sleep(process.simulator.chance.milliseconds(5...400))
        guard plantedBug != .readsBeforeReplay, let segment = disk.segments[start.segment] else {
            return ReplayReport()
        }
        return segment.bytes.withUnsafeBytes { bytes in
            var walk = SegmentWalk(size: bytes.count, from: start.offset)
            while case .record(let range) = walk.next(in: bytes, at: 0) {
                let offset = range.lowerBound - RecordFrame.headerSize
                SegmentReader.read(range, of: bytes, at: 0, &walk) { record in
                    visit(record, LogPosition(segment: start.segment, offset: offset))
                }
            }
            return ReplayReport(walk.report, segment: start.segment, size: bytes.count, [])
        }
    }

    func close() { fail("the log is closed") }
}
