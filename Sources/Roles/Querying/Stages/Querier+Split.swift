internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Scheduling

/// The third stage: a long range query is evaluated day by day, so that only the blocks of a few days are in memory.
extension Querier {
    /// Samples before a day that each day may need; more would be read too often.
    private static let maximumReach: Int64 = 7_200_000
    private static let day: Int64 = 86_400_000
    /// Days that are in memory at the same time: one is evaluated while others wait for the store.
    private var concurrentDays: Int { min(scheduler.cores, 4) }

    func splitByDay(_ query: PlannedQuery) async throws -> QueryResult {
        guard let days = try days(of: query) else { return try await fetchAndEvaluate(query) }
        let work = await sharedWork(for: days)
        let team = work?.team ?? [nil]
        var result = try await join(days.count, atOnce: concurrentDays * team.count) { number in
            try query.running.check()
            let day = days[number].restarted()
            guard let work else { return try await self.fetchAndEvaluate(day) }
            // By its date, so that a day meets the same cache each time.
            let date = Int(((day.request.end - 1) / Self.day).magnitude)
            let part = try await work.compute(day, nil, on: team[date % team.count])
            try self.count(part.fetched, of: day)
            var result = part.steps ?? QueryResult(value: .matrix([]))
            result.warnings.insert(contentsOf: part.fetched.warnings, at: 0)
            return result
        }
        result.statistics.timings.shorten(to: .now - query.start)
        return result
    }

    /// nil if the days stay here: if they are small, or if there are so few that each is better divided by series.
    private func sharedWork(for days: [PlannedQuery]) async -> SharedWork? {
        guard days.count > 1,
            let work = SharedWork(
                of: self,
                for: days[0].running.scheduled.tenant,
                concurrentParts: concurrentDays
            )
        else {
            return nil
        }
        let isEven = days.count >= 2 * work.team.count
        guard isEven || shardedSelectors(of: days[0]).isEmpty else { return nil }
        return await isLarge(days[days.count - 2], times: days.count) ? work : nil
    }

    /// Whether so many days like this one are large together, by the labels in its blocks.
    private func isLarge(_ day: PlannedQuery, times: Int) async -> Bool {
        let probe = SizeProbe(limit: settings.largeQuerySize / times)
        do {
            for selector in day.plan.selectors {
                let (tenants, matchers) = day.request.tenants.pruned(selector.matchers)
                for tenant in tenants {
                    let request = SelectRequest(
                        tenant: tenant,
                        matchers: matchers,
                        range: selector.range
                    )
                    let memory = day.running.memoryOfPart()
                    try probe.add(
                        try await fetcher.blocks.find(
                            request,
                            memory: memory,
                            check: day.running.check
                        )
                    )
                }
            }
            return false
        } catch {
            // The days themselves say what else is wrong.
            return error is ReadAbort
        }
    }

    /// nil if the query is evaluated as a whole.
    private func days(of query: PlannedQuery) throws -> [PlannedQuery]? {
        let request = query.request
        guard query.isDivisible,
            let pieces = StepPieces.days(start: request.start, end: request.end, step: request.step)
        else { return nil }
        let days = try pieces.pieces.map { try query.part($0.steps) }
        let reachesLittle = days.allSatisfy { day in
            let longest = day.request.end - day.request.start + Self.maximumReach
            return day.plan.selectors.allSatisfy { $0.range.end - $0.range.start <= longest }
        }
        return reachesLittle ? days : nil
    }

    /// - Throws: The error of the earliest day that fails.
    private func join(
        _ dayCount: Int,
        atOnce: Int,
        _ run: @escaping @Sendable (_ day: Int) async throws -> QueryResult
    ) async throws -> QueryResult {
        try await withThrowingTaskGroup(of: (Int, Result<QueryResult, any Error>).self) { group in
            func begin(_ day: Int) {
                guard day < dayCount else { return }
                group.addTask {
                    do {
                        let result = try await run(day)
                        return (day, .success(result))
                    } catch {
                        return (day, .failure(error))
                    }
                }
            }
            for day in 0..<atOnce { begin(day) }
            var joined = JoinedResult()
            var early: [Int: Result<QueryResult, any Error>] = [:]
            var next = 0
            while let (day, outcome) = try await group.next() {
                early[day] = outcome
                while let outcome = early.removeValue(forKey: next) {
                    joined.add(try outcome.get())
                    try check(joined)
                    begin(next + atOnce)
                    next += 1
                }
            }
            return joined.finish()
        }
    }
}

extension QueryTimings {
    /// Turns the sums of days that ran at the same time into shares of the time that has passed.
    fileprivate mutating func shorten(to elapsed: Duration) {
        guard evalTotal > elapsed else { return }
        let factor = elapsed / evalTotal
        for part in [\Self.evalTotal, \.resultSort, \.queryPreparation, \.innerEval, \.execTotal] {
            self[keyPath: part] = self[keyPath: part] * factor
        }
    }
}
