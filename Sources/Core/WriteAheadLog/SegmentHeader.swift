internal import CHashing
internal import MetricsModel

/// The first bytes of a segment: its number and the salt of its frames.
///
/// The header is written twice, so that a segment is still readable if one copy is damaged.
public struct SegmentHeader: Sendable, Equatable {
    /// Size of both copies of the header; the first frame begins after them.
    public static let size = 2 * copySize
    /// The version of newly written segments.
    public static let version: UInt32 = 1

    /// The number of the segment; numbers ascend and are never reused.
    public var number: UInt64
    /// A random number that is chosen for each segment.
    ///
    /// The marker and the checksum of each frame depend on the salt, so neither data from a client nor old bytes of
    /// another segment can look like a frame.
    public var salt: UInt64

    private static let copySize = 32
    private static let magic: [UInt8] = Array("EngramWL".utf8)
    private static let checkedSize = 28

    public init(number: UInt64, salt: UInt64) {
        self.number = number
        self.salt = salt
    }

    /// The header and its copy.
    public var bytes: [UInt8] {
        var copy = Self.magic
        withUnsafeBytes(of: Self.version.littleEndian) { copy.append(contentsOf: $0) }
        copy.appendFixed(number)
        copy.appendFixed(salt)
        let checksum = copy.withUnsafeBytes { Self.checksum(UnsafeRawBufferPointer($0)) }
        withUnsafeBytes(of: checksum.littleEndian) { copy.append(contentsOf: $0) }
        return copy + copy
    }

    /// Reads the header or, if it is damaged, its copy.
    ///
    /// - Throws: An error if both copies are damaged; it describes the damage of the first copy.
    public init(reading bytes: UnsafeRawBufferPointer) throws(SegmentDamage.Reason) {
        do throws(SegmentDamage.Reason) {
            try self.init(bytes, at: 0)
        } catch {
            guard let copy = try? SegmentHeader(bytes, at: Self.copySize) else { throw error }
            self = copy
        }
    }

    private init(
        _ bytes: UnsafeRawBufferPointer,
        at offset: Int
    ) throws(SegmentDamage.Reason) {
        guard bytes.count - offset >= Self.copySize else { throw .headerDamaged }
        let copy = UnsafeRawBufferPointer(rebasing: bytes[offset..<offset + Self.copySize])
        let checksum = copy.loadUnaligned(fromByteOffset: Self.checkedSize, as: UInt32.self)
        guard copy.starts(with: Self.magic), UInt32(littleEndian: checksum) == Self.checksum(copy)
        else { throw .headerDamaged }
        let version = copy.loadUnaligned(fromByteOffset: 8, as: UInt32.self)
        guard UInt32(littleEndian: version) == Self.version else {
            throw .unsupportedVersion(UInt32(littleEndian: version))
        }
        number = UInt64(littleEndian: copy.loadUnaligned(fromByteOffset: 12, as: UInt64.self))
        salt = UInt64(littleEndian: copy.loadUnaligned(fromByteOffset: 20, as: UInt64.self))
    }

    private static func checksum(_ copy: UnsafeRawBufferPointer) -> UInt32 {
        UInt32(truncatingIfNeeded: engram_xxh3_64(copy.baseAddress, checkedSize))
    }
}
