internal import ChunkCoding
internal import MetricsModel

/// Makes the summary of a column of values for the edges of one query.
struct ColumnSummarizer {
    /// nil if the reader needs to know nothing of omitted samples.
    let fact: SummaryFact?
    let addsUp: Bool
    /// The indexes of the samples to keep; see ``KeptTimes/find(in:into:)``.
    let kept: UnsafeBufferPointer<Range<Int>>

    /// What takes the place of the samples between two kept ones.
    private struct Replacement {
        /// The value of one sample that stands for them.
        var value: Double?
        var pairCount = 0
    }

    /// Appends the kept values, and removes the other timestamps.
    ///
    /// - Parameter timestamps: End with all timestamps of the column.
    func summarize(
        _ bytes: Span<UInt8>,
        _ timestamps: inout [Int64],
        _ values: inout [Double],
        _ omitted: inout [OmittedSamples]
    ) throws(ChunkError) {
        let (start, count) = (values.count, timestamps.count - values.count)
        // Of a column that never falls, the kept values tell the resets and the extremes.
        var hasOnlyKept = false
        if !addsUp, fact != .changes, !ValueColumn.mayHaveMarkers(bytes) {
            let needsRising = (fact ?? .nothing) != .nothing
            hasOnlyKept = try ValueColumn.decode(
                bytes,
                count: count,
                only: kept,
                ifRising: needsRising,
                into: &values
            )
        }
        if !hasOnlyKept { try ValueColumn.decode(bytes, count: count, into: &values) }
        let keptCount = timestamps.withUnsafeMutableBufferPointer { times in
            values.withUnsafeMutableBufferPointer { values in
                compact(
                    .init(rebasing: times[start...]),
                    hasOnlyKept ? nil : .init(rebasing: values[start...]),
                    &omitted
                )
            }
        }
        timestamps.removeLast(count - keptCount)
        values.removeLast(values.count - timestamps.count)
    }

    /// Moves the samples that stay to the front, and returns their number.
    ///
    /// - Parameter values: nil if every run may be omitted, and only the kept values were decoded.
    private func compact(
        _ times: UnsafeMutableBufferPointer<Int64>,
        _ values: UnsafeMutableBufferPointer<Double>?,
        _ omitted: inout [OmittedSamples]
    ) -> Int {
        var (read, written) = (0, 0)
        for range in kept {
            let run = read..<range.lowerBound
            if !run.isEmpty, let replacement = replacement(of: run, in: values) {
                var entry = OmittedSamples(
                    after: times[written - 1],
                    count: run.count,
                    pairCount: replacement.pairCount
                )
                if let value = replacement.value {
                    times[written] = entry.after + 1
                    values?[written] = value
                    (written, entry.count) = (written + 1, run.count - 1)
                }
                if fact != nil { omitted.append(entry) }
                read = range.lowerBound
            }
            for index in read..<range.upperBound where read != written {
                times[written + index - read] = times[index]
                if let values { values[written + index - read] = values[index] }
            }
            (written, read) = (written + range.upperBound - read, range.upperBound)
        }
        return written
    }

    /// nil if the samples have to stay.
    private func replacement(
        of run: Range<Int>,
        in values: UnsafeMutableBufferPointer<Double>?
    ) -> Replacement? {
        guard let values = values.map({ UnsafeBufferPointer($0) }) else { return Replacement() }
        // If one of the kept neighbours is a staleness marker, a window may begin or end with an omitted sample.
        guard !values[run.lowerBound - 1].isNaN, !values[run.upperBound].isNaN,
            !values[run.upperBound + 1].isNaN
        else { return nil }
        if addsUp {
            return UnsafeBufferPointer(rebasing: values[run]).exactSum.map {
                Replacement(value: $0)
            }
        }
        var (rising, numbers) = (0, 0)
        for index in run.lowerBound..<run.upperBound + 1 {
            rising &+= values[index] >= values[index &- 1] ? 1 : 0
            numbers &+= values[index] == values[index] ? 1 : 0
        }
        guard numbers > run.count else { return nil }
        func facts() -> OmittedFacts { OmittedFacts(values[run.lowerBound - 1...run.upperBound]) }
        switch fact ?? .nothing {
        case .nothing: return Replacement()
        case .counter: return rising > run.count ? Replacement() : nil
        case .changes: return Replacement(pairCount: facts().changes)
        case .resets: return Replacement(pairCount: facts().resets)
        case .minimum: return Replacement(value: values[run].min())
        case .maximum:
            return Replacement(value: values[run].reduce(-.infinity) { $1 > $0 ? $1 : $0 })
        }
    }
}

extension UnsafeBufferPointer<Double> {
    /// The sum of a column's values, if all are whole numbers from 0 to below 2^40.
    ///
    /// The loop has no branches, so that the compiler can add several values at a time.
    fileprivate var exactSum: Double? {
        // The lowest bits of a sum with this number are those of the rounded value.
        let shift = 0x1p52
        var (sum, faults): (UInt64, UInt64) = (0, 0)
        for value in self {
            let whole = (value + shift).bitPattern ^ shift.bitPattern
            faults |= whole &>> 40 | ((value + shift - shift).bitPattern ^ value.bitPattern)
            sum &+= whole
        }
        return faults == 0 ? Double(sum) : nil
    }
}
