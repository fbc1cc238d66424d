internal import BlockInspection
internal import MetricsModel
internal import PrometheusBlocks

/// A block of Prometheus in a folder; its files are open only while it is read.
struct SourceBlock {
    let path: String
    let meta: BlockMeta

    /// The maximum number of days with samples that can be imported from one block.
    ///
    /// The limit is far above the normal case, because servers make blocks that span a month at most.
    static let maximumDayCount = 4000
    /// The maximum number of errors per block that are reported individually.
    private static let maximumNamedFaults = 3
    /// The number of series between progress reports and cancellation checks.
    private static let seriesPerStep = 1024

    /// Reads the metadata of the block at a path; nil if the folder has no `meta.json`.
    init?(path: String) throws(PrometheusFormatError) {
        guard let file = try OpenFile.ifPresent(path + "/" + PrometheusBlockLayout.metaFile) else {
            return nil
        }
        self.path = path
        meta = try BlockMeta(file)
    }

    /// Whether the block's server has deleted the block since it was listed.
    var isGone: Bool { !Folder.exists(file(PrometheusBlockLayout.metaFile)) }

    /// The size of the tombstones file in bytes; nil if there is none.
    var tombstonesSize: Int? { Folder.size(of: file(PrometheusBlockLayout.tombstonesFile)) }

    /// A string that changes with the block's content; only the tombstones of a block can change.
    var version: String { "\(meta.id):\(tombstonesSize ?? 0)" }

    /// Counts the block's chunks within `range`, by day number.
    ///
    /// The counts come from the index, because the time range in `meta.json` does not always cover all chunks.
    func chunkCounts(within range: TimeRange) throws -> [Int64: Int] {
        let index = try IndexReader(OpenFile.required(file(PrometheusBlockLayout.indexFile)))
        var series = IndexedSeries()
        var counts: [Int64: Int] = [:]
        // Consecutive chunks usually belong to the same day. Count them in `run`, and update the dictionary only when
        // the day changes.
        var run: (day: Int64, count: Int) = (0, 0)
        var hasDamage = false
        for number in 0..<index.seriesCount {
            if number % Self.seriesPerStep == 0 { try Task.checkCancellation() }
            do { try index.read(number, into: &series) } catch {
                hasDamage = true
                continue
            }
            for chunk in series.chunks {
                // In snapshots from old Prometheus versions, a chunk that was still open has no end time.
                let last =
                    chunk.maxTime == .max ? max(chunk.minTime, meta.range.end) : chunk.maxTime
                guard let days = try days(chunk.minTime, last, range) else { continue }
                for day in days {
                    if day != run.day {
                        if run.count > 0 { counts[run.day, default: 0] += run.count }
                        guard counts.count <= Self.maximumDayCount else { throw tooManyDays }
                        run = (day, 0)
                    }
                    run.count += 1
                }
            }
        }
        if run.count > 0 { counts[run.day, default: 0] += run.count }
        // If the index is damaged, give every day of the block a count. Otherwise a day without a count would not be
        // read, and its damage would never be reported.
        if hasDamage, !meta.range.isEmpty,
            let days = try days(meta.range.start, meta.range.end - 1, range)
        {
            for day in days { counts[day, default: 0] += 1 }
        }
        return counts
    }

    /// Reads the selected series, and passes each one to the caller with its samples in the time range.
    ///
    /// - Parameter progress: Called with the completed fraction of the block.
    /// - Returns: Messages about damaged data that was skipped.
    func read(
        within range: TimeRange,
        selectors: [[LabelMatcher]],
        progress: (Double) -> Void,
        into receive: (SourceSeries) throws -> Void
    ) throws -> [String] {
        var reader: PrometheusBlockReader
        do { reader = try open() } catch { return [Self.lost(path, error)] }
        let external = meta.externalLabels
        let selectors = Self.selectors(selectors, forSeriesWith: external)
        var faults: [String] = []
        var faultCount = 0
        for number in 0..<reader.seriesCount {
            if number % Self.seriesPerStep == 0 {
                try Task.checkCancellation()
                progress(Double(number) / Double(reader.seriesCount))
            }
            try reader.read(number, within: range) { labels in
                selectors.contains { $0.allMatch(labels) }
            } report: { damage in
                faultCount += 1
                if faultCount <= Self.maximumNamedFaults { faults.append(message(damage)) }
            } receive: { labels, samples in
                try receive(
                    SourceSeries(labels: labels, externalLabels: external, samples: samples)
                )
            }
        }
        guard faultCount > faults.count else { return faults }
        let more = "\(faultCount - faults.count) more chunks or series are damaged"
        return faults + ["block \(meta.id): \(more) and left out \(Self.text(range))"]
    }

    static func lost(_ path: String, _ error: any Error) -> String {
        "block \(path.split(separator: "/").last ?? "") is left out: \(error)"
    }

    static func text(_ range: TimeRange) -> String {
        "from \(UTCTime.text(range.start)) to \(UTCTime.text(range.end))"
    }

    private func open() throws(PrometheusFormatError) -> PrometheusBlockReader {
        // Open the index last. If it still exists, the block has not been deleted, so a missing tombstones file means
        // that the block has no tombstones.
        let tombstones = try OpenFile.ifPresent(file(PrometheusBlockLayout.tombstonesFile))
        let index = try OpenFile.required(file(PrometheusBlockLayout.indexFile))
        return try PrometheusBlockReader(index: index, tombstones: tombstones) {
            number throws(PrometheusFormatError) in
            try OpenFile.required(file(PrometheusBlockLayout.chunkFile(number: number)))
        }
    }

    /// Returns the selectors to apply to the series of a block with the given external labels.
    ///
    /// A selector that does not match the external labels is dropped. In the remaining selectors, the matchers on
    /// external labels are removed.
    private static func selectors(
        _ selectors: [[LabelMatcher]],
        forSeriesWith external: Labels
    ) -> [[LabelMatcher]] {
        guard !selectors.isEmpty else { return [[]] }
        return selectors.compactMap { matchers in
            let isExternal = { (matcher: LabelMatcher) in external.value(of: matcher.name) != nil }
            guard matchers.filter(isExternal).allMatch(external) else { return nil }
            return matchers.filter { !isExternal($0) }
        }
    }

    private func message(_ damage: PrometheusBlockReader.Damage) -> String {
        var what = "a series is"
        if let labels = damage.labels, let chunk = damage.chunk {
            let times = Self.text(TimeRange(start: chunk.minTime, end: chunk.maxTime))
            what = "the samples of \(labels) \(times) are"
        }
        return "block \(meta.id): \(what) left out: \(damage.error)"
    }

    /// The numbers of the days that the times `first...last` cover within `range`; nil if these times lie outside
    /// `range`.
    private func days(
        _ first: Int64,
        _ last: Int64,
        _ range: TimeRange
    ) throws(Folder.Failure) -> ClosedRange<Int64>? {
        guard !range.isEmpty, last >= range.start, first < range.end else { return nil }
        let firstDay = SourceDay.number(containing: max(first, range.start))
        let lastDay = SourceDay.number(containing: min(last, range.end - 1))
        guard lastDay - firstDay < Self.maximumDayCount else { throw tooManyDays }
        return firstDay...lastDay
    }

    private var tooManyDays: Folder.Failure {
        .init(description: "it has more than \(Self.maximumDayCount) days; import a shorter range")
    }

    private func file(_ name: String) -> String { path + "/" + name }
}
