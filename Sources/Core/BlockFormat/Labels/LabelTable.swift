internal import MetricsModel
internal import Synchronization

/// One label table of a page: rows of one metric, with a dictionary-encoded column for each label name.
final class LabelTable: Sendable {
    /// Index into ``BlockDirectory/metrics``.
    let metric: Int
    /// The block-wide row number of the table's first row.
    let firstRow: Int
    /// The number of floats in each row, which can be 0 only in blocks of version 2 or later.
    let floatCounts: [Int]
    /// For each row, the block-wide number of its first timestamp column.
    let timestampColumns: [Int]
    /// For each row, the block-wide number of its first value column.
    let valueColumns: [Int]
    /// The positions of each row's histograms and start timestamps; empty if all rows have only plain floats.
    let others: [OtherSampleSummary]
    /// The label columns, ordered by ascending name.
    let columns: [LabelColumn]
    /// The value of `__name__`; empty for series without it.
    let metricName: [UInt8]
    /// The index of the first column whose label is sorted after `__name__`.
    private let columnsBehindName: Int
    /// The directory's label names.
    let labelNames: [[UInt8]]
    /// The fingerprints that were computed so far, by row; empty until the first one is needed.
    private let fingerprints = Mutex<[Fingerprint?]>([])

    var rowCount: Int { floatCounts.count }

    /// The approximate size of the table in memory, in bytes.
    ///
    /// The size excludes the page's bytes, and includes the fingerprints that may be computed later.
    let size: Int
    /// The bytes in memory for each row: three numbers and a fingerprint.
    static let rowSize = 3 * 8 + MemoryLayout<Fingerprint?>.stride

    /// Reads a table, including its label columns.
    ///
    /// - Parameters:
    ///   - reader: The page's reader, positioned at the start of the table. The call advances it to the end of the
    ///     table.
    ///   - place: The block-wide numbers of the table's first row, first columns and first histogram chunk. The call
    ///     advances them to the next table.
    init(
        _ reader: inout PageReader,
        place: inout Place,
        directory: BlockDirectory,
        page: BlockPage
    ) throws(BlockFormatError) {
        let location = reader.location
        let metric = try reader.number(.metricIndex, in: 0...Int(UInt32.max))
        guard directory.metrics.indices.contains(metric) else {
            throw .invalidField(location, .metricIndex, found: UInt64(metric))
        }
        let rowCount = try reader.count(.rowCount, ofAtLeast: 2)
        let rows = directory.metrics[metric].rows
        guard rowCount > 0, place.row >= rows.lowerBound, place.row + rowCount <= rows.upperBound
        else { throw .invalidField(location, .rowCount, found: UInt64(rowCount)) }
        let body = try reader.sized(.tableSize)
        var fields = PageReader(
            reader.bytes,
            within: body,
            section: .labels,
            page: page.index
        )
        var floatCounts: [Int] = []
        var valueColumns: [Int] = []
        floatCounts.reserveCapacity(rowCount)
        valueColumns.reserveCapacity(rowCount)
        firstRow = place.row
        let hasOthers = directory.version > BlockLayout.floatsVersion
        let fewest = hasOthers ? 0 : 1
        for _ in 0..<rowCount {
            let count = try fields.number(
                .sampleCount,
                in: fewest...BlockLayout.maximumSamplesPerSeries
            )
            floatCounts.append(count)
            valueColumns.append(place.valueColumn)
            place.valueColumn += BlockLayout.columnCount(of: count)
        }
        place.row += rowCount
        var timestampColumns: [Int] = []
        timestampColumns.reserveCapacity(rowCount)
        for _ in 0..<rowCount {
            timestampColumns.append(try fields.number(.firstColumn, in: 0...Int(UInt32.max)))
        }
        self.metric = metric
        self.floatCounts = floatCounts
        self.valueColumns = valueColumns
        self.timestampColumns = timestampColumns
        others =
            hasOthers
            ? try OtherSampleSummary.read(&fields, floatCounts: floatCounts, place: &place) : []
        columns = try Self.columns(&fields, rowCount: rowCount, directory: directory)
        metricName = directory.metrics[metric].nameBytes
        let names = directory.labelNameBytes
        labelNames = names
        columnsBehindName =
            columns.firstIndex { Self.metricLabel.lexicographicallyPrecedes(names[$0.name]) }
            ?? columns.count
        let rowsSize =
            rowCount * Self.rowSize + others.count * MemoryLayout<OtherSampleSummary>.stride
        size = columns.reduce(320 + rowsSize) { $0 + 80 + 16 * $1.valueCount }
    }

    private static func columns(
        _ fields: inout PageReader,
        rowCount: Int,
        directory: BlockDirectory
    ) throws(BlockFormatError) -> [LabelColumn] {
        let count = try fields.count(.columnCount, ofAtLeast: 3)
        var columns: [LabelColumn] = []
        columns.reserveCapacity(count)
        for _ in 0..<count {
            let location = fields.location
            let column = try LabelColumn(&fields, rowCount: rowCount)
            guard column.name > (columns.last?.name ?? -1),
                column.name < directory.labelNameBytes.count
            else {
                throw .invalidField(location, .labelNameIndex, found: UInt64(column.name))
            }
            columns.append(column)
        }
        try fields.finish()
        return columns
    }

    func floats(of row: Int) -> FloatPosition {
        FloatPosition(
            count: floatCounts[row],
            firstTimestamps: timestampColumns[row],
            firstValues: valueColumns[row]
        )
    }

    func column(named name: Int) -> LabelColumn? {
        columns.first { $0.name == name }
    }

    /// The rows, counted from 0 in this table, whose labels pass all tests.
    func rows(passing tests: [LabelTest]) -> [Int] {
        var passing = [Bool](repeating: true, count: rowCount)
        for test in tests {
            guard let column = test.name.flatMap({ column(named: $0) }) else {
                guard test.matcher.matchesEmpty else { return [] }
                continue
            }
            let verdicts = column.verdicts(of: test.matcher)
            guard verdicts.contains(true) else { return [] }
            guard verdicts.contains(false) else { continue }
            for row in 0..<rowCount where !verdicts[column.index(of: row)] { passing[row] = false }
        }
        return passing.indices.filter { passing[$0] }
    }

    /// Builds the labels of one row.
    func labels(of row: Int) -> Labels {
        var key: [UInt8] = []
        key.reserveCapacity(256)
        append(row, to: &key)
        return Labels(unchecked: key)
    }

    /// Returns the fingerprints of the given rows, and caches them for later calls.
    func fingerprints(of rows: [Int], seed: TenantSeed) -> [Fingerprint] {
        fingerprints.withLock { known in
            if known.isEmpty { known = [Fingerprint?](repeating: nil, count: rowCount) }
            if rows.contains(where: { known[$0] == nil }) {
                var keys = RowKeys(of: self)
                for row in rows where known[row] == nil {
                    known[row] = keys.withKey(of: row) { Fingerprint(seed: seed, key: $0) }
                }
            }
            return [Fingerprint](capacity: rows.count) { found in
                for row in rows {
                    if let fingerprint = known[row] { found.append(fingerprint) }
                }
            }
        }
    }

    /// Appends the canonical key of one row to `key`.
    private func append(_ row: Int, to key: inout [UInt8]) {
        for column in columns[..<columnsBehindName] { append(row, column, to: &key) }
        if !metricName.isEmpty { Self.append(Self.metricLabel, metricName[...], to: &key) }
        for column in columns[columnsBehindName...] { append(row, column, to: &key) }
    }

    private func append(_ row: Int, _ column: LabelColumn, to key: inout [UInt8]) {
        let index = column.index(of: row)
        guard index > 0 else { return }
        Self.append(labelNames[column.name], column.value(index), to: &key)
    }

    /// All labels of the table, including `__name__`, in the order of a series key.
    var parts: [KeyPart] {
        var parts = columns.indices.map(KeyPart.column)
        if !metricName.isEmpty { parts.insert(.metricName, at: columnsBehindName) }
        return parts
    }

    /// The labels that a projection keeps.
    func parts(of projection: LabelProjection) -> [KeyPart] {
        parts.filter { part in
            let name =
                if case .column(let index) = part { labelNames[columns[index].name] } else {
                    Self.metricLabel
                }
            return name.withUnsafeBufferPointer { projection.remains($0) }
        }
    }

    /// Appends to `key` those labels of one row that are listed in `parts`.
    func append(_ row: Int, _ parts: [KeyPart], to key: inout [UInt8]) {
        for part in parts { append(row, part, to: &key) }
    }

    /// Appends one label, if the row has it.
    func append(_ row: Int, _ part: KeyPart, to key: inout [UInt8]) {
        switch part {
        case .metricName: Self.append(Self.metricLabel, metricName[...], to: &key)
        case .column(let index): append(row, columns[index], to: &key)
        }
    }

    /// Whether the table has a column for any of the given label names.
    func hasColumn(in names: LabelNameSet) -> Bool {
        columns.contains { column in
            labelNames[column.name].withUnsafeBufferPointer { names.contains($0) }
        }
    }

    /// A label that is part of a key.
    enum KeyPart: Sendable {
        case metricName
        /// Index into ``columns``.
        case column(Int)
    }

    private static let metricLabel = Array(Labels.metricName.utf8)

    private static func append(_ name: [UInt8], _ value: ArraySlice<UInt8>, to key: inout [UInt8]) {
        name.withUnsafeBufferPointer { name in
            value.withUnsafeBufferPointer { SeriesKey.append(name: name, value: $0, to: &key) }
        }
    }

    /// The block-wide numbers of the row, columns and histogram chunk at which the next table begins.
    struct Place {
        var row: Int
        var valueColumn: Int
        var startColumn = 0
        var histogramChunk = 0
    }
}

/// A matcher for a label other than `__name__`, together with the index of that label's name in the block.
struct LabelTest: Sendable {
    let matcher: LabelMatcher
    /// The index of the matcher's label name in ``BlockDirectory/labelNames``; nil if the block does not list the name.
    let name: Int?
}
