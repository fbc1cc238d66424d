public import MetricsModel

/// Reads the samples of all matching series in one block.
///
/// It does no IO itself.
///
/// ```
/// var query = BlockQuery(directory: directory, matchers: matchers, seed: seed)
/// while !query.need.isEmpty { try query.supply(await fetch(query.need)) }
/// for series in query.series { try query.decode(series, into: &samples) }
/// ```
/// There are at most two rounds: label pages, then the pages with the samples of the series found. All pages of
/// the second round are in memory at once. ``BlockSelection`` and ``BlockSamples`` do the same in batches.
public struct BlockQuery: Sendable {
    private let directory: BlockDirectory
    private var selection: BlockSelection
    private var samples: BlockSamples?

    /// Begins a query.
    ///
    /// - Parameters:
    ///   - matchers: The matchers, all of which a series must pass. Without matchers all series match.
    ///   - seed: The fingerprint seed of the block's tenant.
    public init(directory: BlockDirectory, matchers: [LabelMatcher], seed: TenantSeed) {
        self.directory = directory
        selection = BlockSelection(directory: directory, matchers: matchers, seed: seed)
    }

    /// The byte ranges of the body to supply next, ascending; empty when the query is complete.
    public var need: [Range<Int>] { samples?.need ?? selection.need }

    /// The selected series, in the order of the block; empty until the first round is complete.
    public var series: [BlockSeries] { selection.series }

    /// Continues the query with the bytes that ``need`` asked for.
    ///
    /// If it throws, the query is unchanged.
    ///
    /// - Parameter bytes: The bytes of ``need``, in the same order. Not trusted.
    public mutating func supply(_ bytes: [[UInt8]]) throws(BlockFormatError) {
        if samples != nil {
            try samples?.supply(bytes)
            return
        }
        var next = selection
        try next.supply(bytes)
        samples = try BlockSamples(directory: directory, series: next.series)
        selection = next
    }

    /// Appends the floats of one of ``series`` to both arrays.
    ///
    /// After an error the arrays are unchanged.
    public func decode(
        _ series: BlockSeries,
        into timestamps: inout [Int64],
        _ values: inout [Double]
    ) throws(BlockFormatError) {
        guard let samples else {
            throw .missingColumn(.values, column: series.valueColumns.lowerBound)
        }
        try samples.decode(series, into: &timestamps, &values)
    }

    /// Appends the samples of one of ``series``, of any kind, to the columns.
    ///
    /// After an error the columns are unchanged.
    public func decode(
        _ series: BlockSeries,
        into columns: inout SampleColumns
    ) throws(BlockFormatError) {
        guard let samples else {
            throw .missingColumn(.values, column: series.valueColumns.lowerBound)
        }
        try samples.decode(series, into: &columns)
    }
}
