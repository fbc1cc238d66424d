/// Reads the records of one segment and skips damaged parts.
///
/// Each record is either returned exactly as it was written, or reported as damaged.
public enum SegmentReader {
    /// Reads a whole segment.
    ///
    /// - Parameters:
    ///   - bytes: The segment from its first byte. The zeros of a preallocated file may follow.
    ///   - visit: Called with each record, in order. If it throws, reading ends.
    public static func read<Failure: Error>(
        _ bytes: UnsafeRawBufferPointer,
        visit: (LogRecord) throws(Failure) -> Void
    ) throws(Failure) -> SegmentReport {
        var walk = SegmentWalk(size: bytes.count)
        while case .record(let range) = walk.next(in: bytes, at: 0) {
            try read(range, of: bytes, at: 0, &walk, visit: visit)
        }
        return walk.report
    }

    /// Decodes a record that a ``SegmentWalk`` has found, and passes the record to `visit`.
    ///
    /// - Parameters:
    ///   - range: The position of the record in the segment.
    ///   - window: Bytes of the segment that include the record.
    ///   - base: The position of the window in the segment.
    public static func read<Failure: Error>(
        _ range: Range<Int>,
        of window: UnsafeRawBufferPointer,
        at base: Int,
        _ walk: inout SegmentWalk,
        visit: (LogRecord) throws(Failure) -> Void
    ) throws(Failure) {
        let bytes = window[range.lowerBound - base..<range.upperBound - base]
        let record: LogRecord
        do throws(LogRecordError) {
            record = try LogRecord(decoding: UnsafeRawBufferPointer(rebasing: bytes))
        } catch {
            walk.noteUndecodable(range, error)
            return
        }
        try visit(record)
        walk.noteRecord()
    }
}
