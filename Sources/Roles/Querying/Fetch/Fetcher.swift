internal import ChunkCoding
internal import ClusterInterface
internal import Machine
internal import MetricsModel
internal import PromQL
internal import Telemetry

/// Fetches one tenant's series from ingesters and blocks.
///
/// Ingesters are asked before the catalog. So a sample that moves from memory to a block in the meantime is found at
/// least once.
struct Fetcher: Sendable {
    let directory: any IngesterDirectory
    let blocks: BlockReader
    /// The store of tenants' deletions; nil if there are none.
    var deletions: (any DeletionStore)?
    /// The deletions to use if `deletions` is nil.
    var knownDeletions: [SeriesDeletion] = []
    /// A copy of the deletions for answers without the store; nil if such answers are not allowed.
    var deletionCopy: DeletionCopy?
    /// Collects notes on answers that were given without the store.
    var notes: AnswerNotes?
    /// Collects what an answer lacks; nil if an incomplete answer is an error.
    var partial: PartialAnswer?
    /// Accounts for lists of series and labels.
    var lists = MemoryAccount.unbounded()
    /// Measures how long slow ingesters are waited for.
    var clock: any Clock<Duration> = ContinuousClock()
    /// Milliseconds since the Unix epoch; for error messages.
    var now: @Sendable () -> Int64 = SystemClock.now
    /// Called with the ingesters that were not waited for any longer.
    var onGivenUp: @Sendable ([String]) -> Void = { _ in }
    /// Called for each answer that was given without the store.
    var onWithoutStore: @Sendable () -> Void = {}

    /// A copy of this fetcher whose answers may lack samples of ingesters that do not answer.
    ///
    /// - Parameter notes: Collects notes on the answer.
    func allowing(_ partial: PartialAnswer?, notes: AnswerNotes? = nil) -> Fetcher {
        var fetcher = self
        fetcher.partial = partial
        fetcher.notes = notes
        return fetcher
    }

    /// Series that may have samples in the range, joined from ingesters and blocks.
    ///
    /// - Parameters:
    ///   - oldest: Samples before this time are left out; nil keeps all.
    ///   - memory: Accounts for the bytes of chunks and pages.
    ///   - rename: Changes the labels of each series.
    func samples(
        _ request: SelectRequest,
        oldest: Int64? = nil,
        memory: MemoryAccount,
        rename: (@Sendable (Labels) -> Labels)?,
        check: @escaping @Sendable () throws -> Void
    ) async throws -> FetchedSeries {
        try await orFromMemory(request) {
            try await $0.foundSamples(
                request,
                oldest: oldest,
                memory: memory,
                rename: rename,
                check: check
            )
        }
    }

    private func foundSamples(
        _ request: SelectRequest,
        oldest: Int64?,
        memory: MemoryAccount,
        rename: (@Sendable (Labels) -> Labels)?,
        check: @escaping @Sendable () throws -> Void
    ) async throws -> FetchedSeries {
        let known = try await deletions(request)
        let recent = try await traced("read ingesters") { _ in
            try await self.recent(request, memory)
        }
        try check()
        let stored = try await traced("read blocks") { span in
            let stored = try await blocks.select(request, memory: memory, check: check)
            span?.set("engram.blocks", stored.count)
            return stored
        }
        let rules = try await rules(request, known, stored.map(\.block))
        return FetchedSeries(
            stored: stored,
            recent: recent,
            range: request.range,
            oldest: oldest,
            rules: rules,
            rename: rename,
            isCancelled: {
                do { try check() } catch { return true }
                return false
            }
        )
    }

    /// Label sets of matching series with samples in the range, sorted.
    func series(_ request: SelectRequest) async throws -> [Labels] {
        try await orFromMemory(request) { try await $0.foundSeries(request) }
    }

    private func foundSeries(_ request: SelectRequest) async throws -> [Labels] {
        let known = try await deletions(request)
        var recent = try await askIngesters(of: request.tenant, within: request.range) {
            try await $0.series(request)
        }
        try lists.charge(recent.map { $0.reduce(0) { $0 + $1.sizeInList } }.max() ?? 0)
        let rules = try Self.rules(known.filter { $0.phase != .done })
        if rules.concern(.memory) { recent = try await undeleted(recent, request, rules) }
        let stored = try await blocks.series(request, memory: lists) {
            try await self.rules(request, known, $0)
        }
        return SortedUnion.labels(recent + [stored])
    }

    /// The deletions that may affect the request, by number.
    ///
    /// They are read before ingesters and blocks. A deletion that is processed later has either removed its samples
    /// from the blocks by then, or still hides them.
    func deletions(_ request: SelectRequest) async throws -> [SeriesDeletion] {
        guard let deletions else { return knownDeletions }
        return try await QueryError.translating {
            try await deletions.latestDeletions(of: request.tenant, overlapping: request.range)
        }
    }

    /// Decides which samples of blocks are deleted.
    ///
    /// Usually no block has samples of a processed deletion. The exception is a block of an ingester that was away.
    /// So if a block has not seen the newest processed deletion, all of them are read; see
    /// `docs/decisions/deletions.md`.
    ///
    /// - Parameters:
    ///   - known: The result of ``deletions(_:)``.
    ///   - found: The blocks that the query reads.
    func rules(
        _ request: SelectRequest,
        _ known: [SeriesDeletion],
        _ found: [BlockRecord]
    ) async throws -> DeletionRules {
        let inForce = known.filter { $0.phase != .done }
        guard let deletions, let newest = known.last(where: { $0.phase == .done })?.number,
            found.contains(where: { $0.deletionsSeen < newest })
        else { return try Self.rules(inForce) }
        let numbers = Set(inForce.map(\.number))
        let done = try await QueryError.translating {
            try await deletions.deletions(of: request.tenant, overlapping: request.range)
        }.filter { $0.number <= newest && !numbers.contains($0.number) }
        return try Self.rules(inForce + done)
    }

    private static func rules(_ deletions: [SeriesDeletion]) throws -> DeletionRules {
        guard !deletions.isEmpty else { return .none }
        return try DeletionRules(deletions) { try Parser.parseSelector($0).matchers }
    }

    /// Label names of the matching series, sorted.
    func labelNames(_ request: SelectRequest) async throws -> [String] {
        try await orFromMemory(request) { try await $0.foundLabelNames(request) }
    }

    private func foundLabelNames(_ request: SelectRequest) async throws -> [String] {
        if try await deletions(request).contains(where: { $0.phase != .done }) {
            // Names that only deleted series have are left out.
            return try await foundSeries(request).flatMap { $0.pairs.map(\.name) }.distinctByBytes()
        }
        let recent = try await askIngesters(of: request.tenant, within: request.range) {
            try await $0.labelNames(request)
        }
        return SortedUnion.strings(recent + (try await blocks.labelNames(request, memory: lists)))
    }

    /// Values of one label of the matching series, sorted.
    func labelValues(_ name: String, _ request: SelectRequest) async throws -> [String] {
        try await orFromMemory(request) { try await $0.foundLabelValues(name, request) }
    }

    private func foundLabelValues(
        _ name: String,
        _ request: SelectRequest
    ) async throws -> [String] {
        if try await deletions(request).contains(where: { $0.phase != .done }) {
            return try await foundSeries(request).compactMap { $0.value(of: name) }
                .distinctByBytes()
        }
        let recent = try await askIngesters(of: request.tenant, within: request.range) {
            try await $0.labelValues(name, request)
        }
        return SortedUnion.strings(
            recent + (try await blocks.labelValues(name, request, memory: lists))
        )
    }

    /// Asks all ingesters that may hold recent samples of a tenant at the same time.
    ///
    /// Answers are in the order of the members.
    ///
    /// Once the answers are complete, the other ingesters get a little more time. So one slow ingester does not make
    /// every query slow.
    ///
    /// - Parameter range: The time range of the request, for the warning on a partial answer.
    /// - Throws: ``QueryError/unavailable(_:)`` if more ingesters are missing than an answer tolerates.
    func askIngesters<Answer: Sendable>(
        of tenant: TenantID,
        within range: TimeRange? = nil,
        _ ask: @escaping @Sendable (any IngesterClient) async throws -> Answer
    ) async throws -> [Answer] {
        try await withReaders(of: tenant) { readers in
            try await self.ask(readers, within: range) { try await ask($1) }
        }
    }

    /// The answer of the ingesters, and whether all of them answered.
    struct Asked<Answer> {
        var answer: Answer
        var isWhole: Bool
    }

    /// How often ingesters are asked again because others have joined.
    private static let maximumRounds = 4

    /// Asks the ingesters of a tenant, and asks again if some did not answer and others have joined.
    ///
    /// A missing ingester is tolerated because others have its samples, so all of these others have to be known.
    /// While the store does not answer, no ingester can join.
    func withReaders<Answer>(
        of tenant: TenantID,
        _ ask: (ReadSet) async throws -> Asked<Answer>
    ) async throws -> Answer {
        for _ in 0..<Self.maximumRounds {
            let readers = directory.readers(of: tenant)
            let asked = try await ask(readers)
            if asked.isWhole { return asked.answer }
            try await QueryError.translating { try await directory.refreshNow() }
            let isKnown = directory.readers(of: tenant).instances.isSubset(of: readers.instances)
            if isKnown {
                notes?.noteMissingIngester()
                return asked.answer
            }
        }
        throw QueryError.unavailable(
            "an ingester did not answer, and others joined each of \(Self.maximumRounds) times that they were asked"
        )
    }

    func ask<Answer: Sendable>(
        _ readers: ReadSet,
        within range: TimeRange?,
        _ ask: @escaping @Sendable (Int, any IngesterClient) async throws -> Answer
    ) async throws -> Asked<[Answer]> {
        var answers: [Int: Answer] = [:]
        var failures: [String] = []
        if readers.members.count == 1 {
            // A single ingester is asked without starting a task.
            do {
                answers[0] = try await ask(0, readers.members[0].client)
            } catch {
                failures.append("\(readers.members[0].instance): \(error)")
            }
        } else {
            (answers, failures) = await askAll(readers, ask)
        }
        try conclude(readers, answers, failures, range)
        return Asked(
            answer: readers.members.indices.compactMap { answers[$0] },
            isWhole: readers.isWhole(answers)
        )
    }

    /// - Throws: ``QueryError/unavailable(_:)`` if more ingesters are missing than an answer tolerates.
    func conclude<Answer>(
        _ readers: ReadSet,
        _ answers: [Int: Answer],
        _ failures: [String],
        _ range: TimeRange?
    ) throws {
        if Task.isCancelled { throw QueryError.cancelled }
        var progress = ReadProgress(readers)
        for index in readers.members.indices where answers[index] != nil {
            progress.record(index, hasAnswered: true)
        }
        if progress.verdict == .waiting || progress.verdict == .incomplete || !failures.isEmpty {
            try judge(readers, progress, failures, range)
        }
    }

    private enum Event<Answer: Sendable>: Sendable {
        case answered(Int, Result<Answer, any Error>)
        case waitedEnough
    }

    /// Answers by index of the member, and the errors of the others.
    func askAll<Answer: Sendable>(
        _ readers: ReadSet,
        _ ask: @escaping @Sendable (Int, any IngesterClient) async throws -> Answer
    ) async -> (answers: [Int: Answer], failures: [String]) {
        let elapsed = Self.stopwatch(clock)
        var progress = ReadProgress(readers)
        var answers: [Int: Answer] = [:]
        var failures: [String] = []
        await withTaskGroup(of: Event<Answer>.self) { group in
            for (index, member) in readers.members.enumerated() {
                group.addTask {
                    do {
                        let answer = try await ask(index, member.client)
                        return .answered(index, .success(answer))
                    } catch {
                        return .answered(index, .failure(error))
                    }
                }
            }
            var isLastWait = false
            for await event in group {
                switch event {
                case .answered(let index, .success(let answer)):
                    answers[index] = answer
                    progress.record(index, hasAnswered: true)
                case .answered(_, .failure(is MemoryLimitExceeded)),
                    .answered(_, .failure(is QueryError)):
                    // The query fails whatever the others answer.
                    return group.cancelAll()
                case .answered(let index, .failure(let error)):
                    failures.append("\(readers.members[index].instance): \(error)")
                    progress.record(index, hasAnswered: false)
                case .waitedEnough:
                    onGivenUp(progress.outstanding.map { readers.members[$0].instance })
                    return group.cancelAll()
                }
                switch progress.verdict {
                case .complete: return group.cancelAll()
                case .enough where !isLastWait:
                    isLastWait = true
                    let wait = Self.lastWait(after: elapsed())
                    group.addTask {
                        try? await clock.sleep(for: wait)
                        return .waitedEnough
                    }
                case .incomplete where partial == nil: return group.cancelAll()
                case .enough, .waiting, .incomplete: break
                }
            }
        }
        return (answers, failures)
    }

    /// Returns a function that tells the time since this call.
    static func stopwatch<C: Clock<Duration>>(_ clock: C) -> @Sendable () -> Duration {
        let start = clock.now
        return { start.duration(to: clock.now) }
    }

    /// How long to wait for ingesters whose answers are not needed: twice as long as the others took, within limits.
    ///
    /// Two equal replicas nearly always both answer in this time, and people hardly notice it.
    static func lastWait(after duration: Duration) -> Duration {
        min(max(duration * 2, .milliseconds(20)), .milliseconds(500))
    }

    /// - Parameter progress: Which ingesters have answered.
    private func judge(
        _ readers: ReadSet,
        _ progress: ReadProgress,
        _ failures: [String],
        _ range: TimeRange?
    ) throws {
        // The ingesters that have not answered by now count as missing.
        var progress = progress
        for index in progress.outstanding { progress.record(index, hasAnswered: false) }
        guard progress.verdict == .incomplete else { return }
        let missing = readers.missing.map { "\($0.instance): not ready" } + failures
        if let partial { return partial.note(missing, within: range) }
        throw QueryError.unavailable(
            "\(missing.count) ingesters did not answer, at most \(readers.tolerated) may be missing: "
                + missing.sorted().joined(separator: "; ")
        )
    }
}

extension Labels {
    /// About how many bytes they take in a list of series, and once more in the response.
    var sizeInList: Int { 2 * key.count + 80 }
}

extension ReadSet {
    /// Whether all ingesters that may hold samples have answered.
    func isWhole<Answer>(_ answers: [Int: Answer]) -> Bool {
        missing.isEmpty && answers.count == members.count
    }
}
