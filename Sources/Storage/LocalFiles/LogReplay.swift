internal import ClusterInterface
internal import WriteAheadLog

/// Reads segment files from the oldest to the newest.
enum LogReplay {
    /// Reads one segment.
    ///
    /// Reading needs one or two megabytes of memory, or more if a single record is larger than that.
    ///
    /// - Parameters:
    ///   - start: The position of the first record to read, or the beginning of the segment.
    ///   - visit: Called with each record and the position of its frame.
    static func run(
        from start: LogPosition,
        of directory: LogDirectory,
        _ calls: LogFileCalls,
        _ visit: (LogRecord, LogPosition) throws -> Void
    ) throws -> ReplayReport {
        let number = start.segment
        let synced = directory.extent.syncedSize(of: number)
        var end = max(start.offset, SegmentHeader.size)
        let file = try visitRecords(
            of: directory.path(ofSegment: number),
            from: start.offset,
            calls
        ) { window, base, range, walk in
            end = range.upperBound
            let offset = range.lowerBound - RecordFrame.headerSize
            try SegmentReader.read(range, of: window, at: base, &walk) { (record) throws in
                try visit(record, LogPosition(segment: number, offset: offset))
            }
        }
        var report = file.report
        // If the records end before the size that is known to have been synced, report the rest as damaged. Skip this
        // if the header is unreadable, because the whole segment is then already reported as damaged.
        if end < synced, report.number != nil {
            report.damaged.append(SegmentDamage(offset: end, size: synced - end, reason: .noFrame))
            report.tornTail = nil
        }
        let size = max(0, file.size - start.offset)
        return ReplayReport(report, segment: number, size: size, file.unreadable)
    }

    /// Calls `body` with each record of a file that has the format of a segment.
    ///
    /// - Parameter body: Receives the bytes of the file that are currently buffered, the offset of those bytes in the
    ///   file, and the byte range of the record in the file.
    static func visitRecords(
        of path: String,
        from start: Int = 0,
        _ calls: LogFileCalls,
        _ body: (UnsafeRawBufferPointer, Int, Range<Int>, inout SegmentWalk) throws -> Void
    ) throws -> (report: SegmentReport, size: Int, unreadable: [(offset: Int, code: Int32)]) {
        var window = try SegmentWindow.open(path, calls)
        var walk = SegmentWalk(size: window.size, from: start)
        while true {
            let base = window.base
            let step = try window.withBytes { bytes in
                // This inner loop handles all records in the buffered bytes, so that `withBytes` is not called for each
                // record.
                while true {
                    let step = walk.next(in: bytes, at: base)
                    guard case .record(let range) = step else { return step }
                    try body(bytes, base, range, &walk)
                }
            }
            guard case .needs(let range) = step else { break }
            window.move(to: range)
        }
        return (walk.report, window.size, window.unreadable)
    }

    /// The segments with numbers in a range, ascending, and the numbers of the missing ones.
    static func segments(
        of directory: LogDirectory,
        in range: Range<UInt64>
    ) throws(FileLogError) -> (present: [UInt64], missing: [Range<UInt64>]) {
        let present = try directory.segments().filter { range.contains($0) }
        // Read the extent file only after listing the segments, so that a concurrent deletion does not look like a
        // missing segment. This works because a segment's entry is removed from the extent file before the segment is
        // deleted.
        let known = present + directory.extent.segments.filter { range.contains($0) }
        guard var next = known.min(), let last = known.max() else { return ([], []) }
        // Segments are deleted oldest first, so a crash leaves no gap. A gap means that something other than the log
        // has removed segments.
        var missing: [Range<UInt64>] = []
        for number in present {
            if number > next { missing.append(next..<number) }
            next = number + 1
        }
        if next <= last { missing.append(next..<last + 1) }
        return (present, missing)
    }
}
