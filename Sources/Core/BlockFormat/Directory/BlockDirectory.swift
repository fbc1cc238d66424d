public import MetricsModel

/// The directory of a block: everything that a reader needs to know before it fetches pages.
public struct BlockDirectory: Sendable {
    /// Version of the block's bytes.
    let version: UInt8
    /// The window the block was built for, half-open, in milliseconds.
    public let range: TimeRange
    /// Timestamp of the earliest sample, in milliseconds.
    public let minTime: Int64
    /// Timestamp of the latest sample (inclusive), in milliseconds.
    public let maxTime: Int64
    public let seriesCount: Int
    public let sampleCount: Int
    /// All label names in the block besides `__name__`, ascending.
    ///
    /// A merged block may list names that no series has.
    public var labelNames: [String] {
        labelNameBytes.map { String(decoding: $0, as: UTF8.self) }
    }
    /// The metrics, in order of name.
    public let metrics: [BlockMetric]
    /// The label names as written; they may be invalid UTF-8.
    let labelNameBytes: [[UInt8]]
    let labelPages: [BlockPage]
    let timestampPages: [BlockPage]
    let valuePages: [BlockPage]
    let digestPages: [BlockPage]
    let histogramPages: [BlockPage]
    let startPages: [BlockPage]
    /// The exemplar pages; the last one is an index of the pages before it.
    let exemplarPages: [BlockPage]
    let metadataPages: [BlockPage]
    /// The pages that hold the summaries' timestamps, and the pages that hold their values.
    ///
    /// A summary consists of selected samples of a series and statistics about its other samples; see
    /// `docs/design/summaries.md`. Each list of pages is either empty or covers all rows. A block can have value pages
    /// only if it has timestamp pages.
    let summaryTimePages: [BlockPage]
    let summaryValuePages: [BlockPage]
    /// The size of the block's body in bytes, which is the offset at which the last page ends.
    package let bodySize: Int
    /// The numbers of the sections that have pages but are unknown to this version of Engram, in ascending order.
    ///
    /// Rewriting the block would lose the content of these sections.
    public let foreignSections: [UInt8]

    /// Decodes a directory.
    ///
    /// - Parameter bytes: Exactly the bytes of ``EncodedBlock/directory``. Not trusted.
    public init(decoding bytes: [UInt8]) throws(BlockFormatError) {
        self = try DirectoryCoding.decode(bytes)
    }

    /// Reads the combined size of the header and directory from a block's first bytes, without validation; 0 if `bytes`
    /// is too short.
    package static func size(ofBlockBeginning bytes: [UInt8]) -> Int {
        guard bytes.count >= BlockLayout.headerSize else { return 0 }
        let stored = bytes[8..<12].reversed().reduce(0) { $0 << 8 | Int($1) }
        return BlockLayout.headerSize + min(stored, BlockLayout.directoryMaximumSize)
    }

    init(
        version: UInt8,
        summary: Summary,
        labelNames: [[UInt8]],
        metrics: [BlockMetric],
        pages: [BlockSection: [BlockPage]],
        summaryPages: [BlockPage] = [],
        bodySize: Int,
        foreignSections: [UInt8] = []
    ) {
        self.foreignSections = foreignSections
        self.version = version
        range = summary.range
        minTime = summary.minTime
        maxTime = summary.maxTime
        seriesCount = summary.seriesCount
        sampleCount = summary.sampleCount
        labelNameBytes = labelNames
        self.metrics = metrics
        labelPages = pages[.labels] ?? []
        timestampPages = pages[.timestamps] ?? []
        valuePages = pages[.values] ?? []
        digestPages = pages[.digests] ?? []
        histogramPages = pages[.histograms] ?? []
        startPages = pages[.starts] ?? []
        exemplarPages = pages[.exemplars] ?? []
        metadataPages = pages[.metadata] ?? []
        summaryTimePages = summaryPages.filter { $0.section == .timestamps }
        summaryValuePages = summaryPages.filter { $0.section == .values }
        self.bodySize = bodySize
    }

    /// Whether the block has the values of summaries, not only their timestamps.
    package var hasSummaries: Bool { !summaryValuePages.isEmpty }

    /// Whether any float has a start timestamp.
    package var hasStartColumns: Bool { !startPages.isEmpty }

    /// The size of the summaries, which ``sectionSizes`` omits; nil if there are none.
    ///
    /// Summaries have no ``BlockSection`` case, so ``BlockSectionSize/section`` is set to `.values`.
    package var summarySize: BlockSectionSize? {
        guard !summaryTimePages.isEmpty else { return nil }
        let pages = summaryTimePages + summaryValuePages
        return BlockSectionSize(
            section: .values,
            pageCount: pages.count,
            itemCount: seriesCount,
            storedSize: pages.reduce(0) { $0 + $1.range.count },
            size: pages.reduce(0) { $0 + $1.size }
        )
    }

    /// The pages of all known sections.
    var allPages: [BlockPage] {
        labelPages + timestampPages + valuePages + digestPages + histogramPages + startPages
            + exemplarPages + metadataPages + summaryTimePages + summaryValuePages
    }

    /// The size of each section in the body.
    ///
    /// The directory comes first; empty sections are omitted.
    public var sectionSizes: [BlockSectionSize] {
        let directorySize = allPages.map(\.range.lowerBound).min() ?? bodySize
        let directory = BlockSectionSize(
            section: .directory,
            pageCount: 1,
            itemCount: metrics.count,
            storedSize: directorySize,
            size: nil
        )
        return [directory]
            + BlockSection.allCases.compactMap { section -> BlockSectionSize? in
                let pages = allPages.filter { $0.section == section && !$0.isSummary }
                guard !pages.isEmpty else { return nil }
                return BlockSectionSize(
                    section: section,
                    pageCount: pages.count,
                    itemCount: pages.reduce(0) { $0 + $1.items.count },
                    storedSize: pages.reduce(0) { $0 + $1.range.count },
                    size: pages.reduce(0) { $0 + $1.size }
                )
            }
    }

    /// The index of a label name in ``labelNames``; nil if the block does not list the name.
    func index(ofLabelName name: String) -> Int? {
        var low = 0
        var high = labelNameBytes.count
        while low < high {
            let middle = low + (high - low) / 2
            if labelNameBytes[middle].lexicographicallyPrecedes(name.utf8) {
                low = middle + 1
            } else {
                high = middle
            }
        }
        guard low < labelNameBytes.count, name.utf8.elementsEqual(labelNameBytes[low]) else {
            return nil
        }
        return low
    }

    /// The time range and the totals of the whole block.
    struct Summary: Sendable {
        var range: TimeRange
        var minTime: Int64
        var maxTime: Int64
        var seriesCount: Int
        var sampleCount: Int
    }
}

/// The size of one section of a block.
public struct BlockSectionSize: Sendable, Equatable {
    public let section: BlockSection
    public let pageCount: Int
    /// The number of rows, columns or chunks in the section; for the directory, the number of metrics.
    public let itemCount: Int
    /// The number of bytes that the section takes in the block's body.
    public let storedSize: Int
    /// Bytes before compression; nil for the directory.
    public let size: Int?
}
