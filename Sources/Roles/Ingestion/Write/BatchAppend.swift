internal import ClusterInterface
internal import HeadStorage
internal import MetricsModel

/// Appends one batch to a head: finds or creates the series of each row, appends its samples, and collects what the log
/// and the distributor need to know.
///
/// A batch that needs much work is appended in several slices. Between two slices, the head is not locked and may
/// change in any way.
struct BatchAppend {
    let batch: WriteBatch
    let seed: TenantSeed
    /// The log segment in which the samples of the last slice are recorded.
    private(set) var segment: UInt64 = 0
    let now: Int64
    let lateWindow: Int64
    let newestTimestamp: Int64
    /// The limits on series; checked only for series that are not in memory.
    private let limits: SeriesLimits
    /// Rows whose series may not be created, with the reason; their exemplars are refused, too.
    private(set) var limitedRows: [UInt32: RefusalReason] = [:]
    /// The error for new series while memory is short; nil if they may be created.
    var memoryRefusal: IngesterError?
    /// Set if rows were skipped for lack of memory; the client has to send the batch again.
    private(set) var failure: IngesterError?
    var answer = WriteAnswer()
    /// The number of samples that all slices have stored; `duplicates` counts the samples that were already in the
    /// head.
    private(set) var storedCount = 0
    private(set) var duplicates = 0
    /// The ticket of each slice's last log record; the ingester waits for these before it acknowledges the batch.
    var tickets: [LogTicket] = []
    /// The samples that the last slice has stored.
    private(set) var stored: NewSamples
    /// The keys of the samples that the last slice found already stored.
    private(set) var repeated: [UInt64] = []
    /// The index of the next row to append, and how many of its floats and histograms were already processed.
    private var next = (row: 0, floats: 0, histograms: 0)
    /// How much more work the current slice may do, where appending one float sample counts as 1.
    private var budget = 0

    /// The work budget of one slice, in floats.
    ///
    /// Appending this many out-of-order samples takes tens of milliseconds. The fast path for scrapes, with one
    /// in-order float for each known series, does not use up the budget.
    static let sliceWork = 4096

    init(
        batch: WriteBatch,
        seed: TenantSeed,
        now: Int64,
        lateWindow: Int64,
        limits: SeriesLimits
    ) {
        self.batch = batch
        self.seed = seed
        self.now = now
        self.lateWindow = lateWindow
        self.limits = limits
        newestTimestamp = batch.newestTimestamp
        stored = NewSamples(of: batch)
    }

    var isFinished: Bool { next.row == batch.rowCount }

    mutating func runSlice(on head: inout Head, segment: UInt64) {
        (self.segment, budget) = (segment, Self.sliceWork)
        defer { storedCount += stored.count }
        guard next == (0, 0, 0) else {
            stored.removeAll()
            repeated.removeAll(keepingCapacity: true)
            while !isFinished, budget > 0 { appendRow(to: nil, of: &head) }
            return
        }
        // Look up all rows together, so that the index and the records can be prefetched. This is six times faster than
        // looking them up row by row.
        var known: [SeriesReference?] = []
        head.lookUp(batch.fingerprints, into: &known)
        head.prefetchFullChunks(of: known)
        let isScrape = batch.hasOneFloatPerRow
        while !isFinished, budget > 0 {
            if isScrape, known[next.row] != nil {
                let end = head.appendInOrder(
                    timestamps: batch.timestamps,
                    values: batch.values,
                    to: known,
                    from: next.row,
                    segment: segment
                )
                stored.add(next.row..<end, of: known)
                next.row = end
                if isFinished { return }
            }
            appendRow(to: known[next.row], of: &head)
        }
    }

    /// Appends the rest of the next row, or as much of it as the budget allows.
    ///
    /// - Parameter known: The series of the row; nil if it still has to be looked up or created.
    private mutating func appendRow(to known: SeriesReference?, of head: inout Head) {
        let row = next.row
        // Exemplars alone do not create a series.
        guard batch.isPlain || !batch.lacksSamples(inRow: row),
            let series = known ?? create(row, in: &head)
        else {
            next = (row + 1, 0, 0)
            return
        }
        if batch.isPlain {
            appendFloats(ofRow: row, to: series, of: &head)
        } else {
            appendAnyKind(ofRow: row, to: series, of: &head)
        }
        if known == nil { budget -= batch.keyRange(ofRow: row).count / 1024 }
    }

    private mutating func appendFloats(
        ofRow row: Int,
        to series: SeriesReference,
        of head: inout Head
    ) {
        let rest = batch.sampleRange(ofRow: row).dropFirst(next.floats)
        for sample in rest {
            guard budget > 0 else { return }
            let work = head.lookupWork
            let outcome = head.append(
                timestamp: batch.timestamps[sample],
                value: batch.values[sample],
                to: series,
                lateWindow: lateWindow,
                now: now,
                segment: segment
            )
            note(outcome, series, row: row, sample: sample)
            next.floats += 1
            budget -= 1 + head.lookupWork - work
        }
        next = (row + 1, 0, 0)
    }

    /// Appends the floats and histograms of a row in order of time, because appending one kind first could make the
    /// samples of the other kind count as out of order.
    private mutating func appendAnyKind(
        ofRow row: Int,
        to series: SeriesReference,
        of head: inout Head
    ) {
        let floats = batch.sampleRange(ofRow: row)
        let histograms = batch.histogramRange(ofRow: row)
        while next.floats < floats.count || next.histograms < histograms.count {
            guard budget > 0 else { return }
            let work = head.lookupWork
            defer { budget -= head.lookupWork - work }
            let (float, histogram) = (
                floats.lowerBound + next.floats, histograms.lowerBound + next.histograms
            )
            let isFloat =
                histogram == histograms.upperBound
                || float < floats.upperBound
                    && batch.timestamps[float] <= batch.histograms.timestamps[histogram]
            if isFloat {
                let outcome = appendFloat(float, to: series, of: &head)
                note(outcome, series, row: row, sample: float)
                next.floats += 1
                budget -= 1
            } else {
                let outcome = appendHistogram(histogram, to: series, of: &head)
                note(outcome, series, row: row, sample: batch.timestamps.count + histogram)
                next.histograms += 1
                let value = batch.histograms.values[histogram]
                budget -= 1 + (value.positive.counts.count + value.negative.counts.count) / 64
            }
        }
        next = (row + 1, 0, 0)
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
            let histogram = sample - batch.timestamps.count
            let time =
                histogram < 0 ? batch.timestamps[sample] : batch.histograms.timestamps[histogram]
            repeated.append(RepeatedSamples.key(batch.fingerprints[row], time))
        case .refused(let refusal):
            refuse(row: row, sample: sample, RefusalReason(refusal))
        }
    }

    /// Creates the series of a row that the lookup did not find; nil if the series is refused or has no valid key.
    ///
    /// A row without a valid key is reported in `answer`.
    private mutating func create(_ row: Int, in head: inout Head) -> SeriesReference? {
        let fingerprint = batch.fingerprints[row]
        // An earlier row of the same batch may already have created the series.
        if let known = head.reference(of: fingerprint) { return known }
        let range = batch.keyRange(ofRow: row)
        // Check the series limit before asking for the labels. If the limit refuses every new series, the distributor
        // need not send the labels.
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
    /// Whether the batch has only float samples, without start timestamps, histograms or exemplars.
    var isPlain: Bool { startTimestamps.isEmpty && histogramEnds.isEmpty && exemplarEnds.isEmpty }

    /// Whether each row is one plain float, as Prometheus sends them.
    fileprivate var hasOneFloatPerRow: Bool {
        guard isPlain, timestamps.count == rowCount else { return false }
        // The loop has no branches, so that the compiler can compare several rows at a time.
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
