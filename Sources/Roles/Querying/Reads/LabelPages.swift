internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// Reads the labels of several blocks side by side, keeping only a few label pages of each block in memory.
struct LabelPages {
    private struct Source {
        let block: LocatedBlock
        let selection: BlockSelection
        /// Pages that were not read yet.
        var pages: ArraySlice<NeededPage>
        /// The matching series that were read but not taken yet, in the order of the block.
        var series: ArraySlice<BlockSeries> = []
        /// For each entry of `series`, the size in bytes that its labels take as a standalone label set.
        ///
        /// This can be far more than the labels take in a page, because the series of a page share their label values.
        var sizes: [Int] = []
        /// The memory account that is charged for the most recently read pages.
        var memory: MemoryAccount?

        mutating func nextPages(ofSize size: Int) -> PageDemand {
            var sum = 0
            let end = pages.firstIndex { page in
                sum += max(page.range.count, page.size / 4)
                return sum > size
            }
            let count = max(1, (end ?? pages.endIndex) - pages.startIndex)
            defer { pages = pages.dropFirst(count) }
            return PageDemand(block: block, pages: Array(pages.prefix(count)))
        }

        /// The longest prefix of `series` whose labels fit into `size` bytes; it has at least one series if any are
        /// left.
        func prefix(ofSize size: Int) -> ArraySlice<BlockSeries> {
            var sum = 0
            let fitting = sizes[series.indices].prefix {
                sum += $0
                return sum <= size
            }
            return series.prefix(max(1, fitting.count))
        }

        /// Removes and returns series from the front of `series`; nil if there are none to take.
        ///
        /// - Parameters:
        ///   - end: An inclusive upper bound on the labels of the series to take.
        ///   - size: The total size in bytes of the labels to take; used only if `end` is nil.
        mutating func take(through end: Labels?, size: Int) -> StoredSelection? {
            var range = series.indices
            if let end {
                while !range.isEmpty {
                    let middle = range.lowerBound + range.count / 2
                    range =
                        end < series[middle].labels
                        ? range.lowerBound..<middle : middle + 1..<range.upperBound
                }
            } else {
                let end = prefix(ofSize: size).endIndex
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

    /// The bytes that a series takes in memory in addition to its labels.
    private static let seriesSize = 256

    let reader: BlockReader
    private let size: Int
    private let memory: MemoryAccount
    private var sources: [Source]

    /// Prepares to read the labels of the blocks that may have matching series, oldest block first.
    ///
    /// - Parameters:
    ///   - size: The approximate size in bytes of the labels in one batch of series. Each read loads pages with a
    ///     stored size of about a quarter of `size`, and at least one page of each block.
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

    /// One reader for each block.
    var separate: [LabelPages] {
        sources.map { source in
            var pages = self
            pages.sources = [source]
            return pages
        }
    }

    /// Reads label pages until each block either has a matching series ready or has no pages left.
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
                let series = sources[index].selection.series(in: pages)
                var builder = BlockSeriesLabels()
                sources[index].series = series[...]
                sources[index].sizes = series.map {
                    Self.seriesSize + builder.labels(of: $0).key.count
                }
                sources[index].memory = account
            }
        }
    }

    /// The number of bytes of labels that each block may contribute to one batch.
    private var blockShare: Int { size / max(1, sources.count) }

    /// The labels of the last series of the next batch; nil if all remaining series fit into that batch.
    ///
    /// The end is chosen so that each block's part of the batch is already in memory and fits into ``blockShare``.
    ///
    /// - Precondition: ``isSorted``.
    var end: Labels? {
        sources.compactMap { source in
            let first = source.prefix(ofSize: blockShare)
            return source.pages.isEmpty && first.count == source.series.count
                ? nil : first.last?.labels
        }.min()
    }

    /// Removes and returns the next batch of series from the front of each block's list.
    ///
    /// - Parameter end: The labels of the last series to take. If nil, each block contributes as many series as fit
    ///   into ``blockShare`` bytes.
    mutating func take(through end: Labels?) -> [StoredSelection] {
        let share = blockShare
        return sources.indices.compactMap { sources[$0].take(through: end, size: share) }
    }
}
