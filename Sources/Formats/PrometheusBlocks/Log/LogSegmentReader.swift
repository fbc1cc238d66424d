internal import MetricsModel
internal import RemoteWrite

/// Reassembles the records in a segment of Prometheus' WAL or of a checkpoint.
///
/// A segment has pages, and a record has one fragment in each page that it touches. After damage, reading continues
/// with the first record that begins in a later page.
package struct LogSegmentReader: ~Copyable {
    /// The number of bytes consumed so far.
    package private(set) var offset = 0
    /// Whether the newest segment ended within a record, which happens while Prometheus is writing it or after a crash.
    package private(set) var isTorn = false
    private let window: SourceWindow
    private let isNewest: Bool
    private var stored: [UInt8] = []
    /// Whether the next fragments may belong to a record whose beginning was damaged.
    private var isAfterDamage = false
    private var decompressor = RecordDecompressor()

    static let pageSize = 32 << 10
    /// The size in bytes of a fragment header: type, length and checksum.
    private static let headerSize = 7
    /// The maximum size in bytes of a record, compressed or not; one record holds all series of a scrape.
    package static let maximumRecordSize = 256 << 20

    private enum Fragment: UInt8 {
        case whole = 1
        case first, middle, last
    }

    /// - Parameter isNewest: Whether all later segments are empty, so that a torn final record is expected.
    package init(_ source: any ByteSource, isNewest: Bool) {
        window = SourceWindow(source, readAhead: 4 * Self.pageSize)
        self.isNewest = isNewest
    }

    /// Reads the next record, and returns false at the end.
    ///
    /// - Throws: If something is damaged; the next call continues after the damage.
    package mutating func next(
        into record: inout PrometheusLogRecord
    ) throws(PrometheusFormatError) -> Bool {
        guard let (start, type) = try assemble() else { return false }
        do {
            try decompressor.withContent(of: stored, type: type) {
                bytes throws(PrometheusFormatError) in try record.read(bytes)
            }
        } catch {
            throw window.source.failure("in this record, \(error.reason)", at: start)
        }
        return true
    }

    /// Collects the fragments of the next record in ``stored``.
    ///
    /// - Returns: The offset of the record, and the type byte of its last fragment; nil at the end of the segment.
    private mutating func assemble() throws(PrometheusFormatError) -> (Int, UInt8)? {
        stored.removeAll(keepingCapacity: true)
        var recordStart: Int?
        while offset < window.size {
            let start = offset
            guard let (type, fragment, data) = try nextFragment() else { continue }
            if fragment == .whole || fragment == .first {
                if let recordStart {
                    offset = start
                    throw window.source.failure("a record has no end", at: recordStart)
                }
                (recordStart, isAfterDamage) = (start, false)
            }
            guard let recordStart else {
                if isAfterDamage { continue }
                isAfterDamage = true
                throw window.source.failure("a record has no beginning", at: start)
            }
            guard stored.count + data.count <= Self.maximumRecordSize else {
                isAfterDamage = true
                let reason = "a record has more than \(Self.maximumRecordSize) bytes"
                throw window.source.failure(reason, at: recordStart)
            }
            stored += data
            if fragment == .whole || fragment == .last { return (recordStart, type) }
        }
        if let recordStart { try endWithinRecord(at: recordStart) }
        return nil
    }

    /// Reads the next fragment, and returns its type byte, its kind and its data; nil if the rest of the page has no
    /// fragment.
    private mutating func nextFragment()
        throws(PrometheusFormatError) -> (UInt8, Fragment, UnsafeRawBufferPointer)?
    {
        let start = offset
        let room = Self.pageSize - start % Self.pageSize
        // Advance to the end of the page first, in case this fragment is damaged: the fragments after a damaged one
        // cannot be located. If the fragment is valid, the offset is corrected below.
        offset = min(start + room, window.size)
        let page = try window.bytes(at: start, count: offset - start)
        if page[0] == 0, page.allSatisfy({ $0 == 0 }) { return nil }
        guard let fragment = Fragment(rawValue: page[0] & 7) else {
            throw damage("a fragment has the unknown type \(page[0])", at: start)
        }
        let size = Self.headerSize + (page.count < 3 ? 0 : Int(page[1]) << 8 | Int(page[2]))
        guard size <= room else { throw damage("a fragment is longer than its page", at: start) }
        guard size <= page.count else {
            try endWithinRecord(at: start)
            return nil
        }
        let data = UnsafeRawBufferPointer(rebasing: page[Self.headerSize..<size])
        let checksum = UInt32(bigEndian: page.loadUnaligned(fromByteOffset: 3, as: UInt32.self))
        guard CRC32C.checksum(of: data) == checksum else {
            // A crash can leave zeros in place of the last write. So if the file has only zeros from the fragment's
            // last byte on, treat the record as torn instead of reporting a wrong checksum.
            guard try isZero(from: start + size - 1) else {
                throw damage("the checksum of a fragment is wrong", at: start)
            }
            try endWithinRecord(at: start)
            return nil
        }
        offset = start + size
        return (page[0], fragment, data)
    }

    private func isZero(from start: Int) throws(PrometheusFormatError) -> Bool {
        for piece in stride(from: start, to: window.size, by: Self.pageSize) {
            let bytes = try window.bytes(at: piece, count: min(Self.pageSize, window.size - piece))
            guard bytes.allSatisfy({ $0 == 0 }) else { return false }
        }
        return true
    }

    private mutating func endWithinRecord(at start: Int) throws(PrometheusFormatError) {
        offset = window.size
        guard isNewest else { throw damage("the file ends within a record", at: start) }
        isTorn = true
    }

    private mutating func damage(_ reason: String, at start: Int) -> PrometheusFormatError {
        isAfterDamage = true
        return window.source.failure(reason, at: start)
    }
}
