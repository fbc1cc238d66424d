public import ClusterInterface
internal import HeadStorage
public import MetricsModel
internal import Synchronization
internal import Telemetry

extension Ingester {
    public func select(_ request: SelectRequest) async throws -> [SelectedSeries] {
        guard let head = try readable(request.tenant) else { return [] }
        return try await head.collect(request, settings) { head, search, limit in
            head.select(&search, limit: limit)
                .map { SelectedSeries(labels: $0.labels, chunks: $0.chunks) }
        }
    }

    public func pages(_ request: SelectRequest) async throws -> SeriesPages? {
        guard let head = try readable(request.tenant) else { return SeriesPages() }
        let slices = try await head.collect(request, settings) {
            head,
            search,
            limit in [SeriesPages(head.pack(&search, limit: limit).map(PackedSeries.init))]
        }
        var pages = SeriesPages()
        for slice in slices { pages.append(slice) }
        return pages
    }

    public func streamSeries(
        _ request: SelectRequest,
        _ take: @escaping @Sendable (PackedSeries) async throws -> Void
    ) async throws {
        guard let head = try readable(request.tenant) else { return }
        // Only the list of series is held, with 24 bytes for each; their samples are read one series after another.
        let found = try await head.collect(request, settings) {
            head,
            search,
            limit in head.find(&search, limit: limit)
        }.sorted { $0.fingerprint < $1.fingerprint }
        var packer = SeriesPacker(pieceSize: settings.pieceSize)
        var left = found[...]
        var sliceCount = 64
        while !left.isEmpty {
            let slice = left.prefix(sliceCount)
            left = left.dropFirst(slice.count)
            try Task.checkCancellation()
            let selected = head.state.withReadLock { $0.head.select(slice, in: request.range) }
            var size = 0
            for (fingerprint, series) in selected {
                let series = SelectedSeries(labels: series.labels, chunks: series.chunks)
                size += series.packedSize
                for piece in packer.add(fingerprint, series) { try await take(piece) }
            }
            // Memory for about one piece at a time, however many samples the series have.
            sliceCount = sliceCount * settings.pieceSize / max(size, 1)
            sliceCount = min(max(sliceCount, 1), TenantHead.seriesPerSlice)
        }
        if let piece = packer.finish() { try await take(piece) }
    }

    public func series(_ request: SelectRequest) async throws -> [Labels] {
        guard let head = try readable(request.tenant) else { return [] }
        // The parts are sorted at the same time; sorting all of them then only merges these runs.
        return try await head.collect(request, settings) { head, search, limit in
            head.series(&search, limit: limit)
        } finishPart: {
            $0.sorted()
        }.sorted()
    }

    public func labelNames(_ request: SelectRequest) async throws -> [String] {
        guard let head = try readable(request.tenant) else { return [] }
        return try head.labels(nil, request, settings)
    }

    public func labelValues(_ name: String, _ request: SelectRequest) async throws -> [String] {
        guard let head = try readable(request.tenant) else { return [] }
        return try head.labels(name, request, settings)
    }

    public func exemplars(_ request: SelectRequest) async throws -> [SelectedExemplars] {
        guard let head = try readable(request.tenant) else { return [] }
        let found = head.state.withReadLock { $0.exemplars.select(request.matchers, request.range) }
        return found.map { SelectedExemplars(labels: $0.labels, exemplars: $0.exemplars) }
    }

    public func metadata(_ request: MetadataRequest) async throws -> [SeenMetadata] {
        guard let head = try readable(request.tenant) else { return [] }
        return head.state.withReadLock { $0.metadata.select(request.metric) }
    }

    public func wholeSince(_ tenant: TenantID, departure: Int64) async throws -> Int64 {
        let life = life
        guard life.takesReads else { throw IngesterError.notAcceptingReads(state: life.name) }
        let newest = max(
            newestTimestamp(of: tenant, receivedBy: max(past.unknownBefore, departure)),
            past.newest,
            heads.newestDropped(of: tenant)
        )
        return newest < .max ? newest + 1 : .max
    }

    public func wholeSince(
        _ tenant: TenantID,
        departure: Int64,
        among known: [String],
        forQueryFrom start: Int64
    ) async throws -> Int64? {
        let ring = seenRing.withLock { $0 }
        let hasMissedJoin = !ring.instances.isSubset(of: known.map { ByteString($0) })
        let hasMissedDeparture =
            newestTimestamp(of: tenant, receivedBy: departure) < start
            && newestTimestamp(of: tenant, receivedBy: ring.departure) >= start
        if !known.isEmpty, hasMissedJoin || hasMissedDeparture { return nil }
        return try await wholeSince(tenant, departure: max(departure, ring.departure))
    }

    /// No sample was further in the future than the tenant's limit allows.
    private func newestTimestamp(of tenant: TenantID, receivedBy time: Int64) -> Int64 {
        let ahead = limits.limits(for: tenant).creationGracePeriodMilliseconds
        let (newest, overflows) = time.addingReportingOverflow(ahead)
        return overflows ? .max : newest
    }

    public func newestSent(by tenant: TenantID) async throws -> Int64? {
        try readable(tenant)?.state.withReadLock { $0.recent.newestSent }
    }

    public func changes(of tenant: TenantID, in range: TimeRange) async throws -> [SampleChange] {
        let head = try readable(tenant)
        return [SampleChange(range: .all, number: firstChange)]
            + (head?.state.withReadLock { $0.changes.changes(in: range) } ?? [])
    }

    /// What the next run has to know if everything in memory is stored when this one ends.
    public var storedPast: StoredPast {
        StoredPast(
            unknownBefore: past.unknownBefore,
            newest: max(past.newest, heads.newestDropped)
        )
    }

    /// - Throws: ``IngesterError`` while the log is being replayed, because the answer would lack samples.
    func readable(_ tenant: TenantID) throws -> TenantHead? {
        let life = life
        guard life.takesReads else { throw IngesterError.notAcceptingReads(state: life.name) }
        return heads.existing(tenant)
    }
}

/// What an ingester knows of samples that are only in blocks because earlier runs have stored them.
public struct StoredPast: Sendable, Equatable {
    /// Nothing is known of samples that were received before this time, in milliseconds since the Unix epoch.
    public var unknownBefore: Int64
    /// The newest timestamp of samples that were received later, in milliseconds since the Unix epoch.
    public var newest: Int64

    public init(unknownBefore: Int64, newest: Int64) {
        self.unknownBefore = unknownBefore
        self.newest = newest
    }
}

/// Searches run in slices, so that a write waits for one slice at most.
extension TenantHead {
    /// Series that are checked while the lock is held.
    static let seriesPerSlice = 512
    /// Series for which another task is worth its cost: with the chunks of three hours, they take a millisecond to copy.
    private static func seriesPerTask(in range: TimeRange) -> Int {
        let hours = Double(range.end) / 3_600_000 - Double(range.start) / 3_600_000
        return Int(256 * 3 / min(max(hours, 3), 48))
    }

    /// The state of a search after a slice.
    enum Progress {
        case more
        case finished
        /// The label index was rebuilt, so that the search must start again.
        case outdated
    }

    /// Runs a search to its end.
    ///
    /// - Parameter slice: Continues the search; its argument is the number of series to check.
    /// - Throws: `CancellationError` between two slices, and the error of `refusal`.
    func run<Search>(
        unless refusal: () -> IngesterError? = { nil },
        _ begin: (borrowing Head) -> Search,
        slice: (borrowing Head, inout Search, _ limit: Int) -> Progress
    ) throws -> Search {
        while true {
            var search = state.withReadLock { begin($0.head) }
            var progress = Progress.more
            while progress == .more {
                try Task.checkCancellation()
                progress = state.withReadLock { slice($0.head, &search, Self.seriesPerSlice) }
                if progress == .more, let refusal = refusal() { throw refusal }
            }
            if progress == .finished { return search }
        }
    }

    /// The results of all slices of a search; a large search runs in several tasks.
    ///
    /// - Parameter finishPart: Changes the results of one of these tasks, without the lock.
    func collect<Found: Sendable>(
        _ request: SelectRequest,
        _ settings: IngestionSettings,
        _ slice: @escaping @Sendable (borrowing Head, inout SeriesSearch, _ limit: Int) -> [Found],
        finishPart: @escaping @Sendable ([Found]) -> [Found] = { $0 }
    ) async throws -> [Found] {
        try await traced("search head") { _ in
            try await collectParts(request, settings, slice, finishPart)
        }
    }

    private func collectParts<Found: Sendable>(
        _ request: SelectRequest,
        _ settings: IngestionSettings,
        _ slice: @escaping @Sendable (borrowing Head, inout SeriesSearch, _ limit: Int) -> [Found],
        _ finishPart: @escaping @Sendable ([Found]) -> [Found]
    ) async throws -> [Found] {
        while true {
            let search = state.withReadLock { $0.head.search(request.matchers, request.range) }
            let count = max(
                1,
                min(
                    settings.readConcurrency,
                    search.leftCount / Self.seriesPerTask(in: request.range)
                )
            )
            guard count > 1 else {
                if let found = try await collect(search, settings, slice) { return found }
                continue
            }
            let parts = search.parts(count)
            let found = try await withThrowingTaskGroup(of: (Int, [Found]?).self) { group in
                for (number, part) in parts.enumerated() {
                    group.addTask {
                        let collected = try await self.collect(part, settings, slice).map(
                            finishPart
                        )
                        return (number, collected)
                    }
                }
                var found = [[Found]?](repeating: nil, count: count)
                for try await (number, part) in group { found[number] = part }
                return found
            }
            if found.allSatisfy({ $0 != nil }) { return found.flatMap { $0 ?? [] } }
        }
    }

    /// The results of some slices of a search; nil if the search must start again.
    private func collect<Found>(
        _ search: SeriesSearch,
        _ settings: IngestionSettings,
        _ slice: (borrowing Head, inout SeriesSearch, _ limit: Int) -> [Found]
    ) async throws -> [Found]? {
        var search = search
        var found: [Found] = []
        let isLarge = search.leftCount > Self.seriesPerSlice
        while !search.isFinished {
            // Other requests on this thread do not wait for more than a slice.
            if !found.isEmpty { await Task.yield() }
            try Task.checkCancellation()
            // Before the first slice too: with long labels, those of many reads would fill the memory.
            if isLarge, let refusal = settings.refusalOfLargeReads() { throw refusal }
            let isCurrent = state.withReadLock { state in
                guard state.head.isCurrent(search) else { return false }
                found += slice(state.head, &search, Self.seriesPerSlice)
                return true
            }
            guard isCurrent else { return nil }
        }
        return found
    }

    /// The values of a label, or the names of all labels, sorted by their bytes.
    ///
    /// - Parameter name: The label; nil for the names of all labels.
    fileprivate func labels(
        _ name: String?,
        _ request: SelectRequest,
        _ settings: IngestionSettings
    ) throws -> [String] {
        let isWhole = request.matchers.isEmpty
        if isWhole, let known = labelAnswers[name],
            state.withReadLock({ $0.head.holds(known, in: request.range) })
        {
            return known.strings
        }
        let (search, found) = try run(unless: settings.refusalOfLargeReads) { head in
            (search: Self.labelSearch(name, request, head), found: [String]())
        } slice: { head, state, limit in
            guard var search = state.search.take() else { return .finished }
            guard head.isCurrent(search) else { return .outdated }
            let isMore = head.continueSearch(&search, limit: limit)
            if !isMore { state.found = head.strings(of: search) }
            state.search = search
            return isMore ? .more : .finished
        }
        if found.count >= Self.seriesPerSlice, let refusal = settings.refusalOfLargeReads() {
            throw refusal
        }
        let strings = found.sortedByBytes()
        if isWhole, let search,
            let answer = state.withReadLock({ $0.head.lasting(search, strings) })
        {
            labelAnswers.keep(answer, for: name)
        }
        return strings
    }

    private static func labelSearch(
        _ name: String?,
        _ request: SelectRequest,
        _ head: borrowing Head
    ) -> LabelSearch? {
        guard let name else { return head.searchLabelNames(request.matchers, request.range) }
        return head.searchLabelValues(name, request.matchers, request.range)
    }
}
