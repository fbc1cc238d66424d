internal import ClusterInterface
internal import MetricsModel
internal import RemoteWrite

/// Checks the series of a request and collects what may be stored; synchronous, without I/O.
struct WritePreparation {
    let tenant: TenantID
    let limits: WriteLimits
    /// The time at which the request is checked, in milliseconds since the Unix epoch.
    let time: Int64
    let seed: TenantSeed
    /// A hash of the label limits, which invalidates cached validation results when the limits change.
    let salt: UInt64
    let acceptedTimestamps: ClosedRange<Int64>
    let maximumLabels: Int
    var columns = WriteColumns()
    var refusals = RefusalTally()
    /// The refused exemplars; refusing an exemplar does not affect the samples of its series.
    var exemplarRefusals = RefusalTally()
    /// Metadata entries that are not stored.
    var metadataRefusals = RefusalTally()
    /// The index of the next row's first histogram in the decoded request.
    private(set) var nextHistogram = 0
    /// The index of the next row's first exemplar in the decoded request.
    var nextExemplar = 0
    /// Whether the request has exemplars that are stored; set by ``noteExemplars(of:)``.
    var takesExemplars = false
    /// The result of relabelling for each row; empty without relabelling rules.
    var fates: [RowFate] = []
    var isFromClient = true
    /// The HA replica that the request comes from; nil if there is none.
    var claim: HAClaim?
    /// The name of the HA replica label, which is removed from each series.
    var droppedLabel: [UInt8] = []
    /// Samples up to this time are dropped because another HA replica has delivered them; nil if none are dropped.
    var supersededTime: Int64?
    /// The number of samples dropped because of ``supersededTime``.
    var supersededCount = 0
    /// The data that the tenant's settings drop, including the superseded samples.
    var dropped = IntendedDrops()

    init(tenant: TenantID, limits: WriteLimits, now: Int64, maximumLabels: Int) {
        self.tenant = tenant
        self.limits = limits
        time = now
        seed = TenantSeed(tenant)
        salt = limits.validationSalt
        self.maximumLabels = maximumLabels
        acceptedTimestamps = limits.acceptedTimestamps(now: now)
    }

    /// Computes the fingerprint of each row from its label bytes as they were received.
    ///
    /// If a fingerprint is in ``KnownSeries``, the label bytes are canonical and were checked before.
    /// ``run(on:masks:lookUp:)`` checks the labels of all other rows.
    mutating func fingerprint(_ scratch: WriteScratch) {
        let count = scratch.series.rows.count
        let seed = seed
        columns.fingerprints = [Fingerprint](unsafeUninitializedCapacity: count) { target, used in
            for row in 0..<count {
                let fingerprint = scratch.series.withKey(ofRow: row) {
                    Fingerprint(seed: seed, key: $0)
                }
                target.initializeElement(at: row, to: fingerprint)
            }
            used = count
        }
    }

    /// Moves the rows that may be stored into the columns, and counts the others.
    ///
    /// - Parameters:
    ///   - masks: For each fingerprint that ``fingerprint(_:)`` has computed, its slot mask from ``KnownSeries``; 0 if
    ///     the series is not cached.
    ///   - lookUp: Returns the slot mask of a fingerprint that has changed because the row's labels were made
    ///     canonical.
    /// - Throws: ``WireError`` if the label bytes of a row are invalid: the request is malformed.
    mutating func run(
        on scratch: WriteScratch,
        masks: [UInt64],
        lookUp: (Fingerprint) -> UInt64
    ) throws(WireError) {
        if let unreadable = scratch.series.unreadable {
            refusals.add(.invalidSeriesKey, count: unreadable.count, fault: unreadable.firstReason)
        }
        takeMetadata(of: scratch)
        noteExemplars(of: scratch)
        guard !takeAll(of: scratch, masks: masks) else { return }
        let fingerprints = columns.fingerprints
        let validation = WriteValidation(limits: limits)
        columns.fingerprints = []
        columns.fingerprints.reserveCapacity(fingerprints.count)
        for row in fingerprints.indices {
            defer {
                nextHistogram += Int(scratch.series.rows[row].histogramCount)
                if takesExemplars { passExemplars(ofRow: row, in: scratch) }
            }
            if !fates.isEmpty, fates[row].isDropped {
                drop(row, of: scratch)
                continue
            }
            var fingerprint = fingerprints[row]
            var mask = masks[row]
            if mask == 0 {
                do throws(SeriesKeyError) {
                    let hasChanged = try scratch.series.canonicalise(
                        row: row,
                        maximumLabels: maximumLabels
                    )
                    if hasChanged {
                        if !droppedLabel.isEmpty {
                            // Remove the replica label now, because it can be found reliably only in a canonical key.
                            scratch.series.removeLabel(named: droppedLabel, ofRow: row)
                        }
                        fingerprint = scratch.series.withKey(ofRow: row) {
                            Fingerprint(seed: seed, key: $0)
                        }
                        mask = lookUp(fingerprint)
                    }
                } catch {
                    refuse(row, of: scratch, for: try fault(error))
                    continue
                }
            }
            if mask == 0, let fault = fault(of: row, in: scratch, by: validation) {
                refuse(row, of: scratch, for: fault)
                continue
            }
            guard !hasForbiddenMix(row, of: scratch) else {
                refuse(row, of: scratch, for: .samplesAndHistograms)
                continue
            }
            take(row, of: scratch, fingerprint: fingerprint, mask: mask)
        }
        // Drop the column of start timestamps if all the rows that had any were refused.
        columns.startTimestamps.emptyIfUnknown()
    }

    /// Moves all rows into the columns at once, and returns false if they have to be checked one by one.
    ///
    /// This fast path covers the usual case: all series are in ``KnownSeries``, and all samples are floats with
    /// accepted timestamps.
    private mutating func takeAll(of scratch: WriteScratch, masks: [UInt64]) -> Bool {
        let rows = scratch.series.rows
        let timestamps = scratch.series.timestamps
        guard scratch.series.histograms.isEmpty,
            !takesExemplars, masks.allSatisfy({ $0 != 0 }),
            !fates.contains(where: \.isDropped)
        else { return false }
        let accepted = acceptedTimestamps
        guard timestamps.allSatisfy({ accepted.contains($0) }),
            supersededTime == nil || !timestamps.contains(where: { isSuperseded($0) })
        else { return false }
        let sampleEnds = [UInt32](capacity: rows.count) { ends in
            var previous: UInt32 = 0
            for row in rows {
                guard row.sampleEnd > previous else { return }
                previous = row.sampleEnd
                ends.append(previous)
            }
        }
        guard sampleEnds.count == rows.count else { return false }
        columns.masks = masks
        columns.sampleEnds = sampleEnds
        columns.timestamps = timestamps
        columns.values = scratch.series.values
        columns.startTimestamps = scratch.series.startTimestamps
        return true
    }

    private func fault(_ error: SeriesKeyError) throws(WireError) -> SeriesFault {
        switch error {
        case .malformed(let error): throw error
        case .emptyName: .labelNameInvalid(name: "")
        case .duplicateName(let name):
            .duplicateLabelName(ShortText.prefix(of: name, bytes: 100))
        case .tooManyLabels:
            .tooManyLabelNames(count: nil, limit: limits.maxLabelNamesPerSeries)
        }
    }

    private func fault(
        of row: Int,
        in scratch: WriteScratch,
        by validation: WriteValidation
    ) -> SeriesFault? {
        scratch.series.withKey(ofRow: row) { key in
            do throws(SeriesFault) {
                try validation.check(key)
                return nil
            } catch {
                return error
            }
        }
    }

    private mutating func refuse(_ row: Int, of scratch: WriteScratch, for fault: SeriesFault) {
        let count =
            scratch.series.sampleRange(ofRow: row).count
            + Int(scratch.series.rows[row].histogramCount)
        refusals.add(fault.reason, count: count) {
            (fault.description, Self.describe(row, of: scratch))
        }
        guard takesExemplars else { return }
        exemplarRefusals.add(fault.reason, count: exemplars(ofRow: row, in: scratch).count) {
            (fault.description, Self.describe(row, of: scratch))
        }
    }

    private mutating func take(
        _ row: Int,
        of scratch: WriteScratch,
        fingerprint: Fingerprint,
        mask: UInt64
    ) {
        let before = takenCount
        for sample in scratch.series.sampleRange(ofRow: row) {
            let timestamp = scratch.series.timestamps[sample]
            guard !isSuperseded(timestamp) else {
                supersededCount += 1
                dropped.samples += 1
                continue
            }
            guard acceptedTimestamps.contains(timestamp) else {
                refuse(timestamp, ofRow: row, in: scratch)
                continue
            }
            columns.timestamps.append(timestamp)
            columns.values.append(scratch.series.values[sample])
            if !scratch.series.startTimestamps.isEmpty {
                columns.startTimestamps.append(scratch.series.startTimestamps[sample])
            }
        }
        takeHistograms(ofRow: row, in: scratch)
        if takesExemplars { takeExemplars(ofRow: row, in: scratch) }
        guard takenCount > before else { return }
        columns.sourceRows.append(UInt32(row))
        columns.fingerprints.append(fingerprint)
        columns.masks.append(mask)
        columns.sampleEnds.append(UInt32(columns.timestamps.count))
        if !scratch.series.histograms.isEmpty {
            columns.histogramEnds.append(UInt32(columns.histograms.timestamps.count))
        }
        if takesExemplars {
            columns.exemplarEnds.append(UInt32(columns.exemplars.count))
        }
    }

    /// Whether samples with this timestamp are dropped because another HA replica has already delivered them.
    func isSuperseded(_ timestamp: Int64) -> Bool {
        guard let supersededTime else { return false }
        return timestamp <= supersededTime
    }

    /// The total number of samples, histograms and exemplars in the columns.
    private var takenCount: Int {
        columns.timestamps.count + columns.histograms.timestamps.count + columns.exemplars.count
    }

    mutating func refuse(_ timestamp: Int64, ofRow row: Int, in scratch: WriteScratch) {
        let fault = fault(of: timestamp)
        refusals.add(fault.reason, count: 1) {
            (fault.description(with: limits), Self.describe(row, of: scratch))
        }
    }

    /// The reason why a timestamp is refused.
    func fault(of timestamp: Int64) -> TimestampFault {
        TimestampFault(timestamp, accepted: acceptedTimestamps)
    }

    static func describe(_ row: Int, of scratch: WriteScratch) -> String {
        scratch.series.withKey(ofRow: row) {
            ShortText.series($0, bytes: RefusalTally.describedLength)
        }
    }
}
