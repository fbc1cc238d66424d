internal import ClusterInterface
package import MetricsModel
internal import PromQL
internal import Scheduling

/// Reads of all samples, for answers that may be larger than memory.
extension Querier {
    typealias TakeSamples = @Sendable (Labels, SampleColumns) throws -> Void

    /// Reads the samples of all matching series, one series after the other in the order of their labels.
    ///
    /// Only a part of the series is in memory at a time.
    ///
    /// - Parameters:
    ///   - newFile: Creates a file for what does not fit into that memory; throws ``QueryError``, as the file does.
    ///   - take: Gets the samples within the range; called on other threads, but never twice at the same time.
    /// - Throws: ``QueryError``, also if a file cannot be written, or the error of `take`.
    package func readSeries(
        of tenants: TenantSet,
        matching matchers: [LabelMatcher],
        in range: TimeRange,
        newFile: @escaping @Sendable () throws -> any ScratchFile,
        _ take: @escaping @Sendable (Labels, SampleColumns) throws -> Void
    ) async throws {
        try await reading(.remoteRead, tenants, [matchers], in: range, newFile: newFile) { read in
            try await self.run(read, matchers, take)
        }
    }

    /// Begins a read, which ends as a query does.
    func reading(
        _ kind: QueryingMetrics.Kind,
        _ tenants: TenantSet,
        _ selectors: [[LabelMatcher]],
        in range: TimeRange,
        newFile: @escaping @Sendable () throws -> any ScratchFile,
        _ body: @escaping @Sendable (SeriesRead) async throws -> Void
    ) async throws {
        let subject = QuerySubject(kind, tenants, Self.text(selectors), in: range)
        try await timed(subject) { running in
            self.recordUse(of: selectors, subject)
            let read = SeriesRead(
                running: running,
                tenants: tenants,
                range: range,
                newFile: newFile
            )
            do {
                try await body(read)
            } catch let error as MemoryLimitExceeded {
                throw QueryError.evaluation(.outOfMemory(error))
            }
        }
    }

    func run(
        _ read: SeriesRead,
        _ matchers: [LabelMatcher],
        _ take: @escaping TakeSamples
    ) async throws {
        let (names, matchers) = read.tenants.pruned(matchers)
        // Takes series that do not come in the order of labels.
        let sorter = sorter(read)
        for tenant in names {
            let pass = try await begin(
                SelectRequest(tenant: tenant, matchers: matchers, range: read.range),
                read
            )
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

    private func begin(_ request: SelectRequest, _ read: SeriesRead) async throws -> SeriesPass {
        let tenant = request.tenant
        var rename: (@Sendable (Labels) -> Labels)?
        if read.tenants.isFederated { rename = { TenantSet.labels($0, of: tenant) } }
        return try await fetchLimiter.run(for: read.running.scheduled.tenant) {
            try await fetcher.pass(
                withinRetention(request),
                size: settings.readPartSize,
                oldest: settings.retention.oldestTime(of: tenant),
                memory: read.running.memory,
                rename: rename,
                newSorter: { sorter(read) }
            )
        }
    }

    func sorter(_ read: SeriesRead) -> SeriesSorter {
        SeriesSorter(
            runSize: settings.readPartSize,
            memory: read.running.memory,
            newFile: read.newFile
        )
    }

    /// What the series of a pass are, which decides what is counted for the limits.
    enum SeriesContent {
        /// Each series once, with all of its samples.
        case whole
        /// Samples of series that are sorted and read again; others may have the same series.
        case sources
        /// Each series once, with samples that were counted before.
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
            // Gives back what the series take.
            let memory = read.running.memory.child
            guard
                let series = try await pass.next(
                    size: settings.readPartSize,
                    memory,
                    read.running.check
                )
            else { return }
            if content != .sorted { read.running.willRead(series.size) }
            if content != .sources { seriesCount += series.count }
            try checkSize(
                seriesCount: seriesCount,
                sampleCount: read.running.samples,
                read.tenants
            )
            try await self.read(series, read, memory, take)
        }
    }

    /// Reads series in the order of their labels, some of them at a time.
    private func read(
        _ series: FetchedSeries,
        _ read: SeriesRead,
        _ memory: MemoryAccount,
        _ take: @escaping TakeSamples
    ) async throws {
        var places = (0..<series.count).map { (labels: series.labels(at: $0), index: $0) }
        try memory.charge(places.reduce(0) { $0 + $1.labels.key.count + 64 })
        places.sort { $0.labels < $1.labels }
        var rest = places[...]
        while !rest.isEmpty {
            let part = part(of: rest, series)
            rest = rest[part.endIndex...]
            let memory = memory.child
            let loaded = try await series.loading(
                part.map(\.index),
                from: fetcher.blocks,
                memory: memory,
                check: read.running.check
            )
            try await read.running.scheduled.run(on: workers, size: read.running.samples) {
                var samples = SampleColumns()
                for place in part {
                    try read.running.giveWay()
                    try loaded.read(place.index, into: &samples)
                    samples.keep(read.range)
                    if !samples.isEmpty { try take(place.labels, samples) }
                }
            }
            withExtendedLifetime(memory) {}
        }
    }

    /// The first series that are read together: those whose samples in blocks have about ``QueryingSettings/readPartSize``
    /// bytes.
    private func part(
        of places: ArraySlice<(labels: Labels, index: Int)>,
        _ series: FetchedSeries
    ) -> ArraySlice<(labels: Labels, index: Int)> {
        var size = 0
        let end = places.firstIndex { place in
            // A sample has at most 16 bytes, mostly far less.
            size += 4 * series.storedSize(at: place.index)
            return size > settings.readPartSize
        }
        return places[..<max(end ?? places.endIndex, places.startIndex + 1)]
    }
}

/// What all steps of a read have in common.
struct SeriesRead: Sendable {
    let running: RunningQuery
    let tenants: TenantSet
    let range: TimeRange
    /// Creates a file for what does not fit into memory.
    let newFile: @Sendable () throws -> any ScratchFile
}

extension MemoryAccount {
    /// An account that gives back its bytes when it is gone.
    var child: MemoryAccount { MemoryAccount(name: name, limit: limit, parent: self) }
}

extension SampleColumns {
    /// Removes all samples outside of a range.
    ///
    /// This costs little if there are none.
    fileprivate mutating func keep(_ range: TimeRange) {
        let isWhole = [timestamps, histograms.timestamps].allSatisfy { times in
            times.first.map(range.contains) ?? true && times.last.map(range.contains) ?? true
        }
        if !isWhole { removeAll { !range.contains($0) } }
    }
}
