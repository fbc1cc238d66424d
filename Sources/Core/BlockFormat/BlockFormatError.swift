public import ChunkCoding
public import MetricsModel

/// Why bytes cannot be decoded as a block or as a part of one.
public enum BlockFormatError: Error, Equatable, Sendable {
    /// The input does not begin with the magic bytes of a block.
    case notABlock(found: [UInt8])
    /// The version is not supported.
    case unsupportedVersion(found: UInt8)
    /// The caller supplied the wrong number of bytes for a page, or the wrong number of byte ranges.
    case suppliedSizeMismatch(BlockLocation, expected: Int, found: Int)
    case checksumMismatch(BlockLocation, expected: UInt64, found: UInt64)
    /// zstd cannot decompress the bytes; `code` is its `ZSTD_ErrorCode`.
    case decompressionFailed(BlockLocation, code: Int)
    /// The decompressed size differs from the one in the directory.
    case sizeMismatch(BlockLocation, expected: Int, found: Int)
    /// A field of `needed` bytes starts where only `available` are left.
    case truncated(BlockLocation, needed: Int, available: Int)
    /// A field has a value that no writer of this version produces.
    case invalidField(BlockLocation, Field, found: UInt64)
    /// There are bytes after the last field.
    case trailingBytes(BlockLocation, count: Int)
    /// A column of samples is damaged although the checksum of its page is correct.
    case damagedColumn(BlockLocation, ChunkError)
    /// An exemplar or a metadata entry is damaged although the checksum of its page is correct.
    case damagedValue(BlockLocation, StoredBytesError)
    /// The page of a column was not supplied, or the block has no such column.
    case missingColumn(BlockSection, column: Int)
    /// The histogram chunks of the series in `row` hold `count` fewer histograms than the label table records for that
    /// series.
    case missingHistograms(row: Int, count: Int)
    /// The caller cancelled reading.
    case cancelled

    /// The fields that an ``invalidField(_:_:found:)`` error can name.
    public enum Field: String, Sendable {
        case cardinality
        case chunkCount
        case columnCount
        case columnIndexWidth
        case columnSize
        case dictionaryCount
        case dictionaryIndex
        case directorySize
        case firstColumn
        case firstRow
        case itemCount
        case labelCount
        case labelName
        case labelNameCount
        case labelNameIndex
        case metricCount
        case metricIndex
        case metricName
        case pageCount
        case pageSize
        case reserved
        case rowCount
        case sampleCount
        case section
        case sectionCount
        case seriesCount
        case startFlag
        case storedSize
        case tableCount
        case tableSize
        case timeRange
        case valueSize
        case varint
    }
}

/// A position in a block, for messages.
public struct BlockLocation: Equatable, Sendable {
    public var section: BlockSection
    /// Number of the page in its section; 0 for the directory.
    public var page: Int
    /// Offset in the page before compression.
    public var offset: Int

    public init(section: BlockSection, page: Int, offset: Int = 0) {
        self.section = section
        self.page = page
        self.offset = offset
    }
}

/// Why a block could not be built.
public enum BlockBuildError: Error, Equatable, Sendable {
    /// A label set was added twice, or was added to a ``SortedBlockBuilder`` out of order; `key` is its series key.
    case duplicateSeries(key: [UInt8])
    /// The labels of one series have `size` bytes, more than fit into a page.
    case labelsTooLarge(size: Int, limit: Int)
    /// The block has so many metrics or pages that its directory, at `size` bytes, exceeds `limit`.
    case directoryTooLarge(size: Int, limit: Int)
    /// The block has so many pages of exemplars that their index, at `size` bytes, exceeds `limit`.
    case exemplarIndexTooLarge(size: Int, limit: Int)
    /// zstd cannot compress a page; `code` is its `ZSTD_ErrorCode`.
    case compressionFailed(code: Int)
}
