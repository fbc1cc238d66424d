internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel

/// The matching series of one block, with the pages that hold their samples.
///
/// This is a class because threads that read series from a struct would retain and release each of its members again
/// and again.
final class StoredSelection: Sendable {
    let location: LocatedBlock
    let series: [BlockSeries]
    /// The label tables of the series.
    let tables: BlockTables
    /// Nil before any were loaded.
    private let samples: BlockSamples?
    /// Where the samples of series are that have nothing but plain floats; nil for the others.
    private let floats: [FloatPosition?]

    var block: BlockRecord { location.record }

    init(block: LocatedBlock, selection: BlockSelection) {
        location = block
        series = selection.series
        tables = selection.tables
        samples = nil
        floats = []
    }

    /// Some series of a block without samples.
    ///
    /// - Parameter tables: The label tables of the series; empty if only their labels are needed.
    init(block: LocatedBlock, series: [BlockSeries], tables: BlockTables) {
        location = block
        self.series = series
        self.tables = tables
        samples = nil
        floats = []
    }

    /// The same series with samples.
    init(_ other: StoredSelection, samples: BlockSamples) {
        location = other.location
        series = other.series
        tables = other.tables
        self.samples = samples
        floats = series.map { $0.isPlain ? $0.floats : nil }
    }

    /// Lets the waits for the memory of some series overlap: they are not read in the order of the block.
    func prefetch(_ indices: some Collection<Int>) {
        for index in indices {
            floats.prefetch(index)
            series.prefetch(index)
        }
        for index in indices {
            if let floats = floats[index] { samples?.prefetch(floats) }
        }
    }

    /// Appends the samples of a series.
    ///
    /// - Parameter windows: If there are any, floats outside of them may be left out.
    /// - Throws: ``QueryError/damaged(_:)``, ``QueryError/cancelled``.
    func decode(
        _ index: Int,
        _ needed: NeededValues,
        in windows: SampleWindows? = nil,
        isCancelled: () -> Bool = { false },
        into columns: inout SampleColumns
    ) throws {
        guard let samples else {
            preconditionFailure("the samples of series \(index) are not loaded")
        }
        do throws(BlockFormatError) {
            if let floats = floats[index] {
                try samples.decode(
                    floats,
                    needed: needed,
                    in: windows,
                    isCancelled: isCancelled,
                    into: &columns.timestamps,
                    &columns.values
                )
                return columns.fillStarts()
            }
            try samples.decode(
                series[index],
                needed: needed,
                isCancelled: isCancelled,
                into: &columns
            )
        } catch {
            if error == .cancelled { throw QueryError.cancelled }
            throw QueryError.damaged("block \(block.id) of tenant \(block.tenant): \(error)")
        }
    }
}
