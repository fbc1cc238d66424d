internal import CHashing
internal import CZstd
internal import Synchronization

/// Compresses pages with zstd.
///
/// A page that does not shrink is stored uncompressed; readers detect this because its stored size equals its
/// uncompressed size.
///
/// `@unchecked Sendable`: only this value uses the context, and only one thread uses this value at a time.
struct PageCompressor: ~Copyable, @unchecked Sendable {
    /// The compression level of flushes.
    ///
    /// It has to be fast, because every ingested sample is compressed once at this level.
    static let fastLevel = 1

    private typealias Parameter = (name: ZSTD_cParameter, value: Int32)
    /// The zstd parameters that make a page fast to decompress.
    ///
    /// `ZSTD_c_experimentalParam5` stands for `ZSTD_c_literalCompressionMode`. Its value 2 is `ZSTD_ps_disable`, which
    /// turns off Huffman coding of literals.
    private static let quickToRead: [Parameter] = [
        (ZSTD_c_minMatch, 7), (ZSTD_c_experimentalParam5, 2),
    ]

    private let context: OpaquePointer
    private let level: Int32

    init(level: Int = PageCompressor.fastLevel) throws(BlockBuildError) {
        guard let context = ZSTD_createCCtx() else {
            throw .compressionFailed(code: Int(ZSTD_error_memory_allocation.rawValue))
        }
        self.context = context
        self.level = Int32(level)
    }

    deinit { ZSTD_freeCCtx(context) }

    /// Returns the bytes to store for a page.
    ///
    /// Levels above ``fastLevel`` are used for merged blocks. A long query reads many pages of such blocks, so these
    /// pages must decompress quickly. Two features of zstd are therefore disabled for them: short matches, and Huffman
    /// coding of literals. These features hardly shrink bit-packed numbers, but take most of the decompression time.
    ///
    /// If the result is more than an eighth larger than at ``fastLevel``, the page is compressed again with both
    /// features enabled.
    func compress(_ page: [UInt8]) throws(BlockBuildError) -> [UInt8] {
        let fast = try compress(page, [(ZSTD_c_compressionLevel, Int32(Self.fastLevel))])
        guard level != Self.fastLevel else { return fast }
        let thorough = [(ZSTD_c_compressionLevel, level)]
        let quickToRead = try compress(page, thorough + Self.quickToRead)
        guard quickToRead.count > fast.count + fast.count / 8 else { return quickToRead }
        return try compress(page, thorough)
    }

    private func compress(
        _ page: [UInt8],
        _ parameters: [Parameter]
    ) throws(BlockBuildError) -> [UInt8] {
        ZSTD_CCtx_reset(context, ZSTD_reset_session_and_parameters)
        // Ignore errors: if this version of zstd rejects a parameter, it still produces a valid page.
        for (name, value) in parameters { ZSTD_CCtx_setParameter(context, name, value) }
        var failure: Int?
        let bound = ZSTD_compressBound(page.count)
        let stored = [UInt8](unsafeUninitializedCapacity: bound) { target, count in
            let result = page.withUnsafeBytes {
                ZSTD_compress2(context, target.baseAddress, bound, $0.baseAddress, $0.count)
            }
            if ZSTD_isError(result) == 0 {
                count = result
            } else {
                failure = Int(ZSTD_getErrorCode(result).rawValue)
            }
        }
        if let failure { throw .compressionFailed(code: failure) }
        return stored.count < page.count ? stored : page
    }
}

/// Decompresses stored pages.
///
/// It never allocates more than the page size that the block's directory states.
struct PageDecompressor: ~Copyable {
    private let context: OpaquePointer

    /// A pool of idle decompression contexts, stored as addresses; each takes about 100 kB.
    ///
    /// Contexts are reused because creating one queries the CPU features, which is slow in a virtual machine.
    private static let idle = Mutex<[Int]>([])
    private static let maximumIdleCount = 16

    init(for location: BlockLocation) throws(BlockFormatError) {
        let used = Self.idle.withLock { $0.popLast() }.flatMap(OpaquePointer.init(bitPattern:))
        guard let context = used ?? ZSTD_createDCtx() else {
            throw .decompressionFailed(
                location,
                code: Int(ZSTD_error_memory_allocation.rawValue)
            )
        }
        self.context = context
    }

    deinit {
        let address = Int(bitPattern: context)
        let surplus = Self.idle.withLock { idle in
            idle.append(address)
            return idle.count > Self.maximumIdleCount ? idle.removeFirst() : nil
        }
        if let surplus { ZSTD_freeDCtx(OpaquePointer(bitPattern: surplus)) }
    }

    /// Decompresses `stored` to `size` bytes.
    ///
    /// - Parameter size: The number of bytes to allocate; the caller must have checked it.
    func decompress(
        _ stored: [UInt8],
        size: Int,
        at location: BlockLocation
    ) throws(BlockFormatError) -> [UInt8] {
        guard stored.count != size else { return stored }
        let announced = stored.withUnsafeBytes {
            ZSTD_getFrameContentSize($0.baseAddress, $0.count)
        }
        guard announced == UInt64(size) else {
            throw .sizeMismatch(
                location,
                expected: size,
                found: Int(truncatingIfNeeded: announced)
            )
        }
        var failure: Int?
        let page = [UInt8](unsafeUninitializedCapacity: size) { target, count in
            let result = stored.withUnsafeBytes {
                ZSTD_decompressDCtx(context, target.baseAddress, size, $0.baseAddress, $0.count)
            }
            if ZSTD_isError(result) == 0 {
                count = result
            } else {
                failure = Int(ZSTD_getErrorCode(result).rawValue)
            }
        }
        if let failure { throw .decompressionFailed(location, code: failure) }
        guard page.count == size else {
            throw .sizeMismatch(location, expected: size, found: page.count)
        }
        return page
    }
}

/// The checksum of stored bytes.
enum PageChecksum {
    static func of(_ bytes: [UInt8], seed: UInt64 = 0) -> UInt64 {
        bytes.withUnsafeBytes { engram_xxh3_64_with_seed($0.baseAddress, $0.count, seed) }
    }
}
