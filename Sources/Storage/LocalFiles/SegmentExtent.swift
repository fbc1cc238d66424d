internal import CHashing
internal import MetricsModel

/// An entry of ``LogExtentFile``: a segment that must exist, and how many of its bytes were synced.
struct SegmentExtent: Sendable {
    /// The size of an entry in bytes; it divides the sector size, so a power failure cannot leave an entry half
    /// written.
    static let size = 32

    let number: UInt64
    /// At least this many bytes of the segment were synced; 0 if nothing is known.
    var syncedSize = 0

    private static let magic: [UInt8] = Array("EngramEX".utf8)

    var bytes: [UInt8] {
        var result = Self.magic
        result.reserveCapacity(Self.size)
        result.appendFixed(number)
        result.appendFixed(UInt64(syncedSize))
        let checksum = result.withUnsafeBytes { engram_xxh3_64($0.baseAddress, $0.count) }
        result.appendFixed(checksum)
        return result
    }

    /// Decodes ``size`` bytes; nil if they are damaged.
    static func decode(_ bytes: UnsafeRawBufferPointer) -> SegmentExtent? {
        let number = UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: 8, as: UInt64.self))
        let synced = UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: 16, as: UInt64.self))
        let entry = SegmentExtent(number: number, syncedSize: Int(clamping: synced))
        return entry.bytes.elementsEqual(bytes) ? entry : nil
    }
}
