/// One page in the directory of a block.
struct BlockPage: Sendable, Hashable {
    let section: BlockSection
    /// Number of the page in its section.
    let index: Int
    /// The stored bytes, as a range of the block's body.
    let range: Range<Int>
    /// The size of the page in bytes before compression; at most ``BlockLayout/pageMaximumSize``.
    let size: Int
    /// XXH3-64 of the stored bytes.
    let checksum: UInt64
    /// The section-wide numbers of the page's items: rows in a page of labels or digests, columns in a page of
    /// timestamps or values.
    let items: Range<Int>
    /// Whether the page holds the timestamps or values of summaries; if so, its items are rows.
    var isSummary = false

    var location: BlockLocation { BlockLocation(section: section, page: index) }

    /// Verifies and decompresses the stored bytes.
    func open(
        _ stored: [UInt8],
        with decompressor: borrowing PageDecompressor
    ) throws(BlockFormatError) -> [UInt8] {
        guard stored.count == range.count else {
            throw .suppliedSizeMismatch(location, expected: range.count, found: stored.count)
        }
        let found = PageChecksum.of(stored)
        guard found == checksum else {
            throw .checksumMismatch(location, expected: checksum, found: found)
        }
        return try decompressor.decompress(stored, size: size, at: location)
    }
}

extension [BlockPage] {
    /// The number of rows or columns in all pages of a section.
    var itemCount: Int { last?.items.upperBound ?? 0 }

    /// The pages that contain any item whose number is in `wanted`.
    ///
    /// The pages of the array must be sorted by their item numbers.
    func holding(_ wanted: Range<Int>) -> ArraySlice<BlockPage> {
        guard !wanted.isEmpty else { return [] }
        let start = firstIndex { $0.items.upperBound > wanted.lowerBound }
        let end = firstIndex { $0.items.lowerBound >= wanted.upperBound } ?? endIndex
        guard let start, start < end else { return [] }
        return self[start..<end]
    }

    /// The pages that contain any of the item numbers in `wanted`, which must be in ascending order.
    func holding(ascending wanted: some Sequence<Int>) -> [BlockPage] {
        guard !isEmpty else { return [] }
        var found: [BlockPage] = []
        var end = 0
        for item in wanted where item >= end {
            found += holding(item..<item + 1)
            end = found.last?.items.upperBound ?? 0
        }
        return found
    }

    private func firstIndex(where isPast: (BlockPage) -> Bool) -> Int? {
        var low = startIndex
        var high = endIndex
        while low < high {
            let middle = low + (high - low) / 2
            if isPast(self[middle]) { high = middle } else { low = middle + 1 }
        }
        return low < endIndex ? low : nil
    }
}
