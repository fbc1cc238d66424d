internal import ClusterInterface
package import MetricsModel
internal import PromQL
internal import Scheduling

/// Reads all samples of series, for answers that may be larger than memory.
package struct SeriesReader: Sendable {
    let gate: ReadGate
    let admission: AdmissionStage
    /// Limits how many reads and queries fetch series at the same time.
    let limiter: ConcurrencyLimiter

    var settings: QueryingSettings { gate.settings }

    typealias TakeSamples = @Sendable (Labels, SampleColumns) throws -> Void
    /// Lets other queries compute if it is their turn, and throws if the read was cancelled or has timed out.
    package typealias Check = @Sendable () throws -> Void

    /// Reads the samples of all matching series, one series after the other in the order of their labels.
    ///
    /// Only some of the series are in memory at a time.
    ///
    /// - Parameters:
    ///   - newFile: Creates a temporary file for the series that do not fit into memory. The closure and the file's
    ///     methods throw ``QueryError``.
    ///   - take: Receives the samples within the range; called on other threads, but never twice at the same time.
    ///     It must call its third argument regularly while it works on a long series.
    /// - Returns: Warnings about what the samples may lack.
    /// - Throws: ``QueryError``, also if a file cannot be written, or the error of `take`.
    package func readSeries(
        of tenants: TenantSet,
        matching matchers: [LabelMatcher],
        in range: TimeRange,
        newFile: @escaping @Sendable () throws -> any ScratchFile,
        _ take: @escaping @Sendable (Labels, SampleColumns, Check) throws -> Void
    ) async throws -> [String] {
        let deltas = DeltaWarning()
        let warnings = try await reading(
            .remoteRead,
            tenants,
            [matchers],
            in: range,
            newFile: newFile
        ) { read in
            let check: Check = { try read.running.giveWay() }
            try await self.run(read, matchers) { labels, samples in
                deltas.note(labels)
                try take(labels, samples, check)
            }
        }
        return warnings + deltas.texts(advice: "query them with sum_over_time instead of increase")
    }

    /// Runs a read under the same deadline and cancellation rules as a query.
    func reading(
        _ kind: QueryingMetrics.Kind,
        _ tenants: TenantSet,
        _ selectors: [[LabelMatcher]],
        in range: TimeRange,
        newFile: @escaping @Sendable () throws -> any ScratchFile,
        _ body: @escaping @Sendable (SeriesRead) async throws -> Void
    ) async throws -> [String] {
        let subject = QuerySubject(kind, tenants, matching: selectors, in: range)
        return try await gate.run(subject, isRepeatable: false) { read in
            try read.charge(selectors)
            admission.recordUse(of: selectors, by: read)
            try await body(SeriesRead(running: read, range: range, newFile: newFile))
        }.warnings
    }

    func run(
        _ read: SeriesRead,
        _ matchers: [LabelMatcher],
        _ take: @escaping TakeSamples
    ) async throws {
        // Sorts the series if they do not arrive in label order.
        let sorter = sorter(read)
        for selection in try read.running.selections(matchers, in: read.range) {
            let pass = try await limiter.run(for: read.running.scheduled.tenant) {
                try await selection.pass(size: settings.readPartSize) { self.sorter(read) }
            }
            let passes = pass.sorted
            guard read.tenants.isFederated || passes.count > 1 else {
                return try await run(pass, .whole, read, take)
            }
            for pass in passes { try await run(pass, .sources, read, sorter.add) }
        }
        let frame = SeriesPass.Frame(tenant: read.tenants.tenants[0], range: read.range)
        let pass = SeriesPass(frame: frame, recent: try sorter.finish())
        try await run(pass, .sorted, read, take)
    }

    func sorter(_ read: SeriesRead) -> SeriesSorter {
        SeriesSorter(
            runSize: settings.readPartSize,
            memory: read.running.memory,
            newFile: read.newFile
        )
    }

    /// The kind of series in a pass, which decides what counts towards the limits.
    enum SeriesContent {
        /// The pass has each series once with all of its samples, so both series and samples count towards the limits.
        case whole
        /// The pass has partial series that will be sorted and read again, so only its samples count towards the
        /// limits.
        ///
        /// Other passes may have samples of the same series.
        case sources
        /// The pass has each series once after sorting; its samples were already counted, so only the series count.
        case sorted
    }

    func run(
        _ pass: SeriesPass,
        _ content: SeriesContent,
        _ read: SeriesRead,
        _ take: @escaping TakeSamples
    ) async throws {
        var pass = pass
        var seriesCount = 0
        while true {
            // Use a separate account for each batch, so that the batch's memory is released at the end of the
            // iteration.
            let memory = read.running.memory.part()
            guard
                let series = try await pass.next(
                    size: settings.readPartSize,
                    memory,
                    read.running.check
                )
            else { return }
            if content != .sorted { read.running.willRead(series.size) }
            if content != .sources { seriesCount += series.count }
            try read.running.checkSize(seriesCount: seriesCount, sampleCount: read.running.samples)
            try await self.read(series, in: pass.stored?.reader, read, memory, take)
        }
    }

    /// Reads series in the order of their labels, some of them at a time.
    private func read(
        _ series: FetchedSeries,
        in blocks: BlockReader?,
        _ read: SeriesRead,
        _ memory: MemoryAccount,
        _ take: @escaping TakeSamples
    ) async throws {
        // Charge the label sets separately: series that share long values take far more memory as label sets than they
        // do in their pages.
        var entries = try (0..<series.count).map { index in
            let labels = series.labels(at: index)
            try memory.charge(labels.key.count + 64)
            return (labels: labels, index: index)
        }
        entries.sort { $0.labels < $1.labels }
        var rest = entries[...]
        while !rest.isEmpty {
            let part = part(of: rest, series)
            rest = rest[part.endIndex...]
            let memory = memory.part()
            var loaded = series
            if let blocks {
                loaded = try await series.loading(
                    part.map(\.index),
                    from: blocks,
                    memory: memory,
                    check: read.running.check
                )
            }
            try await read.running.compute(size: read.running.samples) { [loaded] in
                var samples = SampleColumns()
                for entry in part {
                    try read.running.giveWay()
                    try loaded.read(entry.index, into: &samples)
                    samples.keep(read.range)
                    guard !samples.isEmpty else { continue }
                    // Charge twice the size of the samples, because `take` encodes the whole series and the encoded
                    // copy is in memory too.
                    let lists = samples.histograms.values.reduce(0) { $0 + $1.listSize }
                    let size = 2 * (16 * samples.timestamps.count + lists)
                    try memory.charge(size)
                    defer { memory.release(size) }
                    try take(entry.labels, samples)
                }
            }
            withExtendedLifetime(memory) {}
        }
    }

    /// The longest prefix of `entries` whose samples in blocks fit into about ``QueryingSettings/readPartSize`` bytes.
    ///
    /// The prefix has at least one entry.
    private func part(
        of entries: ArraySlice<(labels: Labels, index: Int)>,
        _ series: FetchedSeries
    ) -> ArraySlice<(labels: Labels, index: Int)> {
        var size = 0
        let end = entries.firstIndex { entry in
            // Assume 4 bytes per sample: the maximum is 16, but most samples take far less.
            size += 4 * series.storedSize(at: entry.index)
            return size > settings.readPartSize
        }
        return entries[..<max(end ?? entries.endIndex, entries.startIndex + 1)]
    }
}

/// What all steps of a read have in common.
struct SeriesRead: Sendable {
    let running: TenantRead
    let range: TimeRange
    /// Creates a file for what does not fit into memory.
    let newFile: @Sendable () throws -> any ScratchFile

    var tenants: TenantSet { running.tenants }
}

extension SampleColumns {
    /// Removes all samples outside a range.
    ///
    /// The call is cheap if all samples are inside the range.
    fileprivate mutating func keep(_ range: TimeRange) {
        let isWhole = [timestamps, histograms.timestamps].allSatisfy { times in
            times.first.map(range.contains) ?? true && times.last.map(range.contains) ?? true
        }
        if !isWhole { removeAll { !range.contains($0) } }
    }
}
