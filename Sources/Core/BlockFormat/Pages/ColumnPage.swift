internal import ChunkCoding

/// A verified and decompressed page of columns.
///
/// The columns hold timestamps, values, start timestamps, histogram chunks or summary values.
struct ColumnPage: Sendable {
    private let bytes: [UInt8]
    private let page: BlockPage
    /// The offset at which each column starts, followed by the offset at which the last column ends.
    private let bounds: [Int]

    init(
        _ page: BlockPage,
        stored: [UInt8],
        with decompressor: borrowing PageDecompressor
    ) throws(BlockFormatError) {
        self.page = page
        bytes = try page.open(stored, with: decompressor)
        var reader = PageReader(bytes, section: page.section, page: page.index)
        let count = try reader.number(.itemCount, in: page.items.count...page.items.count)
        var sizes: [Int] = []
        sizes.reserveCapacity(count)
        for _ in 0..<count {
            sizes.append(try reader.number(.columnSize, in: 1...BlockLayout.pageMaximumSize))
        }
        var bounds = [reader.offset]
        bounds.reserveCapacity(count + 1)
        for size in sizes { bounds.append(try reader.take(size).upperBound) }
        try reader.finish()
        self.bounds = bounds
    }

    /// The numbers of the columns in this page.
    var items: Range<Int> { page.items }

    /// Calls the body with pointers to ``bounds`` and to the page's bytes.
    func withPointers<Result>(
        _ body: (UnsafeBufferPointer<Int>, UnsafeBufferPointer<UInt8>) -> Result
    ) -> Result {
        bounds.withUnsafeBufferPointer { bounds in
            bytes.withUnsafeBufferPointer { bytes in body(bounds, bytes) }
        }
    }

    func location(of column: Int) -> BlockLocation {
        BlockLocation(
            section: page.section,
            page: page.index,
            offset: bounds[column - page.items.lowerBound]
        )
    }
}

/// The decompressed pages of one section, in order of their columns.
///
/// Concurrent readers would contend on the reference counts of the pages, so columns are accessed through unsafe
/// pointers. The pointers stay valid for the lifetime of this value, because the pages' arrays never change.
struct ColumnPages: @unchecked Sendable {
    private struct PageView {
        let items: Range<Int>
        let bounds: UnsafeBufferPointer<Int>
        let bytes: UnsafeBufferPointer<UInt8>
    }

    private let section: BlockSection
    private var pages: [ColumnPage] = []
    private var views: [PageView] = []

    init(_ section: BlockSection) { self.section = section }

    mutating func append(_ page: ColumnPage) {
        pages.append(page)
        views.append(page.withPointers { PageView(items: page.items, bounds: $0, bytes: $1) })
    }

    /// Finds a column by binary search.
    func column(_ column: Int) throws(BlockFormatError) -> UnsafeBufferPointer<UInt8> {
        let index = index(of: column)
        guard index < views.count, views[index].items.contains(column) else {
            throw .missingColumn(section, column: column)
        }
        let view = views[index]
        let position = column - view.items.lowerBound
        return UnsafeBufferPointer(
            rebasing: view.bytes[view.bounds[position]..<view.bounds[position + 1]]
        )
    }

    /// Builds the error for a damaged column, including its location.
    func damage(of column: Int, _ error: ChunkError) -> BlockFormatError {
        .damagedColumn(location(of: column), error)
    }

    func location(of column: Int) -> BlockLocation { pages[index(of: column)].location(of: column) }

    /// The index of the first page that does not end before `column`; the page count if there is none.
    private func index(of column: Int) -> Int {
        guard !views.isEmpty else { return 0 }
        // The search is branchless to avoid mispredictions. `isBefore` returns a bit mask: all ones if the page ends
        // before the column, and zero otherwise.
        func isBefore(_ page: Int) -> Int { (views[page].items.upperBound &- 1 &- column) >> 63 }
        var (low, count) = (0, views.count)
        while count > 1 {
            let half = count / 2
            low &+= half & isBefore(low &+ half)
            count &-= half
        }
        return low &+ (1 & isBefore(low))
    }
}
