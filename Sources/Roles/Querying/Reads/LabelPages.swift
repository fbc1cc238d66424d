internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// Reads the labels of several blocks side by side, with some pages of each in memory.
struct LabelPages {
    private struct Source {
        let block: LocatedBlock
        let selection: BlockSelection
        /// Pages that were not read yet.
        var pages: ArraySlice<NeededPage>
        /// Matching series of the last pages, in the order of the block.
        var series: ArraySlice<BlockSeries> = []
        /// Accounts for these pages.
        var memory: MemoryAccount?

        mutating func nextPages(ofSize size: Int) -> PageDemand {
            var sum = 0
            let end = pages.firstIndex { page in
                sum += page.range.count
                return sum > size
            }
            let count = max(1, (end ?? pages.endIndex) - pages.startIndex)
            defer { pages = pages.dropFirst(count) }
            return PageDemand(block: block, pages: Array(pages.prefix(count)))
        }

        /// - Parameter count: How many to take if there is no end.
        mutating func take(through end: Labels?, atMost count: Int) -> StoredSelection? {
            var range = series.indices
            if let end {
                while !range.isEmpty {
                    let middle = range.lowerBound + range.count / 2
                    range =
                        end < series[middle].labels
                        ? range.lowerBound..<middle : middle + 1..<range.upperBound
                }
            } else {
                let end = series.prefix(count).endIndex
                range = end..<end
            }
            guard range.lowerBound > series.startIndex else { return nil }
            defer { series = series[range.lowerBound...] }
            return StoredSelection(
                block: block,
                series: Array(series[..<range.lowerBound]),
                tables: selection.tables
            )
        }
    }

    /// A guess of the bytes that the labels of a series take in memory.
    private static let labelSize = 512

    let reader: BlockReader
    private let size: Int
    private let memory: MemoryAccount
    private var sources: [Source]

    /// Labels of the blocks that may have matching series, oldest block first.
    ///
    /// - Parameters:
    ///   - size: Bytes of the labels that are taken together, about; and four times those of pages as they are stored,
    ///     unless one page of each block has more.
    ///   - memory: Accounts for the pages in memory.
    init(
        _ request: SelectRequest,
        in reader: BlockReader,
        size: Int,
        memory: MemoryAccount
    ) async throws {
        let blocks = try await QueryError.translating { try await reader.locate(request) }
        let seed = TenantSeed(request.tenant)
        self.reader = reader
        self.size = size
        self.memory = memory
        sources = blocks.compactMap { block in
            let selection = BlockSelection(
                directory: block.directory,
                matchers: request.matchers,
                seed: seed
            )
            let pages = selection.neededPages
            return pages.isEmpty
                ? nil : Source(block: block, selection: selection, pages: pages[...])
        }
    }

    var blocks: [BlockRecord] { sources.map(\.block.record) }

    /// Whether all blocks have their series in the order of labels.
    var isSorted: Bool { sources.allSatisfy(\.selection.isSortedByLabels) }

    /// The same pages, one block after the other.
    var separate: [LabelPages] {
        sources.map { source in
            var pages = self
            pages.sources = [source]
            return pages
        }
    }

    /// Reads pages until each block has a series, or is at its end.
    mutating func fill(_ check: @Sendable () throws -> Void) async throws {
        while true {
            sources.removeAll { $0.series.isEmpty && $0.pages.isEmpty }
            let empty = sources.indices.filter { sources[$0].series.isEmpty }
            guard !empty.isEmpty else { return }
            try check()
            let account = memory.part()
            let share = size / 4 / sources.count
            let demands = empty.map { sources[$0].nextPages(ofSize: share) }
            let pages = try await QueryError.translating { try await reader.open(demands, account) }
            for (index, pages) in zip(empty, pages) {
                try Task.checkCancellation()
                sources[index].series = sources[index].selection.series(in: pages)[...]
                sources[index].memory = account
            }
        }
    }

    /// Most series of a block that are taken together.
    private var maximumCount: Int { max(1, size / Self.labelSize / max(1, sources.count)) }

    /// The labels up to which series can be taken from all blocks together; nil for the last ones.
    ///
    /// - Precondition: ``isSorted``.
    var end: Labels? {
        let count = maximumCount
        return sources.compactMap { source in
            source.pages.isEmpty && source.series.count <= count
                ? nil : source.series.prefix(count).last?.labels
        }.min()
    }

    /// Removes series from the beginning.
    ///
    /// - Parameter end: The labels of the last one; nil for the next ones in the order of each block.
    mutating func take(through end: Labels?) -> [StoredSelection] {
        let count = maximumCount
        return sources.indices.compactMap { sources[$0].take(through: end, atMost: count) }
    }
}
