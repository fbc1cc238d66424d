public import ClusterInterface
internal import HeadStorage
public import MetricsModel
internal import Scheduling
internal import Synchronization
internal import Telemetry

extension Ingester {
    public func series(_ request: SelectRequest) async throws -> [Labels] {
        guard let read = try await beginRead(request) else { return [] }
        if let limit = request.limit { return try await firstSeries(limit, of: read) }
        // Each task sorts its own part, so that the final sort only has to merge sorted runs.
        return try await read.collect { head, search, _ in
            head.series(&search, limit: head.labelSetsPerSlice)
        } size: {
            $0.key.count + 64
        } finishPart: {
            $0.sorted()
        }.sorted()
    }

    private func firstSeries(_ count: Int, of read: HeadRead) async throws -> [Labels] {
        var (first, latest) = (FirstLabels(limit: count), [Labels]())
        _ = try await read.run {
            $0.search(read.request.matchers, read.request.range)
        } slice: { head, search in
            guard head.isCurrent(search) else { return .outdated }
            latest = head.series(&search, limit: head.labelSetsPerSlice)
            return search.isFinished ? .finished : .more
        } settle: { _ in
            for labels in exchange(&latest, with: []) { first.add(labels) }
            return first.size
        }
        return first.finish()
    }

    public func labelNames(_ request: SelectRequest) async throws -> [String] {
        try await labels(nil, request)
    }

    public func labelValues(_ name: String, _ request: SelectRequest) async throws -> [String] {
        try await labels(name, request)
    }

    private func labels(_ name: String?, _ request: SelectRequest) async throws -> [String] {
        try await beginRead(request)?.labels(name, cachedIn: labelAnswers) ?? []
    }

    public func exemplars(_ request: SelectRequest) async throws -> [SelectedExemplars] {
        guard let head = try readable(request.tenant) else { return [] }
        // Matchers run while the head is not locked.
        var wanted: Set<Fingerprint> = []
        for series in head.state.withReadLock({ $0.exemplars.allSeries }) {
            try Task.checkCancellation()
            if request.matchers.allMatch(series.labels) { wanted.insert(series.fingerprint) }
        }
        let found = head.state.withReadLock { state in
            state.exemplars.select(request.range) { series, _ in wanted.contains(series) }
        }
        // Labels are not charged, because the response shares their storage with the head.
        let count = found.reduce(0) { $0 + 1 + $1.exemplars.count }
        try AnswerMemory.charge(2 * count * MemoryLayout<Exemplar>.stride)
        return found.map { SelectedExemplars(labels: $0.labels, exemplars: $0.exemplars) }
    }

    public func metadata(_ request: MetadataRequest) async throws -> [SeenMetadata] {
        guard let head = try readable(request.tenant) else { return [] }
        let found = head.state.withReadLock { $0.metadata.select(request.metric) }
        // Strings are not charged, because the response shares their storage with the head.
        try AnswerMemory.charge(found.capacity * MemoryLayout<SeenMetadata>.stride)
        return found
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

    /// The highest timestamp that a sample can have if it was received by `time`.
    ///
    /// The bound follows from the tenant's limit on how far a timestamp may be in the future.
    private func newestTimestamp(of tenant: TenantID, receivedBy time: Int64) -> Int64 {
        let ahead = limits.limits(for: tenant).creationGracePeriodMilliseconds
        let (newest, overflows) = time.addingReportingOverflow(ahead)
        return overflows ? .max : newest
    }

    public func newestSent(by tenant: TenantID) async throws -> Int64? {
        try readable(tenant)?.state.withReadLock { $0.recent.newestSent }
    }

    public func sentSamples(of tenant: TenantID) async throws -> SentSamples {
        try await newestSent(by: tenant).map { .newest($0) }
            ?? .nothing(servingSince: servingSince.withLock { $0 })
    }

    public func changes(of tenant: TenantID, in range: TimeRange) async throws -> [SampleChange] {
        let head = try readable(tenant)
        return [SampleChange(range: .all, number: firstChange)]
            + (head?.state.withReadLock { $0.changes.changes(in: range) } ?? [])
    }

    /// The value to pass to ``setPast(_:)`` in the next run, provided that this run flushes everything before it ends.
    public var storedPast: StoredPast {
        StoredPast(
            unknownBefore: past.unknownBefore,
            newest: max(past.newest, heads.newestDropped)
        )
    }

    /// Creates the account that is charged for the memory of a response to another process.
    ///
    /// The account releases the charged bytes when it is deallocated.
    package func answerAccount(of tenant: TenantID) -> AnswerMemory.Account {
        let claim = ledger.claim(of: tenant, for: .queries)
        return { try claim.take(forAnswer: $0) }
    }

    /// Begins to search the series of a tenant; nil if it has none.
    func beginRead(_ request: SelectRequest) async throws -> HeadRead? {
        guard let head = try readable(request.tenant) else { return nil }
        return try await HeadRead(
            request,
            of: head,
            ledger: ledger,
            concurrency: settings.readConcurrency
        )
    }

    /// - Throws: ``IngesterError`` while the log is being replayed, because the answer would lack samples. It also
    ///   throws until missed deletions are applied to the tenant, because the answer could have deleted samples.
    func readable(_ tenant: TenantID) throws -> TenantHead? {
        let life = life
        guard life.takesReads else { throw IngesterError.notAcceptingReads(state: life.name) }
        guard !flusher.publisher.missedDeletions.withLock({ $0.seen(by: tenant) != nil }) else {
            throw IngesterError.notAcceptingReads(
                state:
                    "waiting to flush this tenant's samples, because it may have missed deletions"
            )
        }
        return heads.existing(tenant)
    }
}

/// Information about the samples that earlier runs of the ingester have stored, and that are therefore only in blocks.
public struct StoredPast: Sendable, Equatable {
    /// The arrival time before which nothing is known about the stored samples, in milliseconds since the Unix epoch.
    public var unknownBefore: Int64
    /// The newest timestamp of the samples that were received from ``unknownBefore`` on, in milliseconds since the Unix
    /// epoch.
    public var newest: Int64

    public init(unknownBefore: Int64, newest: Int64) {
        self.unknownBefore = unknownBefore
        self.newest = newest
    }
}
