public import MetricsModel

/// A series of a block that matches a selector, with the positions of its samples.
public struct BlockSeries: Sendable {
    /// The label table that contains the series.
    let table: LabelTable
    let tableRow: Int
    /// The index of ``table`` in the selection's ``BlockTables``.
    let tableNumber: Int
    /// The series' fingerprint within the tenant.
    public let fingerprint: Fingerprint

    init(_ table: LabelTable, number: Int, row: Int, _ fingerprint: Fingerprint) {
        self.table = table
        tableNumber = number
        tableRow = row
        self.fingerprint = fingerprint
    }

    /// The series' labels, which are built on each access, in less than 1 µs.
    public var labels: Labels { table.labels(of: tableRow) }

    /// Calls the body with the metric name, which is empty if the series has no `__name__` label.
    public func withName(_ body: (UnsafeBufferPointer<UInt8>) -> Void) {
        table.metricName.withUnsafeBufferPointer(body)
    }

    /// Appends the labels that `parts` selects to `key`.
    func append(_ parts: [LabelTable.KeyPart], to key: inout [UInt8]) {
        table.append(tableRow, parts, to: &key)
    }
    /// The value of `__name__`; empty for series without it.
    var metricName: [UInt8] { table.metricName }

    /// The number of samples of all kinds.
    public var sampleCount: Int { floatCount + histogramCount }

    public var floatCount: Int { table.floatCounts[tableRow] }

    public var histogramCount: Int { others.histogramCount }

    /// The number of value columns and histogram chunks that hold the series' samples.
    public var chunkCount: Int { valueColumns.count + histogramChunks.count }

    /// The series' row in the block, which is also its index in the result of ``BlockDirectory/digests(in:)``.
    public var row: Int { table.firstRow + tableRow }

    /// The position of the series' float samples in the block.
    public var floats: FloatPosition { table.floats(of: tableRow) }

    /// Whether all samples of the series are floats without start timestamps.
    public var isPlain: Bool { startColumns.isEmpty && histogramCount == 0 }

    /// The block-wide numbers of the columns that hold the series' timestamps.
    var timestampColumns: Range<Int> { floats.timestampColumns }

    /// The block-wide numbers of the columns that hold the series' values.
    var valueColumns: Range<Int> { floats.valueColumns }

    /// The block-wide numbers of the columns that hold the start timestamps of the series' floats; empty if no float
    /// has one.
    var startColumns: Range<Int> { others.startColumns }

    /// The block-wide numbers of the chunks that hold the series' histograms.
    var histogramChunks: Range<Int> { others.histogramChunks }

    private var others: OtherSampleSummary {
        table.others.isEmpty ? OtherSampleSummary() : table.others[tableRow]
    }
}

/// The block-wide numbers of the columns that hold a series' floats.
///
/// Unlike ``BlockSeries``, this type holds no object references, so concurrent readers do not contend on reference
/// counts.
public struct FloatPosition: Sendable {
    package let count: Int
    let firstTimestamps: Int
    let firstValues: Int

    var timestampColumns: Range<Int> { columns(from: firstTimestamps) }

    var valueColumns: Range<Int> { columns(from: firstValues) }

    private func columns(from first: Int) -> Range<Int> {
        first..<first + BlockLayout.columnCount(of: count)
    }
}
