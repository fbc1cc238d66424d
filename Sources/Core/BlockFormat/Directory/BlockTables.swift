public import MetricsModel

/// The label tables that contain the series of a selection.
public struct BlockTables: Sendable {
    private var tables: [LabelTable] = []

    init() {}

    var count: Int { tables.count }

    /// Adds a table, and returns its number.
    mutating func append(_ table: LabelTable) -> Int {
        tables.append(table)
        return tables.count - 1
    }

    /// Whether any series may have a label with one of the given names, not counting `__name__`.
    public func hasLabels(in names: LabelNameSet) -> Bool {
        tables.contains { $0.hasColumn(in: names) }
    }

    /// Prepares to write series keys without the labels that a projection drops.
    public func keys(_ projection: LabelProjection) -> BlockSeriesKeys {
        BlockSeriesKeys(parts: tables.map { $0.parts(of: projection) })
    }
}

/// Writes the keys of a block's series without the labels that a projection drops.
///
/// Label names are examined once for each table, so the work for each series depends only on the labels that remain.
public struct BlockSeriesKeys: Sendable {
    /// For each table, the labels that the projection keeps.
    let parts: [[LabelTable.KeyPart]]

    /// Appends to `key` the canonical key of a series, built only from the labels that the projection keeps.
    public func append(_ series: BlockSeries, to key: inout [UInt8]) {
        series.append(parts[series.tableNumber], to: &key)
    }
}
