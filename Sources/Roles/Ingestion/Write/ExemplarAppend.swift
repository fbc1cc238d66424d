internal import ClusterInterface
internal import HeadStorage
internal import MetricsModel
internal import WriteAheadLog

/// Adds the exemplars and metadata of one batch to a tenant's memory, after the batch's samples.
struct ExemplarAppend {
    let batch: WriteBatch
    let seed: TenantSeed
    /// The log segment in which the exemplars and metadata are recorded.
    let segment: UInt64
    let now: Int64
    /// Rows whose series could not be created.
    private let limitedRows: [UInt32: RefusalReason]
    private(set) var exemplarsStored = 0
    private(set) var exemplarsDuplicate = 0
    /// The number of metadata entries that were refused because the tenant has metadata for too many metrics.
    private(set) var metadataOfNewMetrics = 0
    /// The number of metadata entries that were refused because their metric has too many entries.
    private(set) var metadataOfFullMetrics = 0
    /// The exemplars whose series are known, each with its number in the batch.
    private var waiting: [(index: Int, row: Int, labels: Labels)] = []
    /// The new exemplars, for the log.
    private var exemplars: [LoggedExemplar] = []
    private var metadata: [SeenMetadata] = []

    init(_ append: BatchAppend) {
        batch = append.batch
        seed = append.seed
        segment = append.segment
        now = append.now
        limitedRows = append.limitedRows
    }

    /// - Parameters:
    ///   - limits: The limits of the batch's tenant.
    ///   - settings: Limits that hold for all tenants.
    ///   - answer: The response for the batch's samples, to which this call adds unknown rows and refusals.
    mutating func run(
        on state: inout TenantHead.State,
        limits: TenantLimits,
        share: RingShare,
        settings: IngestionSettings,
        answer: inout WriteAnswer
    ) {
        if !batch.exemplarEnds.isEmpty {
            state.exemplars.setLimit(limits.exemplars(with: share))
            let unknown = Set(answer.unknownRows)
            for row in 0..<batch.rowCount where !unknown.contains(UInt32(row)) {
                let range = batch.exemplarRange(ofRow: row)
                if !range.isEmpty { collect(range, ofRow: row, in: state, &answer) }
            }
            appendWaiting(to: &state, &answer)
        }
        if !batch.metadata.isEmpty {
            state.metadata.maximumMetrics = min(
                limits.metadata(with: share),
                settings.maximumMetadata
            )
            state.metadata.maximumEntriesPerMetric = min(
                limits.metadataPerMetric,
                settings.maximumMetadataPerMetric
            )
        }
        for (index, entry) in batch.metadata.enumerated() {
            let seen = SeenMetadata(entry, lastSeen: now)
            switch state.metadata.observe(seen, segment: segment) {
            case .stored: metadata.append(seen)
            case .known: break
            case .tooManyMetrics:
                metadataOfNewMetrics += 1
                refuse(metadata: index, .perTenantMetadataLimit, &answer)
            case .tooManyEntries:
                metadataOfFullMetrics += 1
                refuse(metadata: index, .perMetricMetadataLimit, &answer)
            }
        }
    }

    /// Finds the labels of a row's series, and adds the row's exemplars to `waiting`.
    ///
    /// If the series was refused or is unknown, the row is reported in `answer` instead.
    private mutating func collect(
        _ range: Range<Int>,
        ofRow row: Int,
        in state: borrowing TenantHead.State,
        _ answer: inout WriteAnswer
    ) {
        if let reason = limitedRows[UInt32(row)] {
            for index in range { refuse(index, row, reason, &answer) }
            return
        }
        let fingerprint = batch.fingerprints[row]
        let labels: Labels
        if let known = state.exemplars.labels(of: fingerprint) {
            labels = known
        } else if let series = state.head.reference(of: fingerprint) {
            labels = state.head.key(of: series)
        } else if batch.keyRange(ofRow: row).isEmpty {
            answer.unknownRows.append(UInt32(row))
            return
        } else if let sent = sentLabels(ofRow: row) {
            labels = sent
        } else {
            for index in range { refuse(index, row, .invalidSeriesKey, &answer) }
            return
        }
        for index in range { waiting.append((index, row, labels)) }
    }

    /// Appends the collected exemplars in timestamp order.
    ///
    /// They have to be sorted because a native histogram has several exemplars in any order, and a series may have
    /// several rows.
    private mutating func appendWaiting(
        to state: inout TenantHead.State,
        _ answer: inout WriteAnswer
    ) {
        let sent = batch.exemplars
        waiting.sort { (sent[$0.index].timestamp, $0.index) < (sent[$1.index].timestamp, $1.index) }
        for (index, row, labels) in waiting {
            let exemplar = batch.exemplars[index]
            guard exemplar.timestamp >= state.schedule.cutBefore else {
                refuse(index, row, .exemplarTooOld, &answer)
                continue
            }
            let outcome = state.exemplars.append(
                exemplar,
                to: batch.fingerprints[row],
                labels: labels,
                segment: segment
            )
            switch outcome {
            case .stored:
                exemplarsStored += 1
                exemplars.append(LoggedExemplar(series: labels, exemplar: exemplar))
            case .duplicate: exemplarsDuplicate += 1
            case .outOfOrder: refuse(index, row, .exemplarOutOfOrder, &answer)
            case .disabled: refuse(index, row, .exemplarsDisabled, &answer)
            }
        }
    }

    /// The labels of a row; nil if they are invalid or do not have the row's fingerprint.
    private func sentLabels(ofRow row: Int) -> Labels? {
        let key = Array(batch.keys[batch.keyRange(ofRow: row)])
        guard let labels = try? Labels(validating: key),
            Fingerprint(seed: seed, labels: labels) == batch.fingerprints[row]
        else { return nil }
        return labels
    }

    private func refuse(
        _ exemplar: Int,
        _ row: Int,
        _ reason: RefusalReason,
        _ answer: inout WriteAnswer
    ) {
        let sample = batch.sampleCount + exemplar
        answer.refusals.append(
            WriteAnswer.Refusal(row: UInt32(row), sample: UInt32(sample), reason: reason)
        )
    }

    private func refuse(
        metadata entry: Int,
        _ reason: RefusalReason,
        _ answer: inout WriteAnswer
    ) {
        let number = batch.sampleCount + batch.exemplars.count + entry
        answer.refusals.append(
            WriteAnswer.Refusal(
                row: WriteAnswer.Refusal.noRow,
                sample: UInt32(number),
                reason: reason
            )
        )
    }

    /// The log records for the new exemplars and metadata.
    ///
    /// If all accepted exemplars or metadata entries are duplicates, an empty record is logged. The response waits for
    /// that record, which ensures that the earlier records with the originals are durable too.
    var records: [[UInt8]] {
        var records: [[UInt8]] = []
        if exemplarsStored + exemplarsDuplicate > 0 {
            records.append(LogRecordEncoder.exemplars(exemplars, tenant: batch.tenant))
        }
        if batch.metadata.count > metadataOfNewMetrics + metadataOfFullMetrics {
            records.append(LogRecordEncoder.metadata(metadata, tenant: batch.tenant))
        }
        return records
    }
}
