internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Scheduling
internal import Synchronization

/// What a request to the querier asks for, as lists and logs show it.
public struct QuerySubject: Sendable {
    /// Such as `instant` or `series`; the label `kind` of metrics.
    public var kind: String { measured.rawValue }
    let measured: QueryingMetrics.Kind
    public let tenants: TenantSet
    /// The expression, or the selectors.
    public let text: String
    /// The first and the last step, or the range that is read.
    public let start: Int64
    public let end: Int64
    /// Milliseconds, as all times here; 0 without steps.
    public let step: Int64
    public let origin: QueryOrigin
    /// Whether a rule needs the answer, and no client.
    let isForRule: Bool

    /// What rules of ``QueryRejection`` call it; nil if they do not apply.
    let ruleKind: QueryRule.Kind?

    /// Whether the request has a query, and not only selectors.
    var hasQuery: Bool { [.instant, .range, .part].contains(measured) }

    /// Whether the request has to have a query, and has none.
    var lacksQuery: Bool { hasQuery && text.allSatisfy(\.isWhitespace) }

    init(_ part: QueryPart) { self.init(part.request, as: .part) }

    init(_ request: QueryRequest, as kind: QueryingMetrics.Kind? = nil) {
        measured = kind ?? (request.step == 0 ? .instant : .range)
        ruleKind = request.step == 0 ? .instant : .range
        tenants = request.tenants
        text = request.text
        (start, end, step) = (request.start, request.end, request.step)
        origin = .current
        isForRule = request.isForRule
    }

    /// - Parameters:
    ///   - text: Selectors or a name; empty for all series.
    ///   - ruleKind: See ``ruleKind``.
    init(
        _ kind: QueryingMetrics.Kind,
        _ tenants: TenantSet,
        _ text: String,
        in range: TimeRange,
        ruleKind: QueryRule.Kind? = nil
    ) {
        measured = kind
        self.ruleKind = ruleKind
        self.tenants = tenants
        self.text = text
        (start, end, step) = (range.start, range.end, 0)
        origin = .current
        isForRule = false
    }
}

/// Who sent a request, by its own words.
public struct QueryOrigin: Sendable {
    /// The header `User-Agent`.
    public var userAgent = ""
    /// The dashboard and its panel, which Grafana sends.
    public var dashboard = ""
    public var panel = ""
    /// Whether the request only shows what is there, so that it does not count as a use of the metrics.
    public var isOverview = false

    public init() {}

    /// What is known, by the names in lists and logs.
    package var fields: [(name: String, value: String)] {
        [("user_agent", userAgent), ("dashboard", dashboard), ("panel", panel)]
            .filter { !$0.value.isEmpty }
    }

    /// The client that the current task works for.
    @TaskLocal public static var current = QueryOrigin()
}

/// A request that the querier works on, or that waits for the concurrency limit.
final class RunningQuery: Sendable {
    let subject: QuerySubject
    let deadline: QueryDeadline
    /// Counts the time that the query computes.
    let scheduled: ScheduledQuery
    let memory: MemoryAccount
    private let asked = ContinuousClock.now
    private let begin = Mutex<Duration?>(nil)
    private let sampleCount = Atomic(0)
    private let isIncomplete = Atomic(false)

    init(
        _ subject: QuerySubject,
        _ deadline: QueryDeadline,
        _ scheduled: ScheduledQuery,
        _ memory: MemoryAccount
    ) {
        self.subject = subject
        self.deadline = deadline
        self.scheduled = scheduled
        self.memory = memory
    }

    /// An account that gives its bytes back when it is released; the query may go on with another part.
    func memoryOfPart() -> MemoryAccount {
        MemoryAccount(name: memory.name, limit: .max, parent: memory)
    }

    /// The time since the request arrived.
    var age: Duration { ContinuousClock.now - asked }

    /// How long it waited for the concurrency limit; nil while it waits.
    var queued: Duration? { begin.withLock { $0 } }

    func start() { begin.withLock { $0 = age } }

    /// About as many samples are read; 0 until that is known.
    var samples: Int { sampleCount.load(ordering: .relaxed) }

    func willRead(_ samples: Int) { sampleCount.add(samples, ordering: .relaxed) }

    /// Whether an ingester did not answer, which may have samples that were not acknowledged.
    var lacksIngester: Bool { isIncomplete.load(ordering: .relaxed) }

    func noteMissingIngester() { isIncomplete.store(true, ordering: .relaxed) }

    /// Lets other queries compute first if it is their turn; for threads of the scheduler.
    ///
    /// - Throws: As ``check()`` does.
    @Sendable func giveWay() throws {
        scheduled.giveWay()
        try check()
    }

    /// - Throws: ``QueryError`` if it has to end.
    @Sendable func check() throws { try deadline.check() }
}
