internal import MetricsModel

/// A page that was verified and decompressed.
///
/// Any number of queries of the same block can read it.
public struct OpenPage: Sendable {
    /// The page's entry in the directory.
    let page: BlockPage
    let content: Content

    enum Content: Sendable {
        case labels([LabelTable])
        case columns(ColumnPage)
        case exemplarIndex([ExemplarPageBounds])
        case exemplars(ExemplarPage)
        case metadata([MetricMetadata])
        /// The digests of consecutive rows, beginning with row `first`.
        case digests(first: Int, [SeriesDigest])
        case summaryTimes(SummaryTimesPage)
    }

    var isLabels: Bool {
        if case .labels = content { true } else { false }
    }

    /// The approximate size of the page in memory, in bytes.
    ///
    /// The size includes the overhead of a cache entry, because that overhead can be larger than the content of a small
    /// page.
    public var size: Int { 384 + contentSize }

    private var contentSize: Int {
        switch content {
        case .labels(let tables): tables.reduce(page.size) { $0 + $1.size }
        case .metadata: page.size * 2
        case .exemplarIndex: page.size * 8
        case .exemplars: page.size + 96 * page.items.count
        case .columns: page.size + 8 * page.items.count
        case .digests: 40 * page.items.count
        case .summaryTimes(let page): page.size
        }
    }
}

/// A page that a query needs.
public struct NeededPage: Sendable, Hashable {
    let page: BlockPage

    /// The position of the stored bytes in the block's body; it is different for each page.
    public var range: Range<Int> { page.range }

    /// The size of the page in bytes after decompression.
    public var size: Int { page.size }

    /// An estimate of ``OpenPage/size``, which is known only after the page is opened.
    package var expectedOpenSize: Int {
        page.size + (page.section == .labels ? LabelTable.rowSize * page.items.count : 0)
    }

    /// Verifies and opens the stored bytes.
    ///
    /// - Parameters:
    ///   - stored: The bytes of ``range``. Not trusted.
    ///   - directory: The directory of the same block.
    public func open(
        _ stored: [UInt8],
        directory: BlockDirectory
    ) throws(BlockFormatError) -> OpenPage {
        let decompressor = try PageDecompressor(for: page.location)
        switch page.section {
        case .labels:
            let tables = try LabelPageReader.tables(
                in: page,
                stored: stored,
                directory: directory,
                with: decompressor
            )
            return OpenPage(page: page, content: .labels(tables))
        case .exemplars:
            if page.index == directory.exemplarPages.count - 1 {
                let pageBounds = try ExemplarPageReader.index(
                    page,
                    stored: stored,
                    directory: directory,
                    with: decompressor
                )
                return OpenPage(page: page, content: .exemplarIndex(pageBounds))
            }
            let exemplars = try ExemplarPageReader.exemplars(
                page,
                stored: stored,
                directory: directory,
                with: decompressor
            )
            return OpenPage(page: page, content: .exemplars(exemplars))
        case .metadata:
            let entries = try MetadataPageReader.entries(page, stored: stored, with: decompressor)
            return OpenPage(page: page, content: .metadata(entries))
        case .digests:
            let digests = try BlockDirectory.digests(of: page, stored: stored, with: decompressor)
            return OpenPage(
                page: page,
                content: .digests(first: page.items.lowerBound, digests)
            )
        case .timestamps where page.isSummary:
            let times = try SummaryTimesPage(
                page,
                stored: stored,
                directory: directory,
                with: decompressor
            )
            return OpenPage(page: page, content: .summaryTimes(times))
        case .timestamps, .values, .histograms, .starts, .directory:
            let columns = try ColumnPage(page, stored: stored, with: decompressor)
            return OpenPage(page: page, content: .columns(columns))
        }
    }
}

extension [NeededPage] {
    /// Verifies and opens the pages; `stored` has the bytes of each page, in the same order.
    func open(
        _ stored: [[UInt8]],
        directory: BlockDirectory
    ) throws(BlockFormatError) -> [OpenPage] {
        guard stored.count == count else {
            guard let first else { return [] }
            throw .suppliedSizeMismatch(first.page.location, expected: count, found: stored.count)
        }
        var pages: [OpenPage] = []
        for (needed, bytes) in zip(self, stored) {
            pages.append(try needed.open(bytes, directory: directory))
        }
        return pages
    }
}
