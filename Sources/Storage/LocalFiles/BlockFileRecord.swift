internal import CHashing
internal import ClusterInterface
internal import MetricsModel

/// One cached range of a block: identity and checksums, followed by the bytes.
///
/// | Offset | Bytes | Field |
/// | --- | --- | --- |
/// | 0 | 4 | magic number |
/// | 4 | 2 | size of the tenant's name |
/// | 6 | 2 | zero |
/// | 8 | 16 | block ID, high half first |
/// | 24 | 8 | offset of the range in the block |
/// | 32 | 4 | size of the range |
/// | 36 | 4 | zero |
/// | 40 | 8 | XXH3-64 of the first 40 bytes, seeded with the hash of the tenant's name |
/// | 48 | 8 | XXH3-64 of the cached bytes |
/// | 56 | varies | the tenant's name, then the cached bytes |
///
/// Numbers are little-endian. Nothing but the cache reads these files, and files that do not begin with the
/// magic number are deleted.
struct BlockFileRecord: Equatable {
    /// The ASCII bytes "EBC1" as a little-endian number; the final "1" is the format version.
    static let magic: UInt32 = 0x3143_4245
    /// The size in bytes of the fixed fields, which precede the tenant's name.
    static let fixedSize = 56
    /// The maximum size of a tenant's name, in bytes.
    static let maximumTenantSize = 1024

    /// The encoded tenant, block ID and byte range, with their checksum.
    ///
    /// Two records for the same range of the same block have the same identity.
    let identity: [UInt8]
    let size: Int

    /// - Precondition: The range is smaller than 4 GiB; see ``BlockFileIndex/accepts(_:)``.
    init(_ block: BlockRecord, _ range: Range<Int>) {
        size = range.count
        identity = Self.identity(block, range)
    }

    private static func identity(_ block: BlockRecord, _ range: Range<Int>) -> [UInt8] {
        let tenant = Array(block.tenant.name.utf8)
        var bytes: [UInt8] = []
        bytes.reserveCapacity(fixedSize + tenant.count)
        append(magic, to: &bytes)
        append(UInt16(truncatingIfNeeded: tenant.count), to: &bytes)
        append(UInt16(0), to: &bytes)
        append(block.id.high, to: &bytes)
        append(block.id.low, to: &bytes)
        append(UInt64(range.lowerBound), to: &bytes)
        append(UInt32(truncatingIfNeeded: range.count), to: &bytes)
        append(UInt32(0), to: &bytes)
        append(checksum(of: bytes[...], seed: checksum(of: tenant[...])), to: &bytes)
        return bytes + tenant
    }

    /// The record's key in the in-memory ``BlockFileIndex``, which is a hash of ``identity``.
    ///
    /// If the hashes of two records collide, a read detects the mismatch by comparing the full identities.
    var key: BlockFileKey {
        let hash = identity.withUnsafeBytes {
            engram_xxh3_128_with_seed($0.baseAddress, $0.count, 0)
        }
        return BlockFileKey(high: hash.high, low: hash.low)
    }

    /// The size in bytes of the whole record in a file.
    var storedSize: Int { identity.count + 8 + size }

    /// Appends the encoded record to `file`.
    ///
    /// - Parameter content: The bytes to cache; there must be ``size`` of them.
    func append(_ content: [UInt8], to file: inout [UInt8]) {
        file += identity.prefix(Self.fixedSize - 8)
        Self.append(Self.checksum(of: content[...]), to: &file)
        file += identity.dropFirst(Self.fixedSize - 8)
        file += content
    }

    /// The content of a stored record; nil if it is damaged or belongs to another range.
    ///
    /// - Parameter stored: The ``storedSize`` bytes that were read from the file; they are not trusted.
    func content(of stored: [UInt8]) -> [UInt8]? {
        guard stored.count == storedSize,
            stored.prefix(Self.fixedSize - 8) == identity.prefix(Self.fixedSize - 8),
            stored[Self.fixedSize..<identity.count + 8] == identity[(Self.fixedSize - 8)...]
        else { return nil }
        let content = stored[(identity.count + 8)...]
        let checksum: UInt64 = Self.number(stored, at: Self.fixedSize - 8)
        guard Self.checksum(of: content) == checksum else { return nil }
        return Array(content)
    }

    /// Reads the key and size from a record's header, so that a file can be scanned without reading its contents.
    ///
    /// - Parameter start: The untrusted first bytes of a record. They must include the ``fixedSize`` bytes of fixed
    ///   fields and the tenant's name; otherwise the result is nil.
    /// - Returns: The record's key and stored size; nil if this is not the start of a record.
    static func walk(_ start: [UInt8]) -> (key: BlockFileKey, storedSize: Int)? {
        guard start.count >= fixedSize, number(start, at: 0) as UInt32 == magic else { return nil }
        let tenantSize = Int(number(start, at: 4) as UInt16)
        guard tenantSize <= maximumTenantSize, start.count >= fixedSize + tenantSize else {
            return nil
        }
        let tenant = start[fixedSize..<fixedSize + tenantSize]
        let expected = checksum(of: start[..<40], seed: checksum(of: tenant))
        guard number(start, at: 40) as UInt64 == expected else { return nil }
        let size = Int(number(start, at: 32) as UInt32)
        let identity = start[..<(fixedSize - 8)] + tenant
        let hash = identity.withUnsafeBytes {
            engram_xxh3_128_with_seed($0.baseAddress, $0.count, 0)
        }
        return (BlockFileKey(high: hash.high, low: hash.low), fixedSize + tenantSize + size)
    }

    private static func checksum(of bytes: ArraySlice<UInt8>, seed: UInt64 = 0) -> UInt64 {
        bytes.withUnsafeBytes { engram_xxh3_64_with_seed($0.baseAddress, $0.count, seed) }
    }

    private static func append<Number: FixedWidthInteger>(
        _ number: Number,
        to bytes: inout [UInt8]
    ) {
        withUnsafeBytes(of: number.littleEndian) { bytes.append(contentsOf: $0) }
    }

    private static func number<Number: FixedWidthInteger>(
        _ bytes: [UInt8],
        at offset: Int
    ) -> Number {
        bytes.withUnsafeBytes {
            Number(littleEndian: $0.loadUnaligned(fromByteOffset: offset, as: Number.self))
        }
    }
}

/// A hash of a record's identity.
struct BlockFileKey: Hashable, Sendable {
    let high: UInt64
    let low: UInt64
}
