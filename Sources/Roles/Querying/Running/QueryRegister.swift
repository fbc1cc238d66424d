internal import MetricsModel
internal import PromQL
internal import Scheduling
internal import Synchronization

/// A request that runs or waits.
public struct ActiveQuery: Sendable {
    /// Unique as long as the process runs.
    public let id: Int
    public let subject: QuerySubject
    public let age: Duration
    /// How long the request waited for other queries; nil while it is still waiting.
    public let queued: Duration?
    /// The compute time of the request's evaluation so far, summed over all cores.
    public let computed: Duration
    /// The approximate number of samples that the request reads.
    public let samples: Int
    /// The memory that the request holds, in bytes.
    public let memory: Int
}

/// A request that has ended.
public struct FinishedQuery: Sendable {
    public let subject: QuerySubject
    /// The total duration, including the wait for other queries.
    public let duration: Duration
    public let queued: Duration
    public let computed: Duration
    public let samples: Int
    /// The peak memory in bytes.
    public let memory: Int
}

/// The total cost of recent requests with the same query text.
public struct QueryCost: Sendable {
    public let subject: QuerySubject
    public internal(set) var count = 0
    public internal(set) var duration = Duration.zero
    public internal(set) var longest = Duration.zero
    public internal(set) var computed = Duration.zero
}

/// The requests that a querier works on, and the last ones that have ended.
final class QueryRegister: Sendable {
    private struct Entry {
        let query: TenantRead
        let end: @Sendable () -> Void
    }

    private struct State {
        var nextID = 1
        var active: [Int: Entry] = [:]
        var finished: [FinishedQuery] = []
        /// The index that is overwritten next once `finished` is full.
        var next = 0
    }

    private struct Text: Hashable {
        let kind: ByteString
        let tenants: [TenantID]
        let text: ByteString
    }

    /// The maximum number of finished requests that are remembered.
    private static let capacity = 2000
    /// The size limit in bytes for the text and origin of a finished request together; a larger request is not
    /// remembered.
    private static let maximumTextSize = 4096

    private let state = Mutex(State())
    private let ledger: MemoryLedger

    init(in ledger: MemoryLedger) { self.ledger = ledger }

    /// - Parameter end: Makes the query end early.
    func add(_ query: TenantRead, end: @escaping @Sendable () -> Void) -> Int {
        state.withLock { state in
            defer { state.nextID += 1 }
            state.active[state.nextID] = Entry(query: query, end: end)
            return state.nextID
        }
    }

    func finish(_ id: Int) -> FinishedQuery? {
        state.withLock { state in
            guard let query = state.active.removeValue(forKey: id)?.query else { return nil }
            let finished = query.finished
            guard !finished.subject.lacksQuery, finished.subject.textSize <= Self.maximumTextSize
            else { return finished }
            note(finished.subject, times: 1)
            if state.finished.count < Self.capacity {
                state.finished.append(finished)
            } else {
                note(state.finished[state.next].subject, times: -1)
                state.finished[state.next] = finished
                state.next = (state.next + 1) % Self.capacity
            }
            return finished
        }
    }

    private func note(_ subject: QuerySubject, times: Int) {
        ledger.add(times * (512 + subject.textSize), of: subject.tenants.tenants[0], for: .history)
    }

    /// The running and waiting requests, oldest first.
    var active: [ActiveQuery] {
        state.withLock { $0.active }.sorted { $0.key < $1.key }
            .map { $0.value.query.snapshot(id: $0.key) }
    }

    /// Cancels the request with this ID if `isAllowed` returns true for the request's tenants.
    ///
    /// - Returns: Whether a request was cancelled.
    func cancel(_ id: Int, if isAllowed: (TenantSet) -> Bool) -> Bool {
        guard let entry = state.withLock({ $0.active[id] }), isAllowed(entry.query.subject.tenants)
        else { return false }
        entry.query.deadline.cancel()
        entry.end()
        return true
    }

    /// The costs by query text, the highest compute time first.
    func costs(where isShown: (TenantSet) -> Bool) -> [QueryCost] {
        var costs: [Text: QueryCost] = [:]
        for query in state.withLock({ $0.finished }) where isShown(query.subject.tenants) {
            let subject = query.subject
            let text = Text(
                kind: ByteString(subject.kind),
                tenants: subject.tenants.tenants,
                text: ByteString(subject.text)
            )
            var cost = costs[text] ?? QueryCost(subject: subject)
            cost.count += 1
            cost.duration += query.duration
            cost.longest = max(cost.longest, query.duration)
            cost.computed += query.computed
            costs[text] = cost
        }
        return costs.values.sorted {
            ($0.computed, $0.duration, $1.subject.text) > (
                $1.computed, $1.duration, $0.subject.text
            )
        }
    }
}

extension QuerySubject {
    /// The size in bytes of the strings supplied by the client: the query text and the origin fields.
    fileprivate var textSize: Int {
        origin.fields.reduce(text.utf8.count) { $0 + $1.value.utf8.count }
    }
}

extension TenantRead {
    fileprivate func snapshot(id: Int) -> ActiveQuery {
        ActiveQuery(
            id: id,
            subject: subject,
            age: age,
            queued: queued,
            computed: scheduled.computed,
            samples: samples,
            memory: memory.current
        )
    }

    fileprivate var finished: FinishedQuery {
        FinishedQuery(
            subject: subject,
            duration: age,
            queued: queued ?? age,
            computed: scheduled.computed,
            samples: samples,
            memory: memory.peak
        )
    }
}
