internal import ChunkCoding
package import MetricsModel

/// Reads only those floats that the windows of a query need.
extension BlockSamples {
    /// Appends the floats around the times in `kept`, and summarizes the other floats for the query function.
    ///
    /// After an error the columns may be inconsistent and must be discarded.
    ///
    /// - Parameter started: To read start timestamps as well, pass the series that `floats` belongs to. Otherwise pass
    ///   nil.
    package func summarize(
        _ floats: FloatPosition,
        withStartsOf started: BlockSeries?,
        keeping kept: KeptTimes,
        _ fact: SummaryFact?,
        into columns: inout SampleColumns,
        _ omitted: inout [OmittedSamples]
    ) throws(BlockFormatError) {
        try withUnsafeTemporaryAllocation(of: Range<Int>.self, capacity: kept.capacity) {
            (ranges) throws(BlockFormatError) in
            for index in 0..<BlockLayout.columnCount(of: floats.count) {
                let count = min(
                    floats.count - index * BlockLayout.samplesPerColumn,
                    BlockLayout.samplesPerColumn
                )
                let known =
                    started == nil ? knownTimes(floats.firstTimestamps + index, count: count) : nil
                if known == nil {
                    try appendTimestamps(
                        floats.firstTimestamps + index,
                        count: count,
                        to: &columns.timestamps
                    )
                }
                if let column = started?.startColumns.dropFirst(index).first {
                    let first = columns.values.count
                    try decodeStarts(column..<column + 1, from: first, into: &columns)
                    let start = columns.startTimestamps[first]
                    guard columns.startTimestamps[first...].allSatisfy({ $0 == start })
                    else {
                        try decodeValues(
                            floats.firstValues + index,
                            count: count,
                            .all,
                            into: &columns.values
                        )
                        continue
                    }
                }
                let found = columns.timestamps.withUnsafeBufferPointer {
                    kept.find(
                        in: known ?? ColumnTimes(.init(rebasing: $0.suffix(count))),
                        into: ranges
                    )
                }
                let summarizer = ColumnSummarizer(
                    fact: fact,
                    addsUp: kept.needs.contains(.sums) && fact == .nothing,
                    kept: UnsafeBufferPointer(rebasing: ranges[..<found])
                )
                let bytes = try values.column(floats.firstValues + index)
                do throws(ChunkError) {
                    try summarizer.summarize(
                        bytes.span,
                        at: known,
                        &columns.timestamps,
                        &columns.values,
                        &omitted
                    )
                } catch {
                    throw values.damage(of: floats.firstValues + index, error)
                }
                columns.startTimestamps.removeLast(
                    max(0, columns.startTimestamps.count - columns.values.count)
                )
            }
        }
        columns.fillStarts()
    }

    /// The timestamps of a column if they are cached or evenly spaced; otherwise nil.
    ///
    /// A damaged column also gives nil; the caller gets the error when it decodes the column.
    private func knownTimes(_ column: Int, count: Int) -> ColumnTimes? {
        if let list = shared.column(column, count: count) { return ColumnTimes(list) }
        guard let bytes = try? timestamps.column(column),
            let even = try? TimestampColumn.evenTimes(bytes.span, count: count)
        else { return nil }
        return ColumnTimes(from: even.first, every: even.step, count: count)
    }

    /// Decodes a timestamp column and its value column, and appends the samples that lie in `windows`.
    func decode(
        _ timeColumn: Int,
        _ valueColumn: Int,
        _ count: Int,
        in windows: SampleWindows,
        into times: inout [Int64],
        _ floats: inout [Double]
    ) throws(BlockFormatError) {
        let capacity = min(windows.count, count)
        try withUnsafeTemporaryAllocation(of: Range<Int>.self, capacity: capacity) {
            (ranges) throws(BlockFormatError) in
            let found = try decodeTimestamps(timeColumn, count, in: windows, into: &times, ranges)
            guard found > 0 else { return }
            let valueBytes = try values.column(valueColumn)
            do throws(ChunkError) {
                try ValueColumn.decode(
                    valueBytes.span,
                    count: count,
                    only: UnsafeBufferPointer(rebasing: ranges[..<found]),
                    into: &floats
                )
            } catch {
                throw values.damage(of: valueColumn, error)
            }
        }
    }

    /// See ``TimestampColumn/decode(_:count:in:into:found:)``.
    private func decodeTimestamps(
        _ column: Int,
        _ count: Int,
        in windows: SampleWindows,
        into out: inout [Int64],
        _ found: UnsafeMutableBufferPointer<Range<Int>>
    ) throws(BlockFormatError) -> Int {
        if let known = shared.column(column, count: count) {
            let number = windows.find(in: known, into: found)
            for range in found[..<number] {
                out.append(contentsOf: UnsafeBufferPointer(rebasing: known[range]))
            }
            return number
        }
        let bytes = try timestamps.column(column)
        do throws(ChunkError) {
            return try TimestampColumn.decode(
                bytes.span,
                count: count,
                in: windows,
                into: &out,
                found: found
            )
        } catch {
            throw timestamps.damage(of: column, error)
        }
    }
}
