public import MetricsModel

/// Finds the series of one block that pass a set of matchers.
///
/// It does no IO itself.
///
/// Fetch the bytes of ``need``, pass them to ``supply(_:)``, and read ``series``.
public struct BlockSelection: Sendable {
    let directory: BlockDirectory
    let plan: SelectionPlan
    private let seed: TenantSeed
    private let shards: SeriesShards
    private let pages: [NeededPage]
    private var isDone: Bool
    /// The series that match, in the order of the block; empty until the pages are supplied.
    public private(set) var series: [BlockSeries] = []
    /// The label tables that contain these series.
    public private(set) var tables = BlockTables()

    /// Begins a selection.
    ///
    /// - Parameters:
    ///   - matchers: The matchers, all of which a series must pass. Without matchers all series match.
    ///   - seed: The fingerprint seed of the block's tenant.
    public init(directory: BlockDirectory, matchers: [LabelMatcher], seed: TenantSeed) {
        self.init(directory: directory, matchers: matchers, seed: seed, shards: .all)
    }

    /// Begins a selection that includes only the series of the given query shards.
    public init(
        directory: BlockDirectory,
        matchers: [LabelMatcher],
        seed: TenantSeed,
        shards: SeriesShards
    ) {
        self.shards = shards
        self.directory = directory
        self.seed = seed
        plan = SelectionPlan(matchers, directory: directory)
        pages = plan.labelPages(in: directory).map { NeededPage(page: $0) }
        isDone = pages.isEmpty
    }

    /// The pages to supply, in order; empty when the selection is complete.
    public var neededPages: [NeededPage] { isDone ? [] : pages }

    /// The pages to supply, without those in which no series can match.
    ///
    /// - Parameter filter: Returns the Bloom filter of a page, or nil if there is none, in which case the page is
    ///   included.
    public func neededPages(_ filter: (NeededPage) -> LabelPageFilter?) -> [NeededPage] {
        plan.narrow(neededPages, filter)
    }

    /// The byte ranges of the body to supply, ascending; empty when the selection is complete.
    public var need: [Range<Int>] { neededPages.map(\.range) }

    /// The numbers of series and samples of all metrics that may match, from the directory.
    ///
    /// Both numbers are upper bounds for the result of the selection.
    public var candidates: (seriesCount: Int, sampleCount: Int) {
        plan.metrics.reduce(into: (0, 0)) { counts, index in
            counts.0 += directory.metrics[index].seriesCount
            counts.1 += directory.metrics[index].sampleCount
        }
    }

    /// Whether ``series`` is guaranteed to be sorted by labels.
    ///
    /// A block sorts its series by metric name first. This order equals the order by labels, unless a metric has no
    /// name, or has a label whose name sorts before `__name__`.
    public var isSortedByLabels: Bool {
        guard plan.metrics.count > 1 else { return true }
        let names = directory.labelNameBytes
        let first = names.firstIndex { !$0.lexicographicallyPrecedes(Labels.metricName.utf8) }
        return plan.metrics.allSatisfy { index in
            let metric = directory.metrics[index]
            return !metric.nameBytes.isEmpty
                && metric.labels.first.map { $0.name >= first ?? names.count } ?? true
        }
    }

    /// Decodes the label pages that ``need`` asked for, and selects the matching series.
    ///
    /// If it throws, the selection is unchanged.
    ///
    /// - Parameter bytes: The bytes of ``need``, in the same order. Not trusted.
    public mutating func supply(_ bytes: [[UInt8]]) throws(BlockFormatError) {
        guard !isDone else { return }
        supply(try pages.open(bytes, directory: directory))
    }

    /// Reads the pages of ``neededPages`` or ``neededPages(_:)``, in the same order.
    public mutating func supply(_ open: [OpenPage]) { supply(open, check: Self.neverCancel) }

    /// Supplies opened pages, and calls `check` before each table.
    ///
    /// If the check throws, nothing has changed.
    public mutating func supply<Failure: Error>(
        _ open: [OpenPage],
        check: () throws(Failure) -> Void
    ) throws(Failure) {
        var selection = emptied
        try selection.add(open, check: check)
        self = selection
        isDone = true
    }

    /// Adds the matching series of the next label pages, and calls `check` before each table.
    ///
    /// - Returns: The memory in bytes that the selection retains for the added series and their pages.
    @discardableResult
    package mutating func add<Failure: Error>(
        _ open: [OpenPage],
        check: () throws(Failure) -> Void
    ) throws(Failure) -> Int {
        let wanted = Set(plan.metrics)
        var size = 0
        for page in open {
            guard case .labels(let all) = page.content else { continue }
            let before = (series: series.count, tables: tables.count)
            for table in all where wanted.contains(table.metric) {
                try check()
                add(table)
            }
            guard tables.count > before.tables else { continue }
            size += page.size + (series.count - before.series) * MemoryLayout<BlockSeries>.stride
        }
        return size
    }

    /// The matching series of some pages, in the order of the block; for callers that read page by page.
    public func series(in open: [OpenPage]) -> [BlockSeries] {
        var selection = emptied
        selection.add(open, check: Self.neverCancel)
        return selection.series
    }

    private static func neverCancel() throws(Never) {}

    private var emptied: BlockSelection {
        var selection = self
        (selection.series, selection.tables) = ([], BlockTables())
        return selection
    }

    private mutating func add(_ table: LabelTable) {
        let rows = table.rows(passing: plan.tests)
        guard !rows.isEmpty else { return }
        let fingerprints = table.fingerprints(of: rows, seed: seed)
        let number = tables.append(table)
        for (row, fingerprint) in zip(rows, fingerprints) where shards.contains(fingerprint) {
            series.append(BlockSeries(table, number: number, row: row, fingerprint))
        }
    }
}
