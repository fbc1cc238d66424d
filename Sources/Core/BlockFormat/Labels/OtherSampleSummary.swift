/// Describes the histograms and start timestamps of one row of a label table.
struct OtherSampleSummary: Sendable {
    /// The block-wide numbers of the columns that hold the start timestamps of the row's floats; empty if no float has
    /// one.
    var startColumns = 0..<0
    var histogramCount = 0
    /// The block-wide numbers of the chunks that hold the row's histograms.
    var histogramChunks = 0..<0

    /// Reads each row's start timestamp flag, histogram count and histogram chunk count.
    ///
    /// - Parameter place: The block-wide numbers of the table's first start timestamp column and first histogram chunk.
    ///   The call advances them to the next table.
    /// - Returns: An empty array if all rows have only plain floats, which saves memory.
    static func read(
        _ fields: inout PageReader,
        floatCounts: [Int],
        place: inout LabelTable.Place
    ) throws(BlockFormatError) -> [OtherSampleSummary] {
        var others = [OtherSampleSummary](repeating: OtherSampleSummary(), count: floatCounts.count)
        for row in others.indices {
            let mostStarts = floatCounts[row] > 0 ? 1 : 0
            let first = place.startColumn
            if try fields.number(.startFlag, in: 0...mostStarts) == 1 {
                place.startColumn += BlockLayout.columnCount(of: floatCounts[row])
            }
            others[row].startColumns = first..<place.startColumn
        }
        for row in others.indices {
            let fewest = floatCounts[row] > 0 ? 0 : 1
            let most = BlockLayout.maximumSamplesPerSeries
            others[row].histogramCount = try fields.number(.sampleCount, in: fewest...most)
        }
        for row in others.indices {
            let count = others[row].histogramCount
            let first = place.histogramChunk
            place.histogramChunk += try fields.number(.chunkCount, in: min(count, 1)...count)
            others[row].histogramChunks = first..<place.histogramChunk
        }
        return others.allSatisfy { $0.startColumns.isEmpty && $0.histogramCount == 0 } ? [] : others
    }
}
