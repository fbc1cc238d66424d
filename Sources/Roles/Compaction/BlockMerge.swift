public import BlockFormat
public import MetricsModel

/// Merges blocks, series by series in the order in which blocks hold them. The caller does all IO:
///
/// ```
/// while true {
///     for (block, pages) in merge.need { try merge.supply(block, await fetch(block, pages)) }
///     switch try merge.advance() {
///     case .needsPages: continue
///     case .block(let block): keep(block)
///     case .end: return
///     }
/// }
/// ```
/// If several blocks have a sample with the same timestamp, the first of these blocks wins. The merged blocks depend
/// only on the given blocks, their order and the settings.
public struct BlockMerge: ~Copyable, Sendable {
    /// The result of ``advance()``.
    public enum Step: Sendable {
        /// The merge cannot continue until the caller supplies the pages in ``need``.
        case needsPages
        /// A merged block is complete; there may be more.
        case block(EncodedBlock)
        /// All blocks are merged.
        case end
    }

    /// A block that is being merged.
    private struct Source {
        var scan: BlockScan
        /// The labels of the next series; nil until they are needed.
        var labels: Labels?
    }

    private var sources: [Source]
    /// Indices of the sources that have series left.
    private var open: [Int]
    private let range: TimeRange
    private let filter: SampleFilter
    private let settings: CompactionSettings
    private let metadata: [MetricMetadata]
    private var builder: SortedBlockBuilder?
    private var columns = SampleColumns()
    /// The number of series merged so far; a series counts once for each input block that contains it.
    public private(set) var passedCount = 0
    /// Whether the last merged block ended in the middle of a series, which continues in the next block.
    package private(set) var hasDividedSeries = false
    /// The value that ``passedCount`` reaches once all blocks are merged.
    public let seriesCount: Int

    /// - Parameters:
    ///   - blocks: The blocks to merge; there must be at least one. If several blocks have a sample with the same
    ///     series and timestamp, the first of these blocks wins.
    ///   - metadata: The metric metadata of all input blocks; each merged block gets the entries for its metrics.
    public init(
        _ blocks: [BlockDirectory],
        of tenant: TenantID,
        metadata: [MetricMetadata] = [],
        filter: SampleFilter,
        settings: CompactionSettings
    ) {
        let seed = TenantSeed(tenant)
        sources = blocks.map { Source(scan: BlockScan(directory: $0, seed: seed)) }
        open = blocks.indices.filter { blocks[$0].seriesCount > 0 }
        range = blocks.map(\.range).reduce(TimeRange(start: 0, end: 0)) { $0.union($1) }
        seriesCount = blocks.reduce(0) { $0 + $1.seriesCount }
        self.filter = filter
        self.settings = settings
        self.metadata = metadata
    }

    /// The pages that the merge needs next, together with the index of the input block that holds them.
    public var need: [(block: Int, pages: [NeededPage])] {
        open.compactMap { number in
            let pages = sources[number].scan.neededPages
            return pages.isEmpty ? nil : (number, pages)
        }
    }

    private var needsPages: Bool { open.contains { sources[$0].scan.current == nil } }

    /// The approximate number of bytes that the merge holds in memory, for pages of the input blocks and for the merged
    /// block.
    public var memory: Int {
        var size = open.reduce(0) { $0 + sources[$1].scan.memory }
        size += 8 * (columns.timestamps.capacity + columns.values.capacity)
        size += 8 * columns.startTimestamps.capacity + columns.histograms.memorySize()
        switch builder {
        case .some(let builder): size += builder.memory
        case .none: break
        }
        return size
    }

    /// Takes the stored bytes of the pages in ``need``.
    ///
    /// - Parameter stored: The bytes of each page as read from the store, which may be damaged.
    public mutating func supply(_ block: Int, _ stored: [[UInt8]]) throws(BlockFormatError) {
        try sources[block].scan.supply(stored)
    }

    /// Merges until pages are needed or a block is full.
    ///
    /// - Throws: ``BlockFormatError`` if a block is damaged, ``BlockBuildError``.
    public mutating func advance() throws -> Step {
        var builder: SortedBlockBuilder
        if let begun = self.builder.take() {
            builder = begun
        } else {
            builder = try newBuilder()
        }
        hasDividedSeries = false
        while !open.isEmpty {
            guard !needsPages else {
                self.builder = consume builder
                return .needsPages
            }
            try mergeNext(into: &builder)
            if hasDividedSeries || builder.seriesCount >= settings.maximumSeries
                || builder.size >= settings.maximumBlockSize
            {
                return .block(try builder.finish(metadata: metadata))
            }
        }
        if builder.seriesCount > 0 { return .block(try builder.finish(metadata: metadata)) }
        return .end
    }

    private func newBuilder() throws -> SortedBlockBuilder {
        try SortedBlockBuilder(
            range: range,
            merging: sources.map(\.scan.directory),
            compressionLevel: settings.compressionLevel
        )
    }

    /// Merges the next series, from all blocks that contain it, or from as many of those blocks as fit into memory.
    private mutating func mergeNext(into builder: inout SortedBlockBuilder) throws {
        guard let first = lowestSource(), let series = sources[first].scan.current,
            let labels = sources[first].labels
        else { return }
        // The buffer `columns` is lent to the merge and taken back afterwards, so that its memory is reused for each
        // series.
        var memory = SampleColumns()
        swap(&memory, &columns)
        var merge = SampleMerge(emptying: &memory)
        var exemplars: [[Exemplar]] = []
        var size = 0
        for number in open
        where sources[number].scan.current?.fingerprint == series.fingerprint {
            var added: Int?
            let room = size == 0 ? settings.maximumInputSize : settings.maximumSeriesSize - size
            try merge.add { added = try sources[number].scan.decode(into: &$0, maximumSize: room) }
            guard let added else {
                guard size > 0 else {
                    throw MergeTooLarge(subject: "the samples of one series", limit: room)
                }
                hasDividedSeries = true
                break
            }
            size += added
            let more = sources[number].scan.exemplars
            if !more.isEmpty { exemplars.append(more) }
            try sources[number].scan.advance()
            sources[number].labels = nil
            passedCount += 1
        }
        columns = merge.columns
        var kept = exemplars.isEmpty ? [] : Exemplar.merge(exemplars)
        filter.apply(to: &columns, and: &kept, of: labels, series.fingerprint)
        if !columns.isEmpty {
            try builder.add(
                labels: labels,
                fingerprint: series.fingerprint,
                samples: columns,
                exemplars: kept
            )
        }
        open.removeAll { sources[$0].scan.isAtEnd }
    }

    /// The index of the source whose next series comes first.
    private mutating func lowestSource() -> Int? {
        var lowest: Int?
        for number in open {
            guard let series = sources[number].scan.current else { continue }
            if let known = lowest, let other = sources[known].scan.current,
                other.fingerprint == series.fingerprint
            {
                continue
            }
            let labels = sources[number].labels ?? series.labels
            sources[number].labels = labels
            guard let known = lowest, let others = sources[known].labels else {
                lowest = number
                continue
            }
            let precedes = sources[number].scan.precedes(
                sources[known].scan,
                labels: labels,
                otherLabels: others
            )
            if precedes { lowest = number }
        }
        return lowest
    }
}
