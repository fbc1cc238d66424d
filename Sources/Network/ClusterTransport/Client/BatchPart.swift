internal import ClusterInterface
internal import MetricsModel

/// One part of a write batch that is too large for one message; it holds some of the batch's rows and metadata.
struct BatchPart {
    private(set) var batch: WriteBatch
    private let firstRow: Int
    /// The index ranges of this part's floats, histograms, exemplars and metadata within the whole batch.
    ///
    /// A batch numbers these four kinds of items consecutively, in this order.
    private let numbers: [Range<Int>]

    /// Splits a batch in two, or returns nil if that is impossible; each half is copied only when it is read.
    ///
    /// - Precondition: The batch is consistent.
    static func halves(of whole: WriteBatch) -> (some Sequence<BatchPart>)? {
        let (rows, entries) = (whole.rowCount, whole.metadata.count)
        // The first half gets half of the rows rounded up, and half of the metadata entries rounded down. This way even
        // a batch with one row and one metadata entry gives two non-empty halves.
        let (row, entry) = ((rows + 1) / 2, entries / 2)
        let halves = [(0..<row, 0..<entry), (row..<rows, entry..<entries)].lazy
            .map { BatchPart(of: whole, rows: $0, metadata: $1) }
        return rows + entries > 1 ? halves : nil
    }

    private init(of whole: WriteBatch, rows: Range<Int>, metadata: Range<Int>) {
        batch = WriteBatch(tenant: whole.tenant)
        batch.isFromClient = whole.isFromClient
        batch.withdrawnReceipt = whole.withdrawnReceipt
        batch.outdatedRing = whole.outdatedRing
        batch.fingerprints = Array(whole.fingerprints[rows])
        batch.metadata = Array(whole.metadata[metadata])
        let keys = Self.copy(whole.keyEnds, rows, to: &batch.keyEnds)
        batch.keys = Array(whole.keys[keys])
        let floats = Self.copy(whole.sampleEnds, rows, to: &batch.sampleEnds)
        batch.timestamps = Array(whole.timestamps[floats])
        batch.values = Array(whole.values[floats])
        batch.startTimestamps = Self.starts(whole.startTimestamps, floats)
        let histograms = Self.copy(whole.histogramEnds, rows, to: &batch.histogramEnds)
        batch.histograms = HistogramColumns(
            timestamps: Array(whole.histograms.timestamps[histograms]),
            values: Array(whole.histograms.values[histograms]),
            startTimestamps: Self.starts(whole.histograms.startTimestamps, histograms)
        )
        let exemplars = Self.copy(whole.exemplarEnds, rows, to: &batch.exemplarEnds)
        batch.exemplars = Array(whole.exemplars[exemplars])

        firstRow = rows.lowerBound
        let before = [
            0, whole.timestamps.count, whole.sampleCount, whole.sampleCount + whole.exemplars.count,
        ]
        numbers = zip([floats, histograms, exemplars, metadata], before)
            .map { $0.lowerBound + $1..<$0.upperBound + $1 }
    }

    /// Merges this part's response into the response for the whole batch, translating row and sample numbers.
    func add(_ answer: WriteAnswer, to whole: inout WriteAnswer) {
        whole.unknownRows += answer.unknownRows.map { $0 &+ UInt32(firstRow) }
        // A receipt is a number with which the caller can undo the write. Keep only the first part's receipt: the parts
        // are sent in order, so undoing the write with the earliest receipt covers all parts.
        if firstRow == 0 { whole.receipt = answer.receipt }
        for var refusal in answer.refusals {
            if refusal.row != WriteAnswer.Refusal.noRow { refusal.row &+= UInt32(firstRow) }
            refusal.sample = numberInWhole(refusal.sample)
            whole.refusals.append(refusal)
        }
    }

    /// Maps a sample number of this part to the whole batch; an invalid number stays invalid.
    private func numberInWhole(_ number: UInt32) -> UInt32 {
        var left = Int(number)
        for range in numbers {
            if left < range.count { return UInt32(range.lowerBound + left) }
            left -= range.count
        }
        return .max
    }

    /// Copies the end offsets of `rows`, rebased to the start of the first of these rows.
    ///
    /// - Returns: The range of these rows' elements in the column of the whole batch.
    private static func copy(
        _ ends: [UInt32],
        _ rows: Range<Int>,
        to copy: inout [UInt32]
    )
        -> Range<Int>
    {
        guard !ends.isEmpty, !rows.isEmpty else { return 0..<0 }
        let first = rows.lowerBound == 0 ? 0 : ends[rows.lowerBound - 1]
        copy = ends[rows].map { $0 - first }
        return Int(first)..<Int(ends[rows.upperBound - 1])
    }

    private static func starts(_ column: [Int64], _ range: Range<Int>) -> [Int64] {
        column.isEmpty ? [] : Array(column[range])
    }
}
