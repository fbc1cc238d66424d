/// The result of reading one segment.
public struct SegmentReport: Sendable, Equatable {
    /// The segment's number from its header; nil if the header is unreadable.
    public var number: UInt64?
    /// Number of records that were read.
    public var recordCount = 0
    /// Parts that were skipped, in order of their offset.
    public var damaged: [SegmentDamage] = []
    /// The offset at which the last write was interrupted; nil if no write was interrupted.
    ///
    /// The bytes from this offset on contain no record, and are not all zeros. A damaged last record looks the same, so
    /// it is reported here too.
    public var tornTail: Int?
}

/// A part of a segment without readable records.
public struct SegmentDamage: Sendable, Equatable {
    /// The offset of the part's first byte in the segment.
    public var offset: Int
    /// Number of bytes up to the next readable record, or to the end.
    public var size: Int
    public var reason: Reason

    public init(offset: Int, size: Int, reason: Reason) {
        self.offset = offset
        self.size = size
        self.reason = reason
    }

    /// Why the bytes are not a record.
    public enum Reason: Error, Sendable, Equatable {
        /// Both copies of the segment's header are damaged, so that its frames cannot be recognised.
        case headerDamaged
        /// The segment was written by a newer version.
        case unsupportedVersion(UInt32)
        /// No frame begins here.
        case noFrame
        /// A frame begins here, but it is longer than the rest of the segment.
        case truncated
        /// The bytes have changed since they were written.
        case checksumMismatch
        /// The checksum is correct, but the bytes cannot be decoded.
        case undecodable(LogRecordError)
    }
}
