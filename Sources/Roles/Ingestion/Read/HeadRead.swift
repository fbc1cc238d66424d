internal import ClusterInterface
internal import HeadStorage
internal import MetricsModel
internal import Scheduling
internal import Telemetry

/// One read of a head; every search begins here.
///
/// Searches run in slices, so that a write waits for one slice at most. Costly matchers are tested against the label
/// values beforehand, while the head is not locked. The results of each slice are charged to the ``AnswerMemory``
/// before the next slice begins.
struct HeadRead: Sendable {
    let head: TenantHead
    /// The request, with only matchers that are cheap to evaluate.
    private(set) var request: SelectRequest
    private let ledger: MemoryLedger
    private let concurrency: Int

    /// The maximum number of series that are checked each time the lock is held.
    static let seriesPerSlice = 512
    /// The approximate number of bytes that a slice copies before they are charged.
    static let sliceSize = 1 << 20
    /// The approximate size in bytes of one entry in the set of values that pass a costly matcher, including free slots.
    private static let passingValueSize = 48
    /// The number of series for which it is worth starting another task.
    ///
    /// Copying the chunks of that many series in `range` takes about a millisecond.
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

    /// - Parameter concurrency: The maximum number of threads of one search.
    /// - Throws: `CancellationError`, and errors for a lack of memory.
    init(
        _ request: SelectRequest,
        of head: TenantHead,
        ledger: MemoryLedger,
        concurrency: Int
    ) async throws {
        self.head = head
        self.request = request
        self.ledger = ledger
        self.concurrency = concurrency
        for index in request.matchers.indices where request.matchers[index].isCostly {
            self.request.matchers[index] = try await restricted(request.matchers[index])
        }
    }

    var state: ReadWriteLock<TenantHead.State> { head.state }

    /// Checks that the process has enough memory to continue a search of many series.
    ///
    /// - Throws: ``IngesterError/overloaded(what:limit:)`` if memory is short.
    func checkMemory() throws(IngesterError) {
        if let shortage = ledger.shortage(forLargeWorkOf: head.tenant) {
            throw IngesterError(shortage)
        }
    }

    /// Reserves memory for a copy of very large series.
    func claim(_ size: Int) throws(IngesterError) -> MemoryClaim {
        let claim = ledger.claim(of: head.tenant, for: .queries)
        try claim.take(forAnswer: size)
        return claim
    }

    /// Replaces a costly matcher by a cheap one that accepts exactly the matching values that the head has now.
    ///
    /// The new matcher rejects label values that are added to the head later.
    private func restricted(_ matcher: LabelMatcher) async throws -> LabelMatcher {
        func begin() -> ValueScan {
            state.withReadLock { $0.head.scanValues(of: matcher.name, among: request.matchers) }
        }
        var passing: Set<Fingerprint> = []
        var scan = begin()
        while !scan.isFinished {
            guard state.withReadLock({ $0.head.continueScan(&scan) }) else {
                scan = begin()
                continue
            }
            let count = passing.count
            try scan.forEachValue { value in
                try Task.checkCancellation()
                if matcher.matches(value) { passing.insert(LabelMatcher.hash(of: value)) }
            }
            try AnswerMemory.charge((passing.count - count) * Self.passingValueSize)
            if !scan.isFinished { await Task.yield() }
        }
        return matcher.restricted(to: passing)
    }

    /// Runs a search to its end.
    ///
    /// - Parameters:
    ///   - slice: Performs the next slice of the search while the head is locked.
    ///   - settle: Runs after each slice without the lock, and returns the bytes that the search holds.
    /// - Throws: `CancellationError` between two slices, and errors for a lack of memory.
    func run<Search>(
        _ begin: (borrowing Head) -> Search,
        slice: (borrowing Head, inout Search) -> Progress,
        settle: (inout Search) -> Int
    ) async throws -> Search {
        var search = state.withReadLock { begin($0.head) }
        var (charged, sliceCount) = (0, 0)
        while true {
            try Task.checkCancellation()
            let progress = state.withReadLock { slice($0.head, &search) }
            let size = settle(&search)
            try AnswerMemory.charge(size - charged)
            charged = max(charged, size)
            switch progress {
            case .finished: return search
            case .outdated: search = state.withReadLock { begin($0.head) }
            case .more: try checkMemory()
            }
            sliceCount += 1
            // Yield only every 16 slices, because most slices take less time than a yield.
            if sliceCount.isMultiple(of: 16) { await Task.yield() }
        }
    }

    /// Begins the search, and splits it into parts that are each large enough to justify a separate task.
    func searchParts() -> [SeriesSearch] {
        let search = state.withReadLock { $0.head.search(request.matchers, request.range) }
        let count = min(concurrency, search.leftCount / Self.seriesPerTask(in: request.range))
        return count > 1 ? search.parts(count) : [search]
    }

    /// Runs a search and collects the results of all its slices; a large search runs in several tasks.
    ///
    /// - Parameters:
    ///   - size: Returns the size of a result in bytes.
    ///   - finishPart: Post-processes the results of one task, while the head is not locked.
    func collect<Found: Sendable>(
        _ slice: @escaping @Sendable (borrowing Head, inout SeriesSearch, _ limit: Int) -> [Found],
        size: @escaping @Sendable (Found) -> Int,
        finishPart: @escaping @Sendable ([Found]) -> [Found] = { $0 }
    ) async throws -> [Found] {
        try await traced("search head") { _ in
            try await collectParts(slice, size, finishPart)
        }
    }

    private func collectParts<Found: Sendable>(
        _ slice: @escaping @Sendable (borrowing Head, inout SeriesSearch, _ limit: Int) -> [Found],
        _ size: @escaping @Sendable (Found) -> Int,
        _ finishPart: @escaping @Sendable ([Found]) -> [Found]
    ) async throws -> [Found] {
        while true {
            let parts = searchParts()
            guard parts.count > 1 else {
                if let found = try await collect(parts[0], slice, size) { return found }
                continue
            }
            let found = try await withThrowingTaskGroup(of: (Int, [Found]?).self) { group in
                for (number, part) in parts.enumerated() {
                    group.addTask {
                        let collected = try await self.collect(part, slice, size).map(
                            finishPart
                        )
                        return (number, collected)
                    }
                }
                var found = [[Found]?](repeating: nil, count: parts.count)
                for try await (number, part) in group { found[number] = part }
                return found
            }
            if found.allSatisfy({ $0 != nil }) { return found.flatMap { $0 ?? [] } }
        }
    }

    /// Runs all slices of a search, or of one part of a search, and returns their results; nil if the search must start
    /// again.
    private func collect<Found>(
        _ search: SeriesSearch,
        _ slice: (borrowing Head, inout SeriesSearch, _ limit: Int) -> [Found],
        _ size: (Found) -> Int
    ) async throws -> [Found]? {
        var search = search
        var found: [Found] = []
        let isLarge = search.leftCount > Self.seriesPerSlice
        while !search.isFinished {
            // Yield, so that other requests on this thread wait for at most one slice.
            if !found.isEmpty { await Task.yield() }
            try Task.checkCancellation()
            // Check before the first slice too: with long labels, the first slices of many reads could fill the memory.
            if isLarge { try checkMemory() }
            let next = state.withReadLock { state -> [Found]? in
                guard state.head.isCurrent(search) else { return nil }
                return slice(state.head, &search, Self.seriesPerSlice)
            }
            guard let next else { return nil }
            try AnswerMemory.charge(next.reduce(0) { $0 + size($1) })
            found += next
        }
        return found
    }
}

extension Head {
    /// The number of series per slice when label sets are copied, which is lower if the head has long labels.
    var labelSetsPerSlice: Int {
        min(1 + HeadRead.sliceSize / (1 + largestKeySize), HeadRead.seriesPerSlice)
    }
}

extension MemoryClaim {
    func take(forAnswer size: Int) throws(IngesterError) {
        do {
            try take(size)
        } catch {
            let what =
                "bytes would be needed for reads (\(error.key); \(error.holdings)); "
                + "ask for a shorter range or fewer series, or set a limit"
            throw .overloaded(what: what, limit: error.share)
        }
    }
}
