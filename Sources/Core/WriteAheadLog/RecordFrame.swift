internal import CHashing
internal import Glibc

/// Writes the records of a segment in frames, and finds the frames again.
///
/// A frame is the following header followed by the record; all numbers are little-endian.
///
/// | Field | Bytes |
/// | --- | --- |
/// | Marker | 4 |
/// | Size of the record | 4 |
/// | XXH3-64 of the record | 8 |
public struct RecordFrame: Sendable {
    /// Bytes that a frame adds to its record.
    public static let headerSize = 16
    /// Size of the largest record that fits into a frame.
    public static let maximumRecordSize = Int(UInt32.max)

    private let salt: UInt64
    /// The marker at the start of each frame.
    ///
    /// It is never zero, so that the unused end of a preallocated file does not look like a frame.
    private let marker: UInt32

    public init(salt: UInt64) {
        self.salt = salt
        marker = UInt32(truncatingIfNeeded: (salt &* 0x9e37_79b9_7f4a_7c15) &>> 32) | 1
    }

    /// Appends a record in its frame.
    ///
    /// - Precondition: the record has 1 … ``maximumRecordSize`` bytes.
    public func append(_ record: [UInt8], to out: inout [UInt8]) {
        precondition(
            !record.isEmpty && record.count <= Self.maximumRecordSize,
            "a record of \(record.count) bytes has no frame"
        )
        let size = UInt32(record.count)
        let checksum = record.withUnsafeBytes { self.checksum(of: $0) }
        withUnsafeBytes(of: marker.littleEndian) { out.append(contentsOf: $0) }
        withUnsafeBytes(of: size.littleEndian) { out.append(contentsOf: $0) }
        withUnsafeBytes(of: checksum.littleEndian) { out.append(contentsOf: $0) }
        out.append(contentsOf: record)
    }

    /// The result of looking for a frame at an offset.
    enum Found {
        /// A complete frame, with the byte range of its record.
        case record(Range<Int>)
        /// A frame of the given size in bytes may begin here, but not all of its bytes are available.
        case incomplete(Int)
        case none(SegmentDamage.Reason)
    }

    /// Looks for a frame at an offset.
    ///
    /// Reads nothing beyond `bytes`.
    ///
    /// - Parameter left: The number of bytes from the offset to the end of the segment, which may lie beyond the end of
    ///   `bytes`.
    func find(in bytes: UnsafeRawBufferPointer, at offset: Int, left: Int) -> Found {
        guard left >= Self.headerSize else { return .none(.truncated) }
        let available = bytes.count - offset
        guard available >= Self.headerSize else { return .incomplete(Self.headerSize) }
        let found = bytes.loadUnaligned(fromByteOffset: offset, as: UInt32.self)
        guard UInt32(littleEndian: found) == marker else { return .none(.noFrame) }
        let size = Int(
            UInt32(littleEndian: bytes.loadUnaligned(fromByteOffset: offset + 4, as: UInt32.self))
        )
        guard size > 0, size <= left - Self.headerSize else { return .none(.truncated) }
        guard size <= available - Self.headerSize else {
            return .incomplete(Self.headerSize + size)
        }
        let range = offset + Self.headerSize..<offset + Self.headerSize + size
        let expected = UInt64(
            littleEndian: bytes.loadUnaligned(fromByteOffset: offset + 8, as: UInt64.self)
        )
        guard checksum(of: UnsafeRawBufferPointer(rebasing: bytes[range])) == expected else {
            return .none(.checksumMismatch)
        }
        return .record(range)
    }

    /// The next offset, starting with `offset`, where the marker may begin.
    func nextCandidate(in bytes: UnsafeRawBufferPointer, from offset: Int) -> Int? {
        guard offset < bytes.count, let base = bytes.baseAddress else { return nil }
        // Search with `memchr`, because segments are large and comparing them byte by byte would be slow.
        let first = Int32(UInt8(truncatingIfNeeded: marker))
        guard let hit = memchr(base + offset, first, bytes.count - offset) else { return nil }
        return UnsafeRawPointer(hit) - base
    }

    /// Whether all bytes are zeros.
    static func isZero(_ bytes: Slice<UnsafeRawBufferPointer>) -> Bool {
        let bytes = UnsafeRawBufferPointer(rebasing: bytes)
        guard let base = bytes.baseAddress, !bytes.isEmpty else { return true }
        // All bytes are zero if the first byte is zero and each byte equals the next one.
        return bytes[0] == 0 && memcmp(base, base + 1, bytes.count - 1) == 0
    }

    private func checksum(of record: UnsafeRawBufferPointer) -> UInt64 {
        let seed = salt ^ (UInt64(record.count) &* 0xc2b2_ae3d_27d4_eb4f)
        return engram_xxh3_64_with_seed(record.baseAddress, record.count, seed)
    }
}
