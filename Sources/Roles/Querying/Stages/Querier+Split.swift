internal import MetricsModel
internal import PromQL
internal import Scheduling

/// The third stage: a long range query is evaluated day by day, so that only the blocks of a few days are in memory.
extension Querier {
    /// Samples before a day that each day may need; more would be read too often.
    private static let maximumReach: Int64 = 7_200_000
    /// Days that are in memory at the same time: one is evaluated while others wait for the store.
    private var concurrentDays: Int { min(scheduler.cores, 4) }

    func splitByDay(_ query: PlannedQuery) async throws -> QueryResult {
        guard let days = try days(of: query) else { return try await fetchAndEvaluate(query) }
        var result = try await join(dayCount: days.count) { day in
            try query.running.check()
            return try await self.fetchAndEvaluate(days[day].restarted())
        }
        result.statistics.timings.shorten(to: .now - query.start)
        return result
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
        dayCount: Int,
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
            for day in 0..<concurrentDays { begin(day) }
            var joined = JoinedResult()
            var early: [Int: Result<QueryResult, any Error>] = [:]
            var next = 0
            while let (day, outcome) = try await group.next() {
                early[day] = outcome
                while let outcome = early.removeValue(forKey: next) {
                    joined.add(try outcome.get())
                    try check(joined)
                    begin(next + concurrentDays)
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
