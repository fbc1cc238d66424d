public import MetricsModel

/// Finds the exemplars of some series of one block in a time range.
///
/// The search does no IO itself. While ``neededPages`` is not empty, the caller fetches these pages and passes them to
/// ``supply(_:)``.
///
/// The search first asks for the index of the block's exemplars. It then asks for the pages that cover the wanted
/// series and time range, a few pages at a time. Only the wanted exemplars are kept in memory.
public struct BlockExemplars: Sendable {
    /// How far an exemplar may lie before the first or after the last sample of its block, in milliseconds.
    public static let maximumDistance: Int64 = 7_200_000

    private let directory: BlockDirectory
    /// The rows of the wanted series, ascending.
    private let rows: [Int]
    private let range: TimeRange
    private var step: Step
    /// The exemplars found so far, by row.
    private var found: [Int: [Exemplar]] = [:]
    /// The number of exemplars found so far.
    public private(set) var count = 0

    /// The maximum number of pages that are requested at the same time.
    private static let pagesPerStep = 32

    private enum Step: Sendable {
        case index(BlockPage)
        case pages([BlockPage])
        case done
    }

    /// - Parameter series: The result of a ``BlockSelection`` of the same block.
    public init(
        directory: BlockDirectory,
        series: some Collection<BlockSeries>,
        range: TimeRange
    ) {
        self.directory = directory
        self.range = range
        rows = series.map(\.row).sorted()
        if let index = directory.exemplarPages.last, !rows.isEmpty, !range.isEmpty {
            step = .index(index)
        } else {
            step = .done
        }
    }

    /// Widens a time range by ``maximumDistance`` on both sides.
    ///
    /// This has two uses. If the argument is the time range of a block's samples, the result covers all of the block's
    /// exemplars. If the argument is the time range of an exemplar query, the result overlaps every block that may
    /// contain wanted exemplars.
    public static func times(around samples: ClosedRange<Int64>) -> ClosedRange<Int64> {
        let (lower, isBefore) = samples.lowerBound.subtractingReportingOverflow(maximumDistance)
        let (upper, isBeyond) = samples.upperBound.addingReportingOverflow(maximumDistance)
        return (isBefore ? .min : lower)...(isBeyond ? .max : upper)
    }

    /// The pages to supply next, in order; empty when the search is complete.
    public var neededPages: [NeededPage] {
        switch step {
        case .index(let page): [NeededPage(page: page)]
        case .pages(let pages): pages.prefix(Self.pagesPerStep).map { NeededPage(page: $0) }
        case .done: []
        }
    }

    /// The byte ranges of the body to supply next, ascending; empty when the search is complete.
    public var need: [Range<Int>] { neededPages.map(\.range) }

    /// Continues the search with the bytes that ``need`` asked for.
    ///
    /// If it throws, the search is unchanged.
    ///
    /// - Parameter bytes: The bytes of ``need``, in the same order. Not trusted.
    public mutating func supply(_ bytes: [[UInt8]]) throws(BlockFormatError) {
        supply(try neededPages.open(bytes, directory: directory))
    }

    /// Continues the search with the pages of ``neededPages``, in the same order.
    public mutating func supply(_ open: [OpenPage]) {
        switch step {
        case .index:
            guard case .exemplarIndex(let pageBounds)? = open.first?.content else {
                preconditionFailure("\(open.count) pages in place of the index of exemplars")
            }
            let wanted = pageBounds.indices.filter { holdsAny(pageBounds[$0]) }
            step = wanted.isEmpty ? .done : .pages(wanted.map { directory.exemplarPages[$0] })
        case .pages(let pages):
            for page in open {
                if case .exemplars(let page) = page.content { take(page) }
            }
            let rest = Array(pages.dropFirst(Self.pagesPerStep))
            step = rest.isEmpty ? .done : .pages(rest)
        case .done: break
        }
    }

    /// The exemplars of a series in the time range, in order of time.
    public func exemplars(of series: BlockSeries) -> [Exemplar] { found[series.row] ?? [] }

    private mutating func take(_ page: ExemplarPage) {
        for row in page.rows where rows[firstIndex(notBefore: row.number)...].first == row.number {
            let wanted = page.exemplars[row.exemplars].filter { range.contains($0.timestamp) }
            guard !wanted.isEmpty else { continue }
            found[row.number, default: []] += wanted
            count += wanted.count
        }
    }

    private func holdsAny(_ bounds: ExemplarPageBounds) -> Bool {
        guard bounds.times.upperBound >= range.start, bounds.times.lowerBound < range.end else {
            return false
        }
        let first = firstIndex(notBefore: bounds.rows.lowerBound)
        return first < rows.count && bounds.rows.contains(rows[first])
    }

    /// The position in ``rows`` of the first row that is not before the given one.
    private func firstIndex(notBefore row: Int) -> Int {
        var low = 0
        var high = rows.count
        while low < high {
            let middle = (low + high) / 2
            if rows[middle] < row { low = middle + 1 } else { high = middle }
        }
        return low
    }
}

extension BlockDirectory {
    /// Whether the block has any exemplars.
    public var hasExemplars: Bool { !exemplarPages.isEmpty }
}
