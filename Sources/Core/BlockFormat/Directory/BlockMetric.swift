/// One metric in the directory of a block.
public struct BlockMetric: Sendable, Hashable {
    /// The value of `__name__`; empty for series without a name.
    public var name: String { String(decoding: nameBytes, as: UTF8.self) }
    public let seriesCount: Int
    public let sampleCount: Int
    /// The labels of its series besides `__name__`, in order of name.
    public let labels: [LabelUse]
    /// The name as written; it may be invalid UTF-8.
    let nameBytes: [UInt8]
    /// The block-wide row numbers of the metric's series.
    ///
    /// A block numbers its series consecutively, sorted by metric and then by labels.
    let rows: Range<Int>

    /// One label name of a metric.
    public struct LabelUse: Sendable, Hashable {
        /// Index into ``BlockDirectory/labelNames``.
        public let name: Int
        /// The number of distinct values that the label has among the metric's series.
        public let cardinality: Int

        public init(name: Int, cardinality: Int) {
            self.name = name
            self.cardinality = cardinality
        }
    }

    init(
        name: [UInt8],
        seriesCount: Int,
        sampleCount: Int,
        labels: [LabelUse],
        rows: Range<Int>
    ) {
        nameBytes = name
        self.seriesCount = seriesCount
        self.sampleCount = sampleCount
        self.labels = labels
        self.rows = rows
    }

    /// Whether any series of the metric has the label whose name is at `index` in ``BlockDirectory/labelNames``.
    func has(labelName index: Int) -> Bool {
        labels.contains { $0.name == index }
    }
}
