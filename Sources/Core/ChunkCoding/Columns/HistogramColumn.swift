public import MetricsModel

/// Encodes and decodes the histograms of one series losslessly.
///
/// | Field | Content |
/// | --- | --- |
/// | First byte | Format version (high four bits) and encoding (low four bits, always 0) |
/// | Reset hints | Run-length encoded |
/// | Layouts | One ``BucketLayout`` for each run of histograms with the same buckets |
/// | Zero counts, counts, sums | One ``ValueColumn`` each |
/// | Bucket counts | For each run, one column per bucket; a run of one histogram has all counts in one column |
///
/// `docs/reference/formats/chunk.md` describes every byte.
public enum HistogramColumn {
    static let version: UInt8 = 1

    /// Tracks whether another histogram fits into a column.
    ///
    /// A column holds at most `maximumCount` histograms and ``EncodedChunk/maximumElementCount`` elements.
    public struct Capacity: Sendable {
        private let maximumCount: Int
        private var count = 0
        private var elementCount = 0

        public init(maximumCount: Int) { self.maximumCount = maximumCount }

        /// Counts a histogram if it fits into the column, and returns whether it fits.
        ///
        /// The first histogram always fits.
        public mutating func add(_ histogram: Histogram) -> Bool {
            let elements = elementCount &+ histogram.elementCount
            guard count < maximumCount, elements <= EncodedChunk.maximumElementCount else {
                return false
            }
            count &+= 1
            elementCount = elements
            return true
        }
    }

    // MARK: Writing

    /// Appends the column to `out`.
    ///
    /// - Precondition: Each histogram is ``Histogram/isStorable``, and together they have no more elements than
    ///   ``EncodedChunk/maximumElementCount``.
    public static func encode(_ histograms: ArraySlice<Histogram>, into out: inout [UInt8]) {
        out.append(version &<< 4)
        appendHints(histograms, to: &out)
        let runs = runs(of: histograms)
        out.appendVarint(UInt64(runs.count))
        for run in runs {
            out.appendVarint(UInt64(run.count &- 1))
            BucketLayout.encode(histograms[run.lowerBound], into: &out)
        }
        guard !histograms.isEmpty else { return }
        let zeroCounts = histograms.map(\.zeroCount)
        out.appendSizedColumn(zeroCounts.span)
        let counts = histograms.map(\.count)
        out.appendSizedColumn(counts.span)
        let sums = histograms.map(\.sum)
        out.appendSizedColumn(sums.span)
        for run in runs { appendCounts(histograms[run], to: &out) }
    }

    /// Appends the reset hints with run-length encoding: the run count, then `(length - 1) << 2 | hint` for each run.
    private static func appendHints(
        _ histograms: ArraySlice<Histogram>,
        to out: inout [UInt8]
    ) {
        var runs: [(hint: Histogram.ResetHint, count: Int)] = []
        for histogram in histograms {
            if let last = runs.last, last.hint == histogram.resetHint {
                runs[runs.count &- 1].count &+= 1
            } else {
                runs.append((histogram.resetHint, 1))
            }
        }
        out.appendVarint(UInt64(runs.count))
        for run in runs {
            out.appendVarint(UInt64(run.count &- 1) &<< 2 | UInt64(run.hint.rawValue))
        }
    }

    /// Splits the histograms into runs of neighbours with the same bucket layout, and returns the index range of each
    /// run.
    private static func runs(of histograms: ArraySlice<Histogram>) -> [Range<Int>] {
        var runs: [Range<Int>] = []
        var start = histograms.startIndex
        var elements = 0
        for index in histograms.indices {
            precondition(histograms[index].isStorable, "no histogram of ours")
            elements &+= histograms[index].elementCount
            if index > start, !histograms[index].hasLayout(of: histograms[start]) {
                runs.append(start..<index)
                start = index
            }
        }
        precondition(elements <= EncodedChunk.maximumElementCount, "\(elements) elements")
        if start < histograms.endIndex { runs.append(start..<histograms.endIndex) }
        return runs
    }

    private static func appendCounts(_ run: ArraySlice<Histogram>, to out: inout [UInt8]) {
        guard let first = run.first else { return }
        if run.count == 1 {
            let counts = first.positive.counts + first.negative.counts
            if !counts.isEmpty { out.appendSizedColumn(counts.span) }
            return
        }
        withUnsafeTemporaryAllocation(of: Double.self, capacity: run.count) { column in
            for bucket in first.positive.counts.indices {
                for (row, histogram) in run.enumerated() {
                    column.initializeElement(at: row, to: histogram.positive.counts[bucket])
                }
                out.appendSizedColumn(UnsafeBufferPointer(column).span)
            }
            for bucket in first.negative.counts.indices {
                for (row, histogram) in run.enumerated() {
                    column.initializeElement(at: row, to: histogram.negative.counts[bucket])
                }
                out.appendSizedColumn(UnsafeBufferPointer(column).span)
            }
        }
    }
}
