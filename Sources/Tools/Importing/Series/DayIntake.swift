internal import MetricsModel

/// Receives one day's series from a source, and selects, relabels, validates and sorts them for writing to blocks.
final class DayIntake {
    let sorter: PieceSorter
    private(set) var counts = ImportCounts()
    private(set) var labelNames: [Fingerprint: [UInt8]] = [:]
    /// Whether any series has histograms or start timestamps.
    private(set) var hasOtherSamples = false

    /// The names in ``ImportSettings/droppedLabels`` that have occurred in at least one series.
    private(set) var droppedNames: Set<ByteString> = []
    /// Whether any `le` or `quantile` value was rewritten to match the store's spelling, such as `1.0` for `1`.
    private(set) var hasRespelled = false

    private let bounds: StoredBounds
    private let day: ImportDay
    private let settings: ImportSettings
    private let dropped: LabelNameSet
    private let seed: TenantSeed
    private let fail: (String) -> Void

    private static let maximumLabelNames = 100_000
    /// The maximum total size in bytes of a series' labels, regardless of the tenant's limits.
    ///
    /// It ensures that the labels fit in one page of a block.
    private static let maximumKeySize = 512 << 10
    /// The maximum number of characters of a series' labels that a message quotes.
    private static let quotedLength = 200

    init(
        _ day: ImportDay,
        _ settings: ImportSettings,
        bounds: StoredBounds,
        fail: @escaping (String) -> Void
    ) {
        sorter = PieceSorter(
            directory: settings.temporaryDirectory,
            maximumMemory: settings.sortMemory
        )
        self.bounds = bounds
        self.day = day
        self.settings = settings
        self.fail = fail
        dropped = LabelNameSet(settings.droppedLabels)
        seed = TenantSeed(day.tenant)
    }

    func add(_ series: SourceSeries) throws {
        try Task.checkCancellation()
        let whole = series.labels.adding(series.externalLabels, replacing: true)
        guard
            settings.selectors.isEmpty || settings.selectors.contains(where: { $0.allMatch(whole) })
        else { return }
        let samples = taken(series.samples)
        var exemplars = series.exemplars.filter { day.taken.contains($0.timestamp) }
        guard !samples.isEmpty || !exemplars.isEmpty else { return }
        var labels = (dropped.isEmpty ? whole : whole.dropping(dropped))
            .adding(settings.addedLabels, replacing: false)
        if let fault = fault(of: series.labels, becoming: labels) {
            counts.refused += samples.count
            fail("series \("\(labels)".prefix(Self.quotedLength)) is left out: \(fault)")
            return
        }
        if let stored = bounds.respelled(labels) { (labels, hasRespelled) = (stored, true) }
        counts.lostExemplars += exemplars.count
        exemplars.removeAll { !$0.isStorable || (try? Labels(validating: $0.labels.key)) == nil }
        counts.lostExemplars -= exemplars.count
        try noteNames(of: labels)
        hasOtherSamples =
            hasOtherSamples || !samples.histograms.isEmpty
            || samples.startTimestamps.contains { $0 != 0 }
        let replica = dropped.isEmpty ? .empty : whole.keeping(dropped)
        if droppedNames.count < settings.droppedLabels.count {
            replica.visitLabels { name, _ in
                droppedNames.insert(ByteString(String(decoding: name, as: UTF8.self)))
            }
        }
        try sorter.add(
            SeriesPiece(
                labels: labels,
                replica: replica,
                samples: samples,
                exemplars: exemplars
            )
        )
    }

    /// The samples that can be stored, in order of time.
    private func taken(_ given: SampleColumns) -> SampleColumns {
        var samples = given
        let range = day.taken
        samples.removeUnstorable { if range.contains($0) { counts.invalid += 1 } }
        if !samples.isInOrder {
            samples.putInOrder { if range.contains($0) { counts.repeated += 1 } }
        }
        if !day.expired.isEmpty { counts.expired += samples.count(in: day.expired) }
        if !day.future.isEmpty { counts.future += samples.count(in: day.future) }
        return samples.part(in: range)
    }

    private func fault(of given: Labels, becoming labels: Labels) -> String? {
        guard labels.key.count <= Self.maximumKeySize else {
            return "its labels have more than \(Self.maximumKeySize) bytes"
        }
        guard (try? given.key.withUnsafeBufferPointer(Labels.validate)) != nil else {
            return "a label is empty, out of order or there twice"
        }
        do {
            try settings.checkLabels(labels, day.limits)
            return nil
        } catch {
            return "\(error)"
        }
    }

    private func noteNames(of labels: Labels) throws {
        labels.visitLabels { name, _ in
            let hash = Fingerprint(seed: seed, key: UnsafeRawBufferPointer(name))
            if labelNames.index(forKey: hash) == nil { labelNames[hash] = Array(name) }
        }
        guard labelNames.count <= Self.maximumLabelNames else {
            throw ImportError.tooManyLabelNames(limit: Self.maximumLabelNames)
        }
    }
}

extension Labels {
    /// - Parameter replacing: Whether a label of `more` replaces one of the same name.
    fileprivate func adding(_ more: Labels, replacing: Bool) -> Labels {
        var (result, scratch) = (key, [UInt8]())
        more.visitLabels { name, value in
            guard replacing || !has(name) else { return }
            scratch.removeAll(keepingCapacity: true)
            result.withUnsafeBufferPointer {
                SeriesKey.copy($0, setting: name, to: value, behind: &scratch)
            }
            swap(&result, &scratch)
        }
        return Labels(unchecked: result)
    }

    private func has(_ wanted: UnsafeBufferPointer<UInt8>) -> Bool {
        var isFound = false
        visitLabels { name, _ in isFound = isFound || compareBytes(name, wanted) == 0 }
        return isFound
    }
}
