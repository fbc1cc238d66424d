internal import ClusterInterface
internal import HeadStorage
internal import MetricsModel

/// Appends one batch to a head: finds or creates the series of each row, appends its samples, and collects what the log
/// and the distributor need to know.
struct BatchAppend {
    let batch: WriteBatch
    let seed: TenantSeed
    /// The log segment in which the samples are recorded.
    let segment: UInt64
    let now: Int64
    let lateWindow: Int64
    /// The limits on series; checked only for series that are not in memory.
    private let limits: SeriesLimits
    /// Rows whose series may not be created, with the reason; their exemplars are refused, too.
    private(set) var limitedRows: [UInt32: RefusalReason] = [:]
    /// Why memory allows no new series; nil if it does.
    var memoryRefusal: IngesterError?
    /// Set if rows were left out for lack of memory; the client has to send the batch again.
    private(set) var failure: IngesterError?
    var answer = WriteAnswer()
    private(set) var duplicates = 0
    var ticket: LogTicket?
    private(set) var stored: NewSamples

    init(
        batch: WriteBatch,
        seed: TenantSeed,
        segment: UInt64,
        now: Int64,
        lateWindow: Int64,
        limits: SeriesLimits
    ) {
        self.batch = batch
        self.seed = seed
        self.segment = segment
        self.now = now
        self.lateWindow = lateWindow
        self.limits = limits
        stored = NewSamples(of: batch)
    }

    mutating func run(on head: inout Head) {
        // All rows together, so that the index and the records can be prefetched: six times faster than one row at a
        // time.
        var known: [SeriesReference?] = []
        head.lookUp(batch.fingerprints, into: &known)
        head.prefetchFullChunks(of: known)
        let isScrape = batch.hasOneFloatPerRow
        var row = 0
        while row < batch.rowCount {
            if isScrape, known[row] != nil {
                let end = head.appendInOrder(
                    timestamps: batch.timestamps,
                    values: batch.values,
                    to: known,
                    from: row,
                    segment: segment
                )
                stored.add(row..<end, of: known)
                row = end
                guard row < batch.rowCount else { return }
            }
            append(row: row, to: known[row], of: &head)
            row += 1
        }
    }

    private mutating func append(row: Int, to known: SeriesReference?, of head: inout Head) {
        // Exemplars alone do not create a series.
        if !batch.isPlain, batch.lacksSamples(inRow: row) { return }
        guard let series = known ?? create(row, in: &head) else { return }
        guard batch.isPlain else { return appendAnyKind(ofRow: row, to: series, of: &head) }
        for sample in batch.sampleRange(ofRow: row) {
            let outcome = head.append(
                timestamp: batch.timestamps[sample],
                value: batch.values[sample],
                to: series,
                lateWindow: lateWindow,
                now: now,
                segment: segment
            )
            note(outcome, series, row: row, sample: sample)
        }
    }

    /// Appends the floats and histograms of a row in order of time, so that samples of one kind do not make those of
    /// the other late.
    private mutating func appendAnyKind(
        ofRow row: Int,
        to series: SeriesReference,
        of head: inout Head
    ) {
        let floats = batch.sampleRange(ofRow: row)
        let histograms = batch.histogramRange(ofRow: row)
        var (float, histogram) = (floats.lowerBound, histograms.lowerBound)
        while float < floats.upperBound || histogram < histograms.upperBound {
            let isFloat =
                histogram == histograms.upperBound
                || float < floats.upperBound
                    && batch.timestamps[float] <= batch.histograms.timestamps[histogram]
            if isFloat {
                let outcome = appendFloat(float, to: series, of: &head)
                note(outcome, series, row: row, sample: float)
                float += 1
            } else {
                let outcome = appendHistogram(histogram, to: series, of: &head)
                note(outcome, series, row: row, sample: batch.timestamps.count + histogram)
                histogram += 1
            }
        }
    }

    private func appendFloat(
        _ index: Int,
        to series: SeriesReference,
        of head: inout Head
    ) -> AppendOutcome {
        head.append(
            timestamp: batch.timestamps[index],
            value: batch.values[index],
            start: batch.startTimestamps.isEmpty ? 0 : batch.startTimestamps[index],
            to: series,
            lateWindow: lateWindow,
            now: now,
            segment: segment
        )
    }

    private func appendHistogram(
        _ index: Int,
        to series: SeriesReference,
        of head: inout Head
    ) -> AppendOutcome {
        let starts = batch.histograms.startTimestamps
        return head.append(
            timestamp: batch.histograms.timestamps[index],
            histogram: batch.histograms.values[index],
            start: starts.isEmpty ? 0 : starts[index],
            to: series,
            lateWindow: lateWindow,
            now: now,
            segment: segment
        )
    }

    @inline(__always)
    private mutating func note(
        _ outcome: AppendOutcome,
        _ series: SeriesReference,
        row: Int,
        sample: Int
    ) {
        switch outcome {
        case .stored:
            stored.add(sample, of: series)
        case .duplicate:
            duplicates += 1
        case .refused(let refusal):
            refuse(row: row, sample: sample, RefusalReason(refusal))
        }
    }

    /// The series of a row that was unknown; nil if the row has no valid key, which is then part of the answer.
    private mutating func create(_ row: Int, in head: inout Head) -> SeriesReference? {
        let fingerprint = batch.fingerprints[row]
        // An earlier row of the batch may have created it.
        if let known = head.reference(of: fingerprint) { return known }
        let range = batch.keyRange(ofRow: row)
        // If no series can be created whatever its labels, the labels need not be sent.
        if let refusal = limits.refusal(of: head) {
            refuseNew(row: row, refusal)
            return nil
        }
        guard !range.isEmpty else {
            answer.unknownRows.append(UInt32(row))
            return nil
        }
        var limited: RefusalReason?
        var lacksMemory = false
        let created = batch.keys.withUnsafeBufferPointer { keys -> SeriesReference? in
            let key = UnsafeBufferPointer(rebasing: keys[range])
            guard Fingerprint(seed: seed, key: UnsafeRawBufferPointer(key)) == fingerprint else {
                return nil
            }
            limited = limits.refusal(ofNew: key, in: &head)
            guard limited == nil else { return nil }
            lacksMemory = memoryRefusal != nil
            return lacksMemory ? nil : try? head.createSeries(fingerprint, key: key)
        }
        if let limited {
            refuseNew(row: row, limited)
        } else if lacksMemory {
            failure = memoryRefusal
        } else if let created {
            stored.noteCreated(created, row: row)
        } else {
            refuseSamples(ofRow: row, .invalidSeriesKey)
        }
        return created
    }

    private mutating func refuseNew(row: Int, _ reason: RefusalReason) {
        limitedRows[UInt32(row)] = reason
        refuseSamples(ofRow: row, reason)
    }

    private mutating func refuseSamples(ofRow row: Int, _ reason: RefusalReason) {
        for sample in batch.sampleRange(ofRow: row) { refuse(row: row, sample: sample, reason) }
        for histogram in batch.histogramRange(ofRow: row) {
            refuse(row: row, sample: batch.timestamps.count + histogram, reason)
        }
    }

    private mutating func refuse(row: Int, sample: Int, _ reason: RefusalReason) {
        answer.refusals.append(
            WriteAnswer.Refusal(row: UInt32(row), sample: UInt32(sample), reason: reason)
        )
    }
}

extension WriteBatch {
    /// Whether rows have nothing but floats without start timestamps.
    var isPlain: Bool { startTimestamps.isEmpty && histogramEnds.isEmpty && exemplarEnds.isEmpty }

    /// Whether each row is one plain float, as Prometheus sends them.
    fileprivate var hasOneFloatPerRow: Bool {
        guard isPlain, timestamps.count == rowCount else { return false }
        // Without branches, so that the compiler can compare several rows at a time.
        var differences: UInt32 = 0
        for row in sampleEnds.indices {
            differences |= sampleEnds[row] ^ UInt32(truncatingIfNeeded: row &+ 1)
        }
        return differences == 0
    }

    /// The latest timestamp of all samples; `Int64.min` without samples.
    var newestTimestamp: Int64 {
        max(timestamps.max() ?? .min, histograms.timestamps.max() ?? .min)
    }
}

extension RefusalReason {
    init(_ refusal: AppendRefusal) {
        switch refusal {
        case .outOfOrder: self = .outOfOrder
        case .tooOld: self = .tooOld
        case .newValueForTimestamp: self = .newValueForTimestamp
        }
    }
}
