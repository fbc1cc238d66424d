public import MetricsModel

/// Writes metadata into pages: number of entries as varint, then the entries as in ``MetadataBytes``.
///
/// Entries are sorted by metric name across all pages.
struct MetadataPageWriter {
    private(set) var pages = PageWriter()
    private var entries: [UInt8] = []
    private var count = 0

    mutating func append(
        _ metadata: MetricMetadata,
        with compressor: borrowing PageCompressor
    ) throws(BlockBuildError) {
        MetadataBytes.append(metadata, to: &entries)
        count += 1
        if entries.count >= BlockLayout.pageTargetSize { try finish(with: compressor) }
    }

    /// Closes the last page.
    mutating func finish(with compressor: borrowing PageCompressor) throws(BlockBuildError) {
        guard count > 0 else { return }
        var page: [UInt8] = []
        page.appendVarint(count)
        page.append(contentsOf: entries)
        try pages.append(page, itemCount: count, with: compressor)
        entries.removeAll(keepingCapacity: true)
        count = 0
    }
}

enum MetadataPageReader {
    static func entries(
        _ page: BlockPage,
        stored: [UInt8],
        with decompressor: borrowing PageDecompressor
    ) throws(BlockFormatError) -> [MetricMetadata] {
        let bytes = try page.open(stored, with: decompressor)
        var reader = PageReader(bytes, section: .metadata, page: page.index)
        let count = try reader.number(.itemCount, in: page.items.count...page.items.count)
        guard count <= reader.remaining / MetadataBytes.minimumSize else {
            throw .invalidField(reader.location, .itemCount, found: UInt64(count))
        }
        var entries: [MetricMetadata] = []
        entries.reserveCapacity(count)
        for _ in 0..<count {
            let location = reader.location
            let entry = try reader.metadata()
            if let last = entries.last, !last.name.utf8.lexicographicallyPrecedes(entry.name.utf8) {
                throw .invalidField(location, .metricName, found: UInt64(entries.count))
            }
            entries.append(entry)
        }
        try reader.finish()
        return entries
    }
}

extension BlockDirectory {
    /// The pages with the metadata of the block's metrics, for ``metadata(in:)``.
    public var metadataPagesNeeded: [NeededPage] {
        metadataPages.map { NeededPage(page: $0) }
    }

    /// The metadata entries in the given opened pages, one for each metric, sorted by metric name.
    public func metadata(in pages: [OpenPage]) -> [MetricMetadata] {
        pages.flatMap { page in
            guard case .metadata(let entries) = page.content else { return [MetricMetadata]() }
            return entries
        }
    }

    /// Verifies, decompresses and decodes the pages of ``metadataPagesNeeded``.
    ///
    /// - Parameter bytes: The stored bytes of each page, in the same order. Not trusted.
    public func metadata(in bytes: [[UInt8]]) throws(BlockFormatError) -> [MetricMetadata] {
        metadata(in: try metadataPagesNeeded.open(bytes, directory: self))
    }
}

extension MetricMetadata {
    /// Merges the metadata of several blocks, keeping the newest block's entry for each metric, and sorts it by metric
    /// name.
    ///
    /// - Parameter blocks: The metadata of each block, oldest block first.
    public static func merge(_ blocks: some Sequence<[MetricMetadata]>) -> [MetricMetadata] {
        var newest: [ByteString: MetricMetadata] = [:]
        for block in blocks {
            for entry in block { newest[bytesOf: entry.name] = entry }
        }
        return newest.values.sorted { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) }
    }
}
