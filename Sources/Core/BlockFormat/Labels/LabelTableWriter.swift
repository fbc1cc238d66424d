internal import MetricsModel

/// Writes rows of one metric as a label table, with a dictionary-encoded column for each label name.
enum LabelTableWriter {
    /// The data that a label table stores for one series.
    struct Row {
        /// The labels, ordered by ascending name, without `__name__`.
        let labels: [LabelSymbols.Label]
        let floatCount: Int
        /// The number in the block of the series' first timestamp column; 0 if it has no floats.
        let firstTimestampColumn: Int
        let hasStarts: Bool
        let histogramCount: Int
        let histogramChunkCount: Int
    }

    /// Whether the table of these rows would be large and nearly empty.
    ///
    /// A table has a cell for each combination of a row and a label name. If label names contain IDs, each name occurs
    /// in few rows, and most cells are empty.
    static func isSparse(_ rows: ArraySlice<Row>) -> Bool {
        let labelCount = rows.reduce(0) { $0 + $1.labels.count }
        let maximumCells = max(smallTableCells, labelCount * cellsPerLabel)
        var names: Set<Int> = []
        var previous: [LabelSymbols.Label] = []
        for row in rows where !row.labels.elementsEqual(previous, by: { $0.name == $1.name }) {
            for label in row.labels { names.insert(label.name) }
            if names.count * rows.count > maximumCells { return true }
            previous = row.labels
        }
        return false
    }

    /// A table with no more cells than this is never sparse.
    private static let smallTableCells = 1 << 14
    /// The maximum ratio of a table's cells to the total number of labels in its rows.
    ///
    /// A table that exceeds this ratio is sparse if it also has more than ``smallTableCells`` cells.
    private static let cellsPerLabel = 32

    /// Encodes the rows as one table.
    ///
    /// | Field | Occurs |
    /// | --- | --- |
    /// | Metric, row count, size of the remaining bytes | Once |
    /// | Float counts | One per row |
    /// | First timestamp columns | One per row |
    /// | The fields of ``OtherSampleSummary`` (since version 2) | One list per field, with an entry per row |
    /// | Number of label columns | Once |
    /// | Label columns | One per label name |
    static func encode(
        _ rows: ArraySlice<Row>,
        metric: Int,
        symbols: LabelSymbols,
        version: UInt8
    ) -> [UInt8] {
        var rest: [UInt8] = []
        for row in rows { rest.appendVarint(row.floatCount) }
        for row in rows { rest.appendVarint(row.firstTimestampColumn) }
        if version > BlockLayout.floatsVersion {
            for row in rows { rest.appendVarint(row.hasStarts ? 1 : 0) }
            for row in rows { rest.appendVarint(row.histogramCount) }
            for row in rows { rest.appendVarint(row.histogramChunkCount) }
        }
        var columns: [Int: [Int]] = [:]
        for (index, row) in rows.enumerated() {
            for label in row.labels {
                columns[label.name, default: Array(repeating: -1, count: rows.count)][index] =
                    label.value
            }
        }
        rest.appendVarint(columns.count)
        for (name, values) in columns.sorted(by: { $0.key < $1.key }) {
            rest.appendVarint(name)
            append(values, name: name, symbols: symbols, to: &rest)
        }
        var table: [UInt8] = []
        table.reserveCapacity(rest.count + 16)
        table.appendVarint(metric)
        table.appendVarint(rows.count)
        table.appendVarint(rest.count)
        return table + rest
    }

    /// Appends one label column: its distinct values, followed by the index of each row's value.
    ///
    /// The indexes count from 1; 0 means that the row does not have the label.
    ///
    /// - Parameter values: The value of each row as numbered by `symbols`; -1 if it has none.
    private static func append(
        _ values: [Int],
        name: Int,
        symbols: LabelSymbols,
        to out: inout [UInt8]
    ) {
        var numbers: [Int: Int] = [:]
        var previous = -1
        for value in values where value != previous {
            if value >= 0 { numbers[value] = 0 }
            previous = value
        }
        let dictionary = numbers.keys
            .map { ($0, symbols.value(of: LabelSymbols.Label(name: name, value: $0))) }
            .sorted { $0.1.lexicographicallyPrecedes($1.1) }
        for (index, value) in dictionary.enumerated() { numbers[value.0] = index + 1 }
        out.appendVarint(dictionary.count)
        for value in dictionary { out.appendVarint(value.1.count) }
        for value in dictionary { out.append(contentsOf: value.1) }
        let isSame = values.allSatisfy { $0 == values[0] }
        let width = isSame ? 0 : dictionary.count <= UInt8.max ? 1 : 2
        out.append(UInt8(width))
        guard !isSame else {
            out.appendVarint(numbers[values[0]] ?? 0)
            return
        }
        previous = -1
        var number = 0
        for value in values {
            if value != previous { number = value < 0 ? 0 : numbers[value] ?? 0 }
            previous = value
            out.append(UInt8(truncatingIfNeeded: number))
            // A table has at most 4096 rows, so two bytes are enough.
            if width == 2 { out.append(UInt8(truncatingIfNeeded: number >> 8)) }
        }
    }
}

/// Writes label tables into pages.
///
/// | Field of a page | Encoding |
/// | --- | --- |
/// | First row, first value column | Varints |
/// | First start column, first histogram chunk (since version 2) | Varints |
/// | Table count | Varint |
/// | Tables | See ``LabelTableWriter`` |
struct LabelPageWriter {
    private(set) var pages = PageWriter()
    private let version: UInt8
    private var tables: [UInt8] = []
    private var tableCount = 0
    private var rowCount = 0
    private var firstRow = 0
    /// The column counts of the open page (`columns`) and of all pages before it (`firstColumns`).
    private var columns = ColumnCounts()
    private var firstColumns = ColumnCounts()

    init(version: UInt8) { self.version = version }

    /// Appends the rows as a table, or as several tables if a single one would be sparse or would not fit into a page.
    mutating func append(
        _ rows: ArraySlice<LabelTableWriter.Row>,
        metric: Int,
        symbols: LabelSymbols,
        with compressor: borrowing PageCompressor
    ) throws(BlockBuildError) {
        let table =
            LabelTableWriter.isSparse(rows)
            ? nil
            : LabelTableWriter.encode(
                rows,
                metric: metric,
                symbols: symbols,
                version: version
            )
        let limit = BlockLayout.pageMaximumSize - BlockLayout.pageTargetSize - 64
        guard let table, table.count <= limit else {
            if let table, rows.count == 1 { throw .labelsTooLarge(size: table.count, limit: limit) }
            let middle = rows.startIndex + rows.count / 2
            try append(rows[..<middle], metric: metric, symbols: symbols, with: compressor)
            try append(rows[middle...], metric: metric, symbols: symbols, with: compressor)
            return
        }
        tables.append(contentsOf: table)
        tableCount += 1
        rowCount += rows.count
        for row in rows { columns.add(row) }
        if tables.count >= BlockLayout.pageTargetSize { try finish(with: compressor) }
    }

    /// Closes the open page, if it has any tables.
    mutating func finish(with compressor: borrowing PageCompressor) throws(BlockBuildError) {
        guard tableCount > 0 else { return }
        var page: [UInt8] = []
        page.appendVarint(firstRow)
        page.appendVarint(firstColumns.values)
        if version > BlockLayout.floatsVersion {
            page.appendVarint(firstColumns.starts)
            page.appendVarint(firstColumns.histograms)
        }
        page.appendVarint(tableCount)
        page.append(contentsOf: tables)
        try pages.append(page, itemCount: rowCount, with: compressor)
        firstRow += rowCount
        firstColumns.add(columns)
        tables.removeAll(keepingCapacity: true)
        (tableCount, rowCount, columns) = (0, 0, ColumnCounts())
    }

    /// The number of value columns, start timestamp columns and histogram chunks that a set of rows has.
    private struct ColumnCounts {
        private(set) var values = 0
        private(set) var starts = 0
        private(set) var histograms = 0

        mutating func add(_ row: LabelTableWriter.Row) {
            let count = BlockLayout.columnCount(of: row.floatCount)
            values += count
            if row.hasStarts { starts += count }
            histograms += row.histogramChunkCount
        }

        mutating func add(_ other: ColumnCounts) {
            values += other.values
            starts += other.starts
            histograms += other.histograms
        }
    }
}
