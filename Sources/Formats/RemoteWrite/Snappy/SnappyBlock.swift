internal import MetricsModel

/// The snappy block format, without frames.
public enum SnappyBlock {
    /// The maximum ratio of decompressed to compressed size, rounded up: an element of three bytes can copy 64 bytes.
    static let maximumExpansion = 22

    /// The decompressed size that the block declares.
    ///
    /// Reads at most five bytes.
    public static func declaredSize(
        of compressed: UnsafeRawBufferPointer
    ) throws(SnappyError) -> Int {
        var reader = ByteReader<StoredBytesError>(
            UnsafeRawBufferPointer(rebasing: compressed.prefix(5))
        )
        guard let size = try? reader.varint(), size <= UInt64(UInt32.max) else {
            throw .missingSize
        }
        return Int(size)
    }

    /// Decompresses a block after checking its declared size, so that a small body cannot make us allocate much memory.
    ///
    /// - Parameter limit: Maximum decompressed size in bytes.
    public static func decompress(
        _ compressed: UnsafeRawBufferPointer,
        limit: Int,
        into buffer: inout ReusableBuffer
    ) throws(SnappyError) {
        let size = try declaredSize(of: compressed)
        guard size <= limit else { throw .tooLarge(declared: size, limit: limit) }
        guard size / maximumExpansion <= compressed.count else {
            throw .implausibleSize(declared: size, compressed: compressed.count)
        }
        // An empty block consists only of its length prefix.
        guard size > 0 else {
            _ = buffer.prepare(count: 0)
            guard compressed.count == 1 else { throw .corrupt }
            return
        }
        let target = buffer.prepare(count: size, slack: SnappyElements.slack)
        let elements = compressed.drop { $0 >= 0x80 }.dropFirst()
        guard SnappyElements.decompress(UnsafeRawBufferPointer(rebasing: elements), into: target)
        else { throw .corrupt }
    }
}

/// Why bytes cannot be decompressed.
public enum SnappyError: Error, Equatable, CustomStringConvertible {
    /// The block does not start with a valid length.
    case missingSize
    /// The declared size is above the limit.
    case tooLarge(declared: Int, limit: Int)
    /// A block of this length cannot expand to the declared size.
    case implausibleSize(declared: Int, compressed: Int)
    /// The content is invalid or does not have the declared size.
    case corrupt

    public var description: String {
        switch self {
        case .missingSize: "snappy block has no valid length"
        case .tooLarge(let declared, let limit):
            "body has \(declared) bytes after decompression, limit \(limit)"
        case .implausibleSize(let declared, let compressed):
            "snappy block of \(compressed) bytes cannot hold the \(declared) bytes it declares"
        case .corrupt: "snappy block is corrupt"
        }
    }
}
