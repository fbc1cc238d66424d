public import MetricsModel

/// Builds the labels of many series, one after another.
///
/// This is much faster than ``BlockSeries/labels`` if each series is next to the previous one in the block.
public struct BlockSeriesLabels {
    private var keys: RowKeys?

    public init() {}

    public mutating func labels(of series: BlockSeries) -> Labels {
        var keys =
            keys.take().flatMap { $0.table === series.table ? $0 : nil }
            ?? RowKeys(of: series.table)
        let key = keys.withKey(of: series.tableRow) { [UInt8]($0) }
        self.keys = keys
        return Labels(unchecked: key)
    }
}
