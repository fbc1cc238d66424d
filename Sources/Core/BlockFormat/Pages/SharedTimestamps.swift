/// Timestamp columns that several of the selected series have in common, decoded once for all of them.
///
/// The series of one scrape share their timestamp columns, so there are few distinct columns. Copying a decoded column
/// takes a tenth of the time that decoding it takes.
struct SharedTimestamps: @unchecked Sendable {
    /// The usage of one timestamp column by the selected series.
    private struct Column: Sendable {
        var uses: Int32 = 0
        /// The number of timestamps, according to the last series that uses the column.
        var count: Int32 = 0
    }

    /// The usage of each column, at the index `column number - first`; empty after decoding.
    private var columns: [Column] = []
    /// The decoded timestamps of each column, at the index `column number - first`.
    ///
    /// An entry is empty if its column was not decoded in advance, for example because only one series uses it.
    private var decoded: [[Int64]] = []
    /// Pointers into the arrays of `decoded`, which never change; ``ColumnPages`` explains why pointers are used.
    private var buffers: [UnsafeBufferPointer<Int64>] = []
    /// The lowest column number in use.
    private var first = 0
    /// The total size of the decoded timestamps in bytes.
    private(set) var size = 0

    /// The maximum total size of the decoded timestamps, in bytes.
    private static let maximumSize = 8 << 20
    /// The maximum distance between the lowest and the highest column number that the selected series use.
    ///
    /// If their columns are further apart, no column is decoded in advance.
    private static let maximumSpan = 1 << 16

    /// - Parameter series: The selected series; the block must contain the timestamp columns that they refer to.
    init(of series: [BlockSeries]) {
        var lowest = Int.max
        var end = 0
        for one in series {
            let range = one.timestampColumns
            guard !range.isEmpty else { continue }
            lowest = min(lowest, range.lowerBound)
            end = max(end, range.upperBound)
        }
        guard lowest < end, end - lowest <= Self.maximumSpan else { return }
        first = lowest
        columns = [Column](repeating: Column(), count: end - lowest)
        for one in series {
            var rest = one.floatCount
            for number in one.timestampColumns {
                columns[number - first].uses += 1
                columns[number - first].count = Int32(min(rest, BlockLayout.samplesPerColumn))
                rest -= BlockLayout.samplesPerColumn
            }
        }
    }

    /// Decodes the columns that are used more than once.
    ///
    /// Columns that only one series uses are skipped, because caching them would save no decoding.
    ///
    /// A column that cannot be decoded is omitted; the error appears when a series is read.
    ///
    /// - Parameter decode: Decodes `count` timestamps of a column into `target`. It leaves `target` empty if the column
    ///   is not worth caching.
    mutating func decode(
        _ decode: (_ column: Int, _ count: Int, _ target: inout [Int64]) throws(BlockFormatError)
            -> Void
    ) {
        decoded = [[Int64]](repeating: [], count: columns.count)
        for (index, column) in columns.enumerated() where column.uses > 1 {
            let added = Int(column.count) * MemoryLayout<Int64>.stride
            guard size + added <= Self.maximumSize else { break }
            var target: [Int64] = []
            guard (try? decode(first + index, Int(column.count), &target)) != nil else { continue }
            decoded[index] = target
            if !target.isEmpty { size += added }
        }
        columns = []
        buffers = decoded.map { times in times.withUnsafeBufferPointer { $0 } }
    }

    /// The decoded timestamps of a column; nil if the column was not decoded in advance, or does not have `count`
    /// timestamps.
    func column(_ column: Int, count: Int) -> UnsafeBufferPointer<Int64>? {
        let index = column - first
        guard index >= 0, index < buffers.count, buffers[index].count == count else { return nil }
        return buffers[index]
    }
}
