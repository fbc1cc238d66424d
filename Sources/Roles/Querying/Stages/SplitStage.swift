internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Scheduling

/// The third stage: a long range query is evaluated piece by piece, so that only the blocks of a few days are in
/// memory.
///
/// A piece covers one day, or several days if the query's step or its range selectors are long.
struct SplitStage: Sendable {
    let shards: ShardStage
    let cores: Int

    private var settings: QueryingSettings { shards.settings }

    /// The number of pieces that are in memory at the same time: one is evaluated while others wait for the store.
    private var concurrentPieces: Int { min(cores, 4) }
    /// The limits for combining small pieces into one evaluation: a number of days, and a number of bytes in memory.
    ///
    /// Combining pieces saves round trips, and fewer blocks are read twice. If a query covers fewer than `days` days,
    /// its pieces are not combined, which saves estimating their size.
    private static let together = (days: 16, size: 256 << 20)
    /// Size estimates in bytes: for one series of a block without its samples, and (generously) for one sample.
    private static let (seriesSize, sampleSize) = (512, 8)

    func run(_ query: PlannedQuery) async throws -> QueryResult {
        guard let (pieces, length) = try pieces(of: query) else {
            return try await shards.run(query)
        }
        var result: QueryResult
        if let work = try await sharedWork(for: pieces) {
            result = try await join(
                pieces.count,
                of: query,
                atOnce: concurrentPieces * work.team.count
            ) {
                try await self.share(pieces[$0].restarted(), length: length, work)
            }
        } else {
            let fitting = try await fittingCount(of: pieces, length: length)
            // Do not combine pieces if either of these limits is set. Both limits are checked only after each fetch,
            // and the series limit applies to each fetch separately. Combined pieces are fetched together, so they
            // could exceed the series limit even if each single piece stays below it.
            let limits = [\TenantLimits.maxFetchedSeriesPerQuery, \.maxSamplesPerQuery]
            let isLimited = limits.contains {
                query.request.tenants.smallest($0, in: settings.limits) != nil
            }
            let count = isLimited ? 1 : fitting
            let atOnce = isLimited ? max(concurrentPieces, fitting) : concurrentPieces
            result = try await join((pieces.count + count - 1) / count, of: query, atOnce: atOnce) {
                try await self.evaluate(together: pieces[($0 * count)...].prefix(count))
            }
        }
        result.statistics.timings.shorten(to: .now - query.start)
        return result
    }

    /// The pieces and their length in days; nil if the query is evaluated as a whole.
    private func pieces(of query: PlannedQuery) throws -> ([PlannedQuery], length: Int64)? {
        let (start, end, step) = (query.request.start, query.request.end, query.request.step)
        guard query.isDivisible, end &- start >= StepPieces.day / 2 else { return nil }
        let reach = try query.part(start...start).reach
        guard
            let length = StepPieces.shortestLength(
                start: start,
                end: end,
                step: step,
                reach: reach
            ),
            let steps = StepPieces.days(start: start, end: end, step: step, length: length)
        else { return nil }
        let pieces = try steps.pieces.map { try query.part($0.steps) }
        // With the `@` modifier, a piece may have to read all samples between its own steps and the modifier's fixed
        // time. That shows as a large `reach`. Do not split the query if the reach of any piece exceeds `longest`.
        let longest = max(StepPieces.usualReach, 2 * reach)
        return pieces.allSatisfy { $0.reach <= longest } ? (pieces, length) : nil
    }

    /// Prepares to share the pieces with other queriers.
    ///
    /// - Returns: nil if the pieces cannot be shared, are small, or are so few that sharding by series is better.
    private func sharedWork(for pieces: [PlannedQuery]) async throws -> SharedWork? {
        // Do not share the query if its tenants were selected by a pattern that matches only one tenant. The result
        // needs the tenant label, but another querier would see a single tenant and would not add that label.
        guard pieces.count > 1, case let set = pieces[0].request.tenants,
            !set.isFromPattern || set.tenants.count > 1,
            let work = SharedWork(
                of: shards,
                for: pieces[0].read.scheduled.tenant,
                concurrentParts: concurrentPieces
            )
        else {
            return nil
        }
        let isEven = pieces.count >= 2 * work.team.count
        guard isEven || shards.shardedSelectors(of: pieces[0]).isEmpty else { return nil }
        guard let stored = try await storedSize(of: pieces[pieces.count - 2]) else { return nil }
        let size = SizeProbe.size(series: stored.series, samples: stored.samples)
        return size > settings.largeQuerySize / pieces.count ? work : nil
    }

    private func share(
        _ piece: PlannedQuery,
        length: Int64,
        _ work: SharedWork
    ) async throws -> QueryResult {
        try piece.read.check()
        // Choose the querier by the piece's date, so that the same piece goes to the same querier each time and
        // benefits from that querier's caches.
        let date = Int(((piece.request.end - 1) / (length * StepPieces.day)).magnitude)
        let part = try await work.compute(piece, nil, on: work.team[date % work.team.count])
        try shards.fetch.count(part.fetched, of: piece)
        var result = part.steps ?? QueryResult(value: .matrix([]))
        result.warnings.insert(contentsOf: part.fetched.warnings, at: 0)
        return result
    }

    /// The number of pieces that can be evaluated together, estimated from the labels in the blocks of one piece.
    private func fittingCount(of pieces: [PlannedQuery], length: Int64) async throws -> Int {
        let most = Self.together.days / Int(length)
        guard most > 1, pieces.count >= most else { return 1 }
        guard let stored = try await storedSize(of: pieces[pieces.count / 2]) else { return 1 }
        let size = 1 + stored.series * Self.seriesSize + stored.samples * Self.sampleSize
        return max(1, min(most, pieces.count / concurrentPieces, Self.together.size / size))
    }

    /// Counts the series and samples that a piece selects in blocks; nil if the store is unavailable or the labels do
    /// not fit in memory.
    private func storedSize(of piece: PlannedQuery) async throws -> (series: Int, samples: Int)? {
        var size = (series: 0, samples: 0)
        do {
            for selector in piece.plan.selectors {
                for selection in try piece.read.selections(selector.matchers, in: selector.range) {
                    let memory = piece.read.memory.part()
                    for one in try await selection.storedSeries(
                        use: selector.summaryUse,
                        memory: memory
                    ) {
                        size = (size.series + one.series.count, size.samples + one.sampleCount)
                    }
                }
            }
        } catch QueryError.storeAway, is MemoryLimitExceeded {
            return nil
        }
        return size
    }

    /// Evaluates consecutive pieces as one query.
    ///
    /// The pieces may be larger than estimated. So after an evaluation or memory error, they are evaluated again one
    /// after the other.
    private func evaluate(together pieces: ArraySlice<PlannedQuery>) async throws -> QueryResult {
        let (first, last) = (pieces[pieces.startIndex], pieces[pieces.endIndex - 1])
        try first.read.check()
        guard pieces.count > 1 else { return try await shards.run(first.restarted()) }
        do {
            return try await shards.run(first.part(first.request.start...last.request.end))
        } catch QueryError.evaluation, is MemoryLimitExceeded {
            return try await join(pieces.count, of: first, atOnce: 1) {
                try await self.evaluate(together: pieces.dropFirst($0).prefix(1))
            }
        }
    }

    /// - Throws: The error of the earliest piece that fails.
    private func join(
        _ count: Int,
        of query: PlannedQuery,
        atOnce: Int,
        _ run: @escaping @Sendable (_ piece: Int) async throws -> QueryResult
    ) async throws -> QueryResult {
        try await withThrowingTaskGroup(of: (Int, Result<QueryResult, any Error>).self) { group in
            func begin(_ piece: Int) {
                guard piece < count else { return }
                group.addTask {
                    do {
                        let result = try await run(piece)
                        return (piece, .success(result))
                    } catch {
                        return (piece, .failure(error))
                    }
                }
            }
            for piece in 0..<atOnce { begin(piece) }
            var joined = JoinedResult()
            let memory = query.read.memory.part()
            var early: [Int: Result<QueryResult, any Error>] = [:]
            var next = 0
            while let (piece, outcome) = try await group.next() {
                early[piece] = outcome
                while let outcome = early.removeValue(forKey: next) {
                    joined.add(try outcome.get())
                    try joined.check(maximumCount: settings.maximumSamples, memory)
                    begin(next + atOnce)
                    next += 1
                }
            }
            return joined.finish()
        }
    }
}

extension PlannedQuery {
    /// How much longer the longest time range of a selector is than the query's own time range, in milliseconds.
    fileprivate var reach: Int64 {
        let longest = plan.selectors.map { $0.range.end &- $0.range.start }
            .map { $0 < 0 ? .max : $0 }.max()
        return (longest ?? 0) - (request.end - request.start)
    }
}

extension QueryTimings {
    /// Scales down the durations, which were summed over concurrent pieces, so that they fit into the elapsed time.
    fileprivate mutating func shorten(to elapsed: Duration) {
        guard evalTotal > elapsed else { return }
        let factor = elapsed / evalTotal
        for part in [\Self.evalTotal, \.resultSort, \.queryPreparation, \.innerEval, \.execTotal] {
            self[keyPath: part] = self[keyPath: part] * factor
        }
    }
}
