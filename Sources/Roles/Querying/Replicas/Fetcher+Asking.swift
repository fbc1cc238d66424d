internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Synchronization

/// Asks ingesters, and decides whether enough of them have answered.
extension Fetcher {
    /// Sends a request concurrently to all ingesters that may hold recent samples of a tenant.
    ///
    /// Answers are in the order of the members of the read set.
    ///
    /// Once enough ingesters have answered for the result to be complete, the remaining ingesters get only a little
    /// more time. This keeps one slow ingester from slowing down every query.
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
        }.answer
    }

    /// The answer of the ingesters, and whether all of them answered.
    struct Asked<Answer> {
        var answer: Answer
        var isWhole: Bool
        /// The names of the ingesters that were asked, which ``CatalogCache`` needs.
        ///
        /// It is nil if any of them did not answer or has flushed recently. It is also nil if the answer came from a
        /// call that does not report flushes.
        var unflushed: [String]?

        func map<Other>(_ change: (Answer) throws -> Other) rethrows -> Asked<Other> {
            Asked<Other>(answer: try change(answer), isWhole: isWhole, unflushed: unflushed)
        }
    }

    /// The maximum number of rounds of requests.
    ///
    /// A round is repeated if an ingester did not answer and new ingesters have joined the ring meanwhile.
    private static let maximumRounds = 4

    /// Asks the ingesters of a tenant, and asks again if some did not answer and others have joined the ring meanwhile.
    ///
    /// A missing ingester is tolerated only because other replicas have its samples. One of these replicas may have
    /// joined only after the ring was read, in which case the first round did not ask it.
    func withReaders<Answer>(
        of tenant: TenantID,
        _ ask: (ReadSet) async throws -> Asked<Answer>
    ) async throws -> Asked<Answer> {
        for _ in 0..<Self.maximumRounds {
            let readers = try await currentReaders(of: tenant)
            let asked = try await ask(readers)
            if asked.isWhole { return asked }
            try await QueryError.translating { try await directory.refreshNow() }
            let isKnown = directory.readers(of: tenant).instances.isSubset(of: readers.instances)
            if isKnown {
                notes?.noteMissingIngester()
                return asked
            }
        }
        throw QueryError.unavailable(
            "an ingester did not answer, and others joined each of \(Self.maximumRounds) times that they were asked"
        )
    }

    /// The ingesters of a tenant, according to a valid copy of the ring.
    ///
    /// A copy is invalid if it is outdated, or if it was read from a database that has reverted to an earlier state.
    ///
    /// - Throws: ``QueryError`` if there is no valid copy.
    func currentReaders(of tenant: TenantID) async throws -> ReadSet {
        try await QueryError.translating {
            while true {
                try await directory.refresh()
                let revision = storeRevision()
                let readers = directory.readers(of: tenant)
                try await awaitStoreCheck()
                // Try again if the revision changed meanwhile, because `readers` may then come from an invalid copy of
                // the ring. The loop ends, because the revision changes at most once per check of the database.
                if storeRevision() == revision { return readers }
            }
        }
    }

    /// Sends a request to every ingester of the read set.
    ///
    /// The responses count towards the query's memory only until this function returns, so the caller must charge the
    /// memory of the data that it keeps.
    func ask<Answer: Sendable>(
        _ readers: ReadSet,
        within range: TimeRange?,
        _ call: @escaping @Sendable (Int, any IngesterClient) async throws -> Answer
    ) async throws -> Asked<[Answer]> {
        let memory = lists.part()
        defer { memory.release(memory.current) }
        let refusal = Mutex<MemoryLimitExceeded?>(nil)
        @Sendable func ask(_ member: Int, _ client: any IngesterClient) async throws -> Answer {
            do {
                return try await AnswerMemory.charging(memory.charge) {
                    try await call(member, client)
                }
            } catch let error as MemoryLimitExceeded {
                refusal.withLock { $0 = error }
                throw error
            }
        }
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
        if let refusal = refusal.withLock({ $0 }) { throw refusal }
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

    /// Asks all members concurrently, and returns the answers by member index and the errors of the members that
    /// failed.
    ///
    /// - Parameter longerWait: Called when the quorum has answered and the wait for the remaining members is over. It
    ///   receives the indexes of the remaining members, and returns how much longer to wait for them.
    func askAll<Answer: Sendable>(
        _ readers: ReadSet,
        longerWait: (Set<Int>) -> Duration = { _ in .zero },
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
                    .answered(_, .failure(is QueryError)), .answered(_, .failure(is ReadAbort)):
                    // These errors fail the whole read, regardless of what the other ingesters answer.
                    return group.cancelAll()
                case .answered(let index, .failure(let error)):
                    failures.append("\(readers.members[index].instance): \(error)")
                    progress.record(index, hasAnswered: false)
                case .waitedEnough:
                    let wait = Task.isCancelled ? .zero : longerWait(progress.outstanding)
                    guard wait <= .zero else {
                        group.addTask { await waited(wait) }
                        continue
                    }
                    onGivenUp(progress.outstanding.map { readers.members[$0].instance })
                    return group.cancelAll()
                }
                switch progress.verdict {
                case .complete: return group.cancelAll()
                case .enough where !isLastWait:
                    isLastWait = true
                    let wait = Self.lastWait(after: elapsed())
                    group.addTask { await waited(wait) }
                case .incomplete where partial == nil: return group.cancelAll()
                case .enough, .waiting, .incomplete: break
                }
            }
        }
        return (answers, failures)
    }

    private func waited<Answer>(_ time: Duration) async -> Event<Answer> {
        try? await clock.sleep(for: time)
        return .waitedEnough
    }

    /// Returns a function that tells the time since this call.
    static func stopwatch<C: Clock<Duration>>(_ clock: C) -> @Sendable () -> Duration {
        let start = clock.now
        return { start.duration(to: clock.now) }
    }

    /// How long to wait for the remaining ingesters once a quorum has answered.
    ///
    /// The wait is twice as long as the quorum took, but at least 20 ms and at most 500 ms. A replica that is as fast
    /// as the others nearly always answers within this time, and users hardly notice the wait.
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

extension ReadSet {
    /// Whether all ingesters that may hold samples have answered.
    func isWhole<Answer>(_ answers: [Int: Answer]) -> Bool {
        missing.isEmpty && answers.count == members.count
    }
}
