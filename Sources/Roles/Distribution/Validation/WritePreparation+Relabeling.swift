internal import ClusterInterface
internal import MetricsModel
internal import RemoteWrite

/// Applies the tenant's relabelling rules, once for each series and before its labels are checked.
extension WritePreparation {
    /// The result of relabelling for a row.
    enum RowFate: UInt8, Sendable {
        /// The row's label bytes are stored as they are.
        case final
        /// Relabelling changes the row's labels; the new fingerprint is cached, but the new labels are not built yet.
        case relabeled
        case dropped
        /// The rules drop the row, and this result was not cached yet.
        case newlyDropped

        var isDropped: Bool { self == .dropped || self == .newlyDropped }
    }

    /// Applies the relabelling rules, and replaces each row's fingerprint with the fingerprint of its new labels.
    ///
    /// - Parameter budget: Limits the total size of the new labels, and charges for them.
    mutating func relabel(
        _ scratch: WriteScratch,
        cache: RelabelCache,
        budget: inout RelabelBudget
    ) throws(PushError) {
        guard let relabeling = limits.relabeling else { return }
        let sent = columns.fingerprints
        let known = cache.fates(of: sent, tenant: seed, salt: relabeling.salt)
        var learned: [(sent: Fingerprint, fate: RelabelCache.Fate)] = []
        fates = Array(repeating: .final, count: sent.count)
        for row in sent.indices {
            switch known[row] {
            case .dropped?: fates[row] = .dropped
            case .stored(let fingerprint)?:
                guard fingerprint != sent[row] else { continue }
                columns.fingerprints[row] = fingerprint
                fates[row] = .relabeled
            case nil:
                guard
                    let (fate, isCanonical) = relabel(
                        row,
                        of: scratch,
                        by: relabeling,
                        budget: &budget
                    )
                else { continue }
                // Cache the result only if the labels arrived in canonical form. Other labels must be sorted in every
                // request, which a cache hit would skip.
                if isCanonical { learned.append((sent[row], fate)) }
                try budget.checkSize()
            }
        }
        cache.note(learned, tenant: seed, salt: relabeling.salt)
    }

    /// Builds the new labels of relabelled rows that are not in ``KnownSeries``, so that they can be checked and sent.
    mutating func writeLabels(
        of scratch: WriteScratch,
        masks: [UInt64],
        budget: inout RelabelBudget
    ) throws(PushError) {
        guard let relabeling = limits.relabeling else { return }
        for row in fates.indices where fates[row] == .relabeled && masks[row] == 0 {
            _ = relabel(row, of: scratch, by: relabeling, budget: &budget)
            try budget.checkSize()
        }
    }

    /// Counts a row that the tenant's own rules drop; the client did nothing wrong.
    mutating func drop(_ row: Int, of scratch: WriteScratch) {
        let sampleCount = scratch.series.sampleRange(ofRow: row).count
        let histogramCount = Int(scratch.series.rows[row].histogramCount)
        let count = sampleCount + histogramCount
        dropped.samples += sampleCount
        dropped.histograms += histogramCount
        if fates[row] == .newlyDropped {
            refusals.add(quietly: .relabelConfiguration, count: count) {
                (
                    "dropped by limits.metricRelabelConfigs or limits.dropLabels",
                    Self.describe(row, of: scratch)
                )
            }
        } else {
            refusals.add(silently: .relabelConfiguration, count: count)
        }
        guard takesExemplars else { return }
        let exemplarCount = exemplars(ofRow: row, in: scratch).count
        dropped.exemplars += exemplarCount
        exemplarRefusals.add(silently: .relabelConfiguration, count: exemplarCount)
    }

    /// Applies the rules to a row.
    ///
    /// - Returns: nil if the label bytes are invalid, which the later check reports.
    private mutating func relabel(
        _ row: Int,
        of scratch: WriteScratch,
        by relabeling: Relabeling,
        budget: inout RelabelBudget
    ) -> (fate: RelabelCache.Fate, isCanonical: Bool)? {
        let isCanonical: Bool
        do throws(SeriesKeyError) {
            isCanonical = try !scratch.series.canonicalise(row: row, maximumLabels: maximumLabels)
        } catch {
            return nil
        }
        let labels = scratch.series.withKey(ofRow: row, relabeling.apply)
        guard let labels else {
            fates[row] = .newlyDropped
            return (.dropped, isCanonical)
        }
        let hasChanged = scratch.series.withKey(ofRow: row) { key in
            labels.key.withUnsafeBytes { !$0.elementsEqual(key) }
        }
        if hasChanged, budget.reserve(labels.key.count) {
            scratch.series.replaceKey(ofRow: row, with: labels)
        }
        let fingerprint = Fingerprint(seed: seed, labels: labels)
        columns.fingerprints[row] = fingerprint
        fates[row] = .final
        return (.stored(fingerprint), isCanonical)
    }
}

extension Relabeling {
    /// Applies the rules to a row's label bytes.
    fileprivate func apply(_ key: UnsafeRawBufferPointer) -> Labels? {
        key.withMemoryRebound(to: UInt8.self) { apply(to: $0) }
    }
}
