internal import MetricsModel

/// Writes the summaries of all rows of a block into pages of times and pages of values.
struct SummaryWriter {
    private var summarizer = SeriesSummarizer()
    private(set) var times = PageWriter()
    private(set) var values = PageWriter()
    /// Maps each distinct timestamp list of the open page to its number, starting at 1; `lists` holds the bytes of the
    /// lists in that order.
    private var numbers: [[UInt8]: Int] = [:]
    private var lists: [UInt8] = []
    /// For each row of the open timestamp page, the number of its list as a varint; 0 if the row has no summary.
    private var rows: [UInt8] = []
    private var rowCount = 0
    private var openValues = ColumnPageWriter(targetSize: SummaryLayout.pageTargetSize)
    /// For each page of values, including the open one, the total sample count of its rows.
    private var sampleCounts = [0]

    /// The divisor that limits the size of summaries: they enlarge a block by at most `1 / share` of the block's size.
    private static let share = 10
    /// The maximum size in bytes of a page's entry in the directory.
    private static let entrySize = 17

    var storedSize: Int {
        times.stored.count + values.stored.count + openValues.pages.stored.count
    }

    mutating func append(
        _ samples: SampleColumns,
        with compressor: borrowing PageCompressor
    ) throws(BlockBuildError) {
        summarizer.summarize(samples)
        try append(times: summarizer.times, with: compressor)
        sampleCounts[sampleCounts.count - 1] += samples.count
        try openValues.append(summarizer.values[...], with: compressor)
        if openValues.pages.entries.count == sampleCounts.count { sampleCounts.append(0) }
    }

    /// Adds the summary timestamps of a row, for a block that stores no summary values.
    ///
    /// - Parameter list: The encoded timestamps, from ``SeriesSummarizer/times``.
    mutating func append(
        times list: [UInt8],
        with compressor: borrowing PageCompressor
    ) throws(BlockBuildError) {
        rows.appendVarint(list.isEmpty ? 0 : number(of: list))
        rowCount += 1
        if lists.count + rows.count >= SummaryLayout.pageTargetSize { try closeTimes(compressor) }
    }

    /// Closes the open pages, and drops summaries until the rest take at most `1 / share` of `blockSize`.
    ///
    /// Summaries are dropped by emptying whole value pages, beginning with the pages that cover the fewest samples per
    /// byte. The block gets no summaries at all if they are still too large, or if every value page was emptied.
    ///
    /// - Parameter blockSize: The size in bytes of all other pages of the block.
    mutating func finish(
        blockSize: Int,
        with compressor: borrowing PageCompressor
    ) throws(BlockBuildError) {
        try closeTimes(compressor)
        try openValues.finish(with: compressor)
        let entries = openValues.pages.entries
        var excess =
            storedSize + Self.entrySize * (times.entries.count + entries.count + 1)
            - blockSize / Self.share
        let costs = zip(entries, sampleCounts).map { Double($0.storedSize) / Double($1) }
        var emptied: [Int: PageWriter] = [:]
        for page in entries.indices.sorted(by: { (costs[$0], $0) > (costs[$1], $1) })
        where excess > 0 {
            let empty = try Self.page(withoutSummaries: entries[page].itemCount, compressor)
            emptied[page] = empty
            excess -= entries[page].storedSize - empty.stored.count
        }
        guard excess <= 0, entries.isEmpty || emptied.count < entries.count else {
            self = SummaryWriter()
            return
        }
        var start = 0
        for (page, entry) in entries.enumerated() {
            if let empty = emptied[page] {
                values.append(empty.stored[...], as: empty.entries[0])
            } else {
                values.append(openValues.pages.stored[start..<start + entry.storedSize], as: entry)
            }
            start += entry.storedSize
        }
        openValues = ColumnPageWriter()
    }

    private mutating func number(of list: [UInt8]) -> Int {
        if let number = numbers[list] { return number }
        lists.append(contentsOf: list)
        // Use a copy of `list` as the key. If the dictionary retained `list` itself, the summarizer's next write to
        // that buffer would trigger a copy-on-write.
        numbers[Array(lists.suffix(list.count))] = numbers.count + 1
        return numbers.count
    }

    private mutating func closeTimes(
        _ compressor: borrowing PageCompressor
    ) throws(BlockBuildError) {
        guard rowCount > 0 else { return }
        var page = [SummaryLayout.version]
        page.appendVarint(numbers.count)
        try times.append(page + lists + rows, itemCount: rowCount, with: compressor)
        numbers.removeAll(keepingCapacity: true)
        lists.removeAll(keepingCapacity: true)
        rows.removeAll(keepingCapacity: true)
        rowCount = 0
    }

    private static func page(
        withoutSummaries rowCount: Int,
        _ compressor: borrowing PageCompressor
    ) throws(BlockBuildError) -> PageWriter {
        var writer = ColumnPageWriter(targetSize: .max)
        for _ in 0..<rowCount {
            try writer.append([SummaryLayout.Kind.absent.rawValue], with: compressor)
        }
        try writer.finish(with: compressor)
        return writer.pages
    }
}
