internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Scheduling
internal import Synchronization

/// One request to the querier, with all restrictions that apply to it; every read of series goes through such an
/// object.
///
/// It holds the tenants, the selector of the access token, retention, deletions, known losses, memory and the deadline.
/// The ``ReadGate`` creates it, and ``selections(_:in:)`` gives access to ingesters and blocks.
final class TenantRead: Sendable {
    let subject: QuerySubject
    let deadline: QueryDeadline
    /// The request's entry in the scheduler, which also counts its compute time.
    let scheduled: ScheduledQuery
    let memory: MemoryAccount
    /// The trace so far; nil unless the client requested one.
    let trace = Mutex<QueryTrace?>(nil)
    private let gate: ReadGate
    private let fetcher: Fetcher
    /// The requested time ranges whose loss warnings have not been returned yet.
    private let ranges = Mutex<[TimeRange]>([])
    private let asked = ContinuousClock.now
    private let begin = Mutex<Duration?>(nil)
    private let sampleCount = Atomic(0)
    private let isIncomplete = Atomic(false)

    /// - Parameter partial: If given, answers may lack samples of ingesters that do not answer.
    init(
        _ subject: QuerySubject,
        _ deadline: QueryDeadline,
        _ scheduled: ScheduledQuery,
        _ memory: MemoryAccount,
        through gate: ReadGate,
        _ fetcher: Fetcher,
        partial: PartialAnswer?
    ) {
        self.subject = subject
        self.deadline = deadline
        self.scheduled = scheduled
        self.memory = memory
        self.gate = gate
        var fetcher = fetcher.allowing(partial, notes: AnswerNotes())
        fetcher.lists = memory
        fetcher.storedSelectors = CompiledSelectors(in: memory)
        self.fetcher = fetcher
    }

    var tenants: TenantSet { subject.tenants }

    // MARK: Reading

    /// Returns one selection for each tenant that the matchers select, limited to the series that the request may read.
    func selections(
        _ matchers: [LabelMatcher],
        in range: TimeRange
    ) throws(QueryError) -> [TenantSelection] {
        note([range])
        return try selections(matchers, in: range, fetcher)
    }

    /// Returns selections like ``selections(_:in:)``, but data that was lost in `range` causes no warning.
    ///
    /// Use it for an auxiliary lookup outside the time range of the answer.
    func selectionsWithoutLossWarnings(
        _ matchers: [LabelMatcher],
        in range: TimeRange
    ) throws(QueryError) -> [TenantSelection] {
        try selections(matchers, in: range, fetcher)
    }

    /// The selections including samples that retention hides but has not removed, for requests about what is stored.
    func storedSelections(
        _ matchers: [LabelMatcher],
        in range: TimeRange
    ) throws(QueryError) -> [TenantSelection] {
        var fetcher = fetcher
        fetcher.retention = .forever
        return try selections(matchers, in: range, fetcher)
    }

    /// Options for a fetch whose warnings become those of this request.
    var fetchOptions: TenantSelection.Options {
        .init(notes: fetcher.notes, partial: fetcher.partial)
    }

    /// Returns a reader of the blocks as they are stored, for requests about the size of blocks.
    ///
    /// - Throws: ``QueryError/badData(_:)`` if the request's access token hides some series.
    func blockReader() throws -> BlockReader {
        guard tenants.visible.isEmpty else {
            throw QueryError.badData("the size of blocks cannot be told for a part of the series")
        }
        return fetcher.blocks
    }

    private func selections(
        _ matchers: [LabelMatcher],
        in range: TimeRange,
        _ fetcher: Fetcher
    ) throws(QueryError) -> [TenantSelection] {
        if let message = matchers.excessMessage { throw .limit(message) }
        let (names, own) = tenants.pruned(matchers)
        // The matchers are interrupted when the request is cancelled or times out, and then give wrong answers. That is
        // safe, because `ReadGate` discards the result of such a request.
        let matchers = own.interruptibleIfSlow { [deadline] in deadline.wasToldToEnd }
        return names.map { tenant in
            TenantSelection(
                SelectRequest(tenant: tenant, matchers: matchers, range: range),
                fetcher,
                showsTenant: tenants.isFederated,
                deadline
            )
        }
    }

    /// Records time ranges that the answer depends on, so that ``takeWarnings(after:)`` reports losses in them.
    func note(_ more: [TimeRange]) {
        ranges.withLock { ranges in
            for range in more
            where !ranges.contains(where: { $0.start <= range.start && range.end <= $0.end }) {
                ranges.append(range)
            }
        }
    }

    /// Returns the warnings about data that the result may lack; call it after the fetch.
    ///
    /// - Parameter earlier: The warnings that the result already has.
    func takeWarnings(after earlier: [String] = []) async -> [String] {
        let ranges = ranges.withLock { exchange(&$0, with: []) }
        // If this request is a part of another querier's query, return no warnings: that querier adds them for the
        // whole query.
        guard !ranges.isEmpty, subject.measured != .part else { return [] }
        return lookbackWarnings(for: ranges) + (await warnings(in: ranges, after: earlier))
    }

    /// Returns a warning if `max_query_lookback` hides a part of the ranges that a client has asked for.
    private func lookbackWarnings(for ranges: [TimeRange]) -> [String] {
        // Skip service reports: they read far beyond the requested range, and give their own warning if the requested
        // range itself is not fully covered.
        guard subject.measured != .services,
            let lookback = tenants.smallest(
                \.maxQueryLookbackMilliseconds,
                in: gate.settings.limits
            )
        else { return [] }
        let oldest = now - lookback
        return ranges.contains { $0.start < oldest }
            ? [Querier.warning(aboutLookback: lookback)] : []
    }

    func warnings(in ranges: [TimeRange], after earlier: [String] = []) async -> [String] {
        let notes = fetcher.notes?.all ?? []
        let lost = await gate.lossWarnings(
            for: tenants,
            in: ranges,
            isWithoutStore: (earlier + notes).contains(where: Fetcher.isOutageNote)
        )
        return notes + (fetcher.partial?.warnings ?? []) + lost
    }

    // MARK: Limits

    /// Counts the compiled regular expressions of selectors as memory of the request.
    func charge(_ selectors: [[LabelMatcher]]) throws(MemoryLimitExceeded) {
        let size = selectors.joined().reduce(0) { $0 + $1.memorySize }
        if size > 0 { try memory.charge(size) }
    }

    /// Refuses a request or slows it down, according to its tenants' `query_rejection` rules; requests without a
    /// `ruleKind` are exempt.
    ///
    /// - Parameter range: The time range of all samples that the request reads; nil if it reads none.
    func applyRejections(reading range: TimeRange?) throws {
        guard let kind = subject.ruleKind else { return }
        let rejections = subject.tenants.tenants
            .map { ($0, gate.settings.limits.limits(for: $0).queryRejection) }.filter(\.1.isEnabled)
        guard !rejections.isEmpty else { return }
        var traits = QueryTraits()
        traits.kind = kind
        traits.text = subject.text
        traits.range = range
        traits.step = subject.step == 0 ? nil : subject.step
        traits.now = now
        traits.userAgent = subject.origin.userAgent
        traits.dashboard = subject.origin.dashboard
        traits.panel = subject.origin.panel
        for (tenant, rejection) in rejections {
            guard let (number, rule) = rejection.rule(for: traits) else { continue }
            switch rule.action {
            case .slow: scheduled.slowDown()
            case .reject:
                throw QueryError.limit(
                    "queries like this one are refused for tenant \(tenant) (entry \(number) of query_rejection); "
                        + "change the query, or ask those who operate this service"
                )
            }
        }
    }

    /// - Throws: ``QueryError/limit(_:)`` if the number of series or samples exceeds a per-query limit of one of the
    ///   tenants.
    func checkSize(
        seriesCount: Int,
        sampleCount: Int
    ) throws {
        if let limit = tenants.smallest(\.maxFetchedSeriesPerQuery, in: gate.settings.limits),
            seriesCount > limit
        {
            throw QueryError.limit(
                "the query reads \(seriesCount) series, and max_fetched_series_per_query is \(limit); "
                    + "select fewer series"
            )
        }
        if let limit = tenants.smallest(\.maxSamplesPerQuery, in: gate.settings.limits),
            sampleCount > limit
        {
            throw QueryError.limit(
                "the query reads \(sampleCount) samples, and max_samples_per_query is \(limit); "
                    + "select fewer series or a shorter range"
            )
        }
    }

    // MARK: Time

    /// The time since the request arrived.
    var age: Duration { ContinuousClock.now - asked }

    /// The current time, in milliseconds since the Unix epoch.
    var now: Int64 { gate.settings.now() }

    /// How long the request waited for the concurrency limit; nil while it is still waiting.
    var queued: Duration? { begin.withLock { $0 } }

    func start() { begin.withLock { $0 = age } }

    /// The approximate number of samples that the request reads; 0 until that is known.
    var samples: Int { sampleCount.load(ordering: .relaxed) }

    func willRead(_ samples: Int) { sampleCount.add(samples, ordering: .relaxed) }

    /// Whether some ingester did not answer.
    ///
    /// The result may then lack samples whose write has not reached a quorum, so the result is not cached.
    var lacksIngester: Bool { isIncomplete.load(ordering: .relaxed) }

    func noteMissingIngester() { isIncomplete.store(true, ordering: .relaxed) }

    /// Runs long work in the time slices of the tenant; `work` must call ``giveWay()`` often.
    ///
    /// - Parameter size: The approximate number of samples; small work runs ahead of the tenant's other work.
    func compute<Value: Sendable>(
        size: Int = 0,
        _ work: @escaping @Sendable () throws -> Value
    ) async throws -> Value {
        try await scheduled.run(on: gate.workers, size: size, work)
    }

    /// Lets other queries compute first if it is their turn; call it on the scheduler's worker threads.
    ///
    /// - Throws: As ``check()`` does.
    @Sendable func giveWay() throws {
        scheduled.giveWay()
        try check()
    }

    /// - Throws: ``QueryError`` if the request was cancelled or has timed out.
    @Sendable func check() throws { try deadline.check() }
}
