public import MetricsModel

/// Checks every byte and every invariant of one block, while holding only a small part of the block in memory.
///
/// It does no IO itself.
///
/// While ``need`` is not empty, fetch these bytes and pass them to ``supply(_:)``; ``damage`` then lists all defects.
/// Series are checked together with their samples, one page of labels at a time. This limits the memory used, even for
/// a large block. Pages that no series uses are read, too.
public struct BlockVerification: Sendable {
    /// The bytes of a range, or why they are missing.
    public enum Supply: Sendable {
        case bytes([UInt8])
        /// The store does not have the bytes; the associated value is the store's error message.
        case missing(String)
    }

    /// The properties of the block according to the catalog.
    public struct Facts: Sendable {
        public var seriesCount: Int
        public var sampleCount: Int
        /// Size of the body in bytes.
        public var size: Int
        /// The position of the directory in the body.
        public var directory: Range<Int>
        /// The time range from the first sample to one past the last.
        public var range: TimeRange

        public init(
            seriesCount: Int,
            sampleCount: Int,
            size: Int,
            directory: Range<Int>,
            range: TimeRange
        ) {
            self.seriesCount = seriesCount
            self.sampleCount = sampleCount
            self.size = size
            self.directory = directory
            self.range = range
        }
    }

    /// The maximum number of defects that are listed; further ones are only counted.
    public static let maximumListed = 100
    /// The maximum number of pages per step in the last phase, which reads the pages that no series uses.
    private static let restPerStep = 64

    private let facts: Facts
    private let seed: TenantSeed
    private var phase = Phase.directory
    private var rows: RowVerification?
    private var pending: [NeededPage] = []
    private var seenPages: Set<BlockLocationKey> = []
    /// Pages that cannot be read.
    private var unreadable: Set<BlockLocationKey> = []
    /// The defects in the order in which they were found.
    public private(set) var damage: [BlockDamage] = []
    /// The number of all defects, including those that are not listed.
    public private(set) var damageCount = 0
    /// How many bytes of the body were checked.
    public private(set) var checkedSize = 0

    /// - Parameter seed: The seed of the block's tenant.
    public init(facts: Facts, seed: TenantSeed) {
        self.facts = facts
        self.seed = seed
    }

    /// The byte ranges of the body to supply next; empty when everything has been checked.
    public var need: [Range<Int>] {
        switch phase {
        case .directory: [facts.directory]
        case .labels, .samples, .rest: pending.map(\.range)
        case .done: []
        }
    }

    /// Checks the bytes that ``need`` asked for.
    ///
    /// - Parameter supplies: One for each range of ``need``, in the same order. Not trusted.
    public mutating func supply(_ supplies: [Supply]) {
        precondition(supplies.count == need.count, "\(supplies.count) supplies for \(need.count)")
        switch phase {
        case .directory: checkDirectory(supplies[0])
        case .labels(let page): checkLabels(page, openPages(supplies))
        case .samples(let page, let series, let digests):
            let pages = openPages(supplies)
            rows?.check(series, digests, pages, allReadable: pages.count == supplies.count)
            takeRowDamage()
            begin(labelPage: page + 1)
        case .rest(let next):
            _ = openPages(supplies)
            begin(restAt: next)
        case .done: break
        }
    }

    private enum Phase: Sendable {
        case directory
        /// Checking the label page with this number, and the digests of its rows.
        case labels(Int)
        /// Checking the samples of the rows of the label page with this number.
        case samples(Int, [BlockSeries], [Int: SeriesDigest])
        /// Checking the pages that no series uses; the associated value is the index in `allPages` at which the next
        /// step begins.
        case rest(Int)
        case done
    }

    // MARK: Steps

    private mutating func checkDirectory(_ supply: Supply) {
        phase = .done
        let bytes: [UInt8]
        switch supply {
        case .missing(let what):
            add(BlockDamage(.missing(what), at: BlockLocation(section: .directory, page: 0)))
            return
        case .bytes(let supplied): bytes = supplied
        }
        let directory: BlockDirectory
        do throws(BlockFormatError) {
            directory = try BlockDirectory(decoding: bytes)
        } catch {
            add(BlockDamage(error))
            return
        }
        checkedSize = bytes.count
        compare("the number of series in the directory", facts.seriesCount, directory.seriesCount)
        compare("the number of samples in the directory", facts.sampleCount, directory.sampleCount)
        compare("the earliest time in the directory", facts.range.start, directory.minTime)
        compare("the latest time in the directory", facts.range.end &- 1, directory.maxTime)
        compare("the start of the directory", 0, facts.directory.lowerBound)
        compare("the end of the last page", facts.size, directory.bodySize)
        rows = RowVerification(directory: directory, seed: seed)
        begin(labelPage: 0)
    }

    private mutating func begin(labelPage page: Int) {
        guard let directory = rows?.directory else { return }
        guard page < directory.labelPages.count else {
            rows?.finish(isComplete: unreadable.isEmpty)
            takeRowDamage()
            begin(restAt: 0)
            return
        }
        let labels = directory.labelPages[page]
        pending =
            [NeededPage(page: labels)]
            + directory.digestPages.holding(labels.items).map { NeededPage(page: $0) }
        phase = .labels(page)
    }

    private mutating func checkLabels(_ page: Int, _ open: [OpenPage]) {
        guard let directory = rows?.directory else { return }
        if !open.contains(where: \.isLabels) { rows?.skipRows() }
        let selection = BlockSelection(directory: directory, matchers: [], seed: seed)
        let series = selection.series(in: open)
        var digests: [Int: SeriesDigest] = [:]
        for case .digests(let first, let list) in open.map(\.content) {
            for (index, digest) in list.enumerated() { digests[first + index] = digest }
        }
        do throws(BlockFormatError) {
            pending =
                try BlockSamples(directory: directory, series: series).neededPages
                + BlockSummaries(directory: directory, rows: series.map(\.row)).neededPages
        } catch {
            add(BlockDamage(error))
            pending = []
        }
        phase = .samples(page, series, digests)
        if pending.isEmpty { supply([]) }
    }

    private mutating func begin(restAt start: Int) {
        guard let pages = rows?.directory.allPages else { return }
        var next = start
        pending = []
        while next < pages.count, pending.count < Self.restPerStep {
            if !seenPages.contains(BlockLocationKey(pages[next])) {
                pending.append(NeededPage(page: pages[next]))
            }
            next += 1
        }
        phase = pending.isEmpty ? .done : .rest(next)
    }

    /// Opens the pending pages and returns the readable ones.
    ///
    /// Each unreadable page is reported as damage once.
    private mutating func openPages(_ supplies: [Supply]) -> [OpenPage] {
        guard let directory = rows?.directory else { return [] }
        var open: [OpenPage] = []
        for (needed, supply) in zip(pending, supplies) {
            let key = BlockLocationKey(needed.page)
            let isNew = seenPages.insert(key).inserted
            if isNew { checkedSize += needed.page.range.count }
            switch supply {
            case .missing(let what):
                unreadable.insert(key)
                if isNew { add(BlockDamage(.missing(what), at: needed.page.location)) }
            case .bytes(let bytes):
                do throws(BlockFormatError) {
                    open.append(try needed.open(bytes, directory: directory))
                } catch {
                    unreadable.insert(key)
                    if isNew { add(BlockDamage(error)) }
                }
            }
        }
        return open
    }

    // MARK: Findings

    private mutating func takeRowDamage() {
        for found in rows?.takeDamage() ?? [] { add(found) }
    }

    private mutating func compare<Value: Equatable>(
        _ what: String,
        _ expected: Value,
        _ found: Value
    ) {
        guard expected != found else { return }
        add(
            BlockDamage(
                .disagreement(what: what, expected: "\(expected)", found: "\(found)"),
                at: BlockLocation(section: .directory, page: 0)
            )
        )
    }

    private mutating func add(_ found: BlockDamage) {
        damageCount += 1
        if damage.count < Self.maximumListed { damage.append(found) }
    }
}

/// A page by section and number.
private struct BlockLocationKey: Hashable {
    let section: BlockSection
    let index: Int

    init(_ page: BlockPage) {
        section = page.section
        index = page.index
    }
}
