internal import ChunkCoding
internal import MetricsModel

/// Summarizes a column of values, keeping the samples around the window boundaries of one query.
struct ColumnSummarizer {
    /// The information that the query function needs about omitted samples; nil if it needs none.
    let fact: SummaryFact?
    let addsUp: Bool
    /// The index ranges of the samples to keep; see ``KeptTimes/find(in:into:)``.
    let kept: UnsafeBufferPointer<Range<Int>>

    /// What replaces a run of omitted samples between two kept samples.
    private struct Replacement {
        /// The value of a single sample that replaces the run: its sum, minimum or maximum; nil if none is needed.
        var value: Double?
        var pairCount = 0
    }

    /// The number of samples in each piece of a run that has been split.
    ///
    /// If a run of samples cannot be omitted as a whole, the summarizer splits it into pieces and tries to omit each
    /// piece.
    private static let pieceLength = 128

    /// Decodes a value column, appends the samples to keep, and records the runs of other samples in `omitted`.
    ///
    /// - Parameter known: The timestamps of the column; nil if the caller has already appended them to `timestamps`.
    func summarize(
        _ bytes: Span<UInt8>,
        at known: ColumnTimes?,
        _ timestamps: inout [Int64],
        _ values: inout [Double],
        _ omitted: inout [OmittedSamples]
    ) throws(ChunkError) {
        let (start, count) = (values.count, known?.count ?? timestamps.count - values.count)
        // Try to decode only the kept values. If the query function needs resets, minima or maxima, the kept values are
        // enough only for a column that never decreases. In such a column, the omitted samples cannot change the
        // result.
        var hasOnlyKept = false
        if !addsUp, fact != .changes {
            let needsRising = (fact ?? .nothing) != .nothing
            hasOnlyKept = try ValueColumn.decodeQuickly(
                bytes,
                count: count,
                only: kept,
                ifRising: needsRising,
                into: &values
            )
        }
        if !hasOnlyKept { try ValueColumn.decode(bytes, count: count, into: &values) }
        if known != nil {
            timestamps.append(contentsOf: repeatElement(0, count: values.count - start))
        }
        let keptCount = timestamps.withUnsafeMutableBufferPointer { times in
            values.withUnsafeMutableBufferPointer { values in
                compact(
                    known ?? ColumnTimes(.init(rebasing: times[start...])),
                    into: .init(rebasing: times[start...]),
                    hasOnlyKept ? nil : .init(rebasing: values[start...]),
                    &omitted
                )
            }
        }
        timestamps.removeLast(timestamps.count - start - keptCount)
        values.removeLast(values.count - timestamps.count)
    }

    /// Moves the samples that are not omitted to the front of the buffers, and returns their number.
    ///
    /// - Parameter values: All values of the column; nil if only the kept values were decoded, in which case all other
    ///   samples are omitted.
    private func compact(
        _ all: ColumnTimes,
        into times: UnsafeMutableBufferPointer<Int64>,
        _ values: UnsafeMutableBufferPointer<Double>?,
        _ omitted: inout [OmittedSamples]
    ) -> Int {
        var (read, written) = (0, 0)
        func keep(upTo end: Int) {
            let (first, shift) = (read, read - written)
            for index in first..<end { times[index &- shift] = all[index] }
            if let values, shift > 0 {
                for index in first..<end { values[index &- shift] = values[index] }
            }
            (read, written) = (end, end - shift)
        }
        func omit(upTo end: Int) -> Bool {
            guard let replacement = replacement(of: read..<end, in: values) else { return false }
            var entry = OmittedSamples(
                after: times[written - 1],
                count: end - read,
                pairCount: replacement.pairCount
            )
            if let value = replacement.value {
                times[written] = entry.after + 1
                values?[written] = value
                (written, entry.count) = (written + 1, entry.count - 1)
            }
            if fact != nil { omitted.append(entry) }
            read = end
            return true
        }
        for range in kept {
            if read < range.lowerBound, !omit(upTo: range.lowerBound) {
                while case let end = read + Self.pieceLength, end + 2 <= range.lowerBound {
                    _ = omit(upTo: end)
                    keep(upTo: end + 2)
                }
            }
            keep(upTo: range.upperBound)
        }
        return written
    }

    /// The replacement for a run of samples; nil if the run cannot be omitted.
    private func replacement(
        of run: Range<Int>,
        in values: UnsafeMutableBufferPointer<Double>?
    ) -> Replacement? {
        guard let values = values.map({ UnsafeBufferPointer($0) }) else { return Replacement() }
        // Keep the run if a neighbouring sample may be a staleness marker. Range functions ignore markers, so the first
        // or last sample of a window could then lie inside the run.
        guard !values[run.lowerBound - 1].isNaN, !values[run.upperBound].isNaN,
            !values[run.upperBound + 1].isNaN
        else { return nil }
        if addsUp {
            return UnsafeBufferPointer(rebasing: values[run]).exactSum.map {
                Replacement(value: $0)
            }
        }
        // A run can be omitted only if it has no NaN and, for a counter, no reset. One comparison checks both: a
        // counter's value is compared with the previous value, any other value with itself, and every comparison with a
        // NaN is false.
        let distance = fact == .counter ? 1 : 0
        var passed = 0
        for index in run.lowerBound..<run.upperBound + 1 {
            passed &+= values[index] >= values[index &- distance] ? 1 : 0
        }
        guard passed > run.count else { return nil }
        func facts() -> OmittedFacts { OmittedFacts(values[run.lowerBound - 1...run.upperBound]) }
        switch fact ?? .nothing {
        case .nothing, .counter: return Replacement()
        case .changes: return Replacement(pairCount: facts().changes)
        case .resets: return Replacement(pairCount: facts().resets)
        case .minimum: return Replacement(value: values[run].min())
        case .maximum:
            return Replacement(value: values[run].reduce(-.infinity) { $1 > $0 ? $1 : $0 })
        }
    }
}

extension UnsafeBufferPointer<Double> {
    /// The sum of the values; nil unless every value is a non-negative whole number below 2^40.
    ///
    /// The loop has no branches, so that the compiler can add several values at a time.
    fileprivate var exactSum: Double? {
        // Adding 2^52 rounds a value to an integer and leaves that integer in the low bits of the mantissa.
        let shift = 0x1p52
        guard self[0] + shift - shift == self[0] else { return nil }
        var (sum, faults): (UInt64, UInt64) = (0, 0)
        for value in self {
            let whole = (value + shift).bitPattern ^ shift.bitPattern
            faults |= whole &>> 40 | ((value + shift - shift).bitPattern ^ value.bitPattern)
            sum &+= whole
        }
        return faults == 0 ? Double(sum) : nil
    }
}
