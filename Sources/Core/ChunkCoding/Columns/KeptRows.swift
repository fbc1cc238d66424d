/// Selects the histograms of a chunk that the decoder returns; each histogram is one row.
///
/// The decoder skips the other rows, because building a `Histogram` value takes far longer than decoding its counts.
struct KeptRows {
    private var isKept: [Bool]

    init(_ ranges: [Range<Int>], count: Int) {
        isKept = Array(repeating: false, count: count)
        for row in ranges.joined() { isKept[row] = true }
    }

    subscript(row: Int) -> Bool { isKept[row] }

    /// Keeps a row, the two rows before it and the row after it.
    mutating func keep(around row: Int) {
        for near in (row - 2..<row + 2).clamped(to: isKept.indices) { isKept[near] = true }
    }

    mutating func keep(aroundRowsWhere isSpecial: (Int) -> Bool) {
        for row in isKept.indices where isSpecial(row) { keep(around: row) }
    }

    /// Calls ``keep(around:)`` for each row whose value is lower than the previous row's, is NaN, or follows a NaN.
    ///
    /// - Parameter columns: Concatenated columns, each with one value for each row in `rows`. Each column is checked
    ///   separately.
    mutating func keepFalls(in columns: [Double], rows: Range<Int>) {
        for start in stride(from: 0, to: columns.count, by: rows.count) {
            for index in start + 1..<start + rows.count
            where !(columns[index] >= columns[index - 1]) {
                keep(around: rows.lowerBound + index - start)
            }
        }
    }

    /// Removes from `list` each element whose row is not kept.
    ///
    /// The last elements of `list` must correspond to the rows, one per row. Any elements before them are unchanged.
    func filter(_ list: inout [Int64]) {
        let first = list.count - isKept.count
        let kept = isKept.indices.filter { isKept[$0] }.map { list[first + $0] }
        list.replaceSubrange(first..., with: kept)
    }
}
