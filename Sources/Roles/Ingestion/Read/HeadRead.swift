internal import ClusterInterface
internal import HeadStorage
internal import MetricsModel
internal import Scheduling
internal import Telemetry

/// One read of a head; every search begins here.
///
/// Searches run in slices, so that a write waits for one slice at most. Costly matchers test their values beforehand,
/// while the head is not locked.
struct HeadRead: Sendable {
    let head: TenantHead
    /// Its matchers are quick.
    private(set) var request: SelectRequest
    private let ledger: MemoryLedger
    private let concurrency: Int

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

    /// - Parameter concurrency: The maximum number of threads of one search.
    /// - Throws: `CancellationError`.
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

    /// - Throws: ``IngesterError/overloaded(what:limit:)`` if the process is so short of memory that a search of many
    ///   series has to end.
    func checkMemory() throws(IngesterError) {
        if let shortage = ledger.shortage(forLargeWorkOf: head.tenant) {
            throw IngesterError(shortage)
        }
    }

    /// Takes memory for a copy of very large series.
    func claim(_ size: Int) throws(IngesterError) -> MemoryClaim {
        let claim = ledger.claim(of: head.tenant, for: .queries)
        do {
            try claim.take(size)
        } catch {
            let what =
                "bytes would be needed to read one series (\(error.key)); ask for a shorter range"
            throw .overloaded(what: what, limit: error.share)
        }
        return claim
    }

    /// Tests the values that the head has now; series that are created later are not part of the read.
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
            try scan.forEachValue { value in
                try Task.checkCancellation()
                if matcher.matches(value) { passing.insert(LabelMatcher.hash(of: value)) }
            }
            if !scan.isFinished { await Task.yield() }
        }
        return matcher.restricted(to: passing)
    }

    /// Runs a search to its end.
    ///
    /// - Parameter slice: Continues the search; its argument is the number of series to check.
    /// - Throws: `CancellationError` between two slices, and the error of ``checkMemory()``.
    func run<Search>(
        _ begin: (borrowing Head) -> Search,
        slice: (borrowing Head, inout Search, _ limit: Int) -> Progress
    ) throws -> Search {
        while true {
            var search = state.withReadLock { begin($0.head) }
            var progress = Progress.more
            while progress == .more {
                try Task.checkCancellation()
                progress = state.withReadLock { slice($0.head, &search, Self.seriesPerSlice) }
                if progress == .more { try checkMemory() }
            }
            if progress == .finished { return search }
        }
    }

    /// Begins the search, with one part for each task that it is worth.
    func searchParts() -> [SeriesSearch] {
        let search = state.withReadLock { $0.head.search(request.matchers, request.range) }
        let count = min(concurrency, search.leftCount / Self.seriesPerTask(in: request.range))
        return count > 1 ? search.parts(count) : [search]
    }

    /// The results of all slices of a search; a large search runs in several tasks.
    ///
    /// - Parameter finishPart: Changes the results of one of these tasks, without the lock.
    func collect<Found: Sendable>(
        _ slice: @escaping @Sendable (borrowing Head, inout SeriesSearch, _ limit: Int) -> [Found],
        finishPart: @escaping @Sendable ([Found]) -> [Found] = { $0 }
    ) async throws -> [Found] {
        try await traced("search head") { _ in
            try await collectParts(slice, finishPart)
        }
    }

    private func collectParts<Found: Sendable>(
        _ slice: @escaping @Sendable (borrowing Head, inout SeriesSearch, _ limit: Int) -> [Found],
        _ finishPart: @escaping @Sendable ([Found]) -> [Found]
    ) async throws -> [Found] {
        while true {
            let parts = searchParts()
            guard parts.count > 1 else {
                if let found = try await collect(parts[0], slice) { return found }
                continue
            }
            let found = try await withThrowingTaskGroup(of: (Int, [Found]?).self) { group in
                for (number, part) in parts.enumerated() {
                    group.addTask {
                        let collected = try await self.collect(part, slice).map(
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

    /// The results of some slices of a search; nil if the search must start again.
    private func collect<Found>(
        _ search: SeriesSearch,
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
            if isLarge { try checkMemory() }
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
    func labels(
        _ name: String?,
        cachedIn answers: LabelAnswers
    ) throws -> [String] {
        let isWhole = request.matchers.isEmpty
        if isWhole, let known = answers[name, of: head],
            state.withReadLock({ $0.head.holds(known, in: request.range) })
        {
            return known.strings
        }
        let (search, found) = try run { head in
            (search: Self.labelSearch(name, request, head), found: [String]())
        } slice: { head, state, limit in
            guard var search = state.search.take() else { return .finished }
            guard head.isCurrent(search) else { return .outdated }
            let isMore = head.continueSearch(&search, limit: limit)
            if !isMore { state.found = head.strings(of: search) }
            state.search = search
            return isMore ? .more : .finished
        }
        if found.count >= Self.seriesPerSlice { try checkMemory() }
        let strings = found.sortedByBytes()
        if isWhole, let search,
            let answer = state.withReadLock({ $0.head.lasting(search, strings) })
        {
            answers.keep(answer, for: name, of: head)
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
