internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// Range queries are evaluated without the steps whose results are kept.
extension Querier {
    /// The result of a range query.
    func runRange(
        _ request: QueryRequest,
        _ plan: QueryPlan,
        _ running: RunningQuery
    ) async throws -> QueryResult {
        let isDivisible = !request.isTraced && !request.countsSteps && !request.allowsPartial
        guard isDivisible, !plan.selectors.isEmpty else {
            return try await run(request, plan, running, since: ContinuousClock.now)
        }
        if request.usesKeptResults, let result = try await runWithKept(request, plan, running) {
            return result
        }
        return try await runByDay(request, plan, running)
    }

    /// Uses cached results, and keeps those of the other steps; nil if that is not possible for this query.
    private func runWithKept(
        _ request: QueryRequest,
        _ plan: QueryPlan,
        _ running: RunningQuery
    ) async throws -> QueryResult? {
        let pieces = StepPieces.kept(start: request.start, end: request.end, step: request.step)
        guard let pieces = pieces?.pieces, let keys = try await keys(of: pieces, request, plan)
        else { return nil }
        let known = zip(pieces, keys).map { piece, key in
            key.flatMap { resultsCache.result(for: $0, piece) }
        }
        let newKeys = zip(known, keys).map { $0 == nil ? $1 : nil }
        let missingEnd = (known.lastIndex { $0 == nil } ?? -1) + 1
        var joined = JoinedResult()
        var number = 0
        while number < pieces.count {
            try running.check()
            if let result = known[number] {
                joined.add(result, within: request.start...request.end)
                number += 1
            } else {
                // At most two evaluations, at the start and at the end, because each may read blocks of a whole day.
                let isStart = number == 0
                let next = isStart ? known.firstIndex { $0 != nil } ?? pieces.count : missingEnd
                let steps = pieces[number].steps.lowerBound...pieces[next - 1].steps.upperBound
                let part = request.part(steps)
                let result = try await runByDay(part, try self.plan(part), running)
                // A warning may say that the answer was given without the store.
                if result.warnings.isEmpty, !running.lacksIngester,
                    case .matrix(let series) = result.value
                {
                    let part = PartialResult(
                        series: series,
                        infos: result.infos,
                        steps: steps,
                        evaluated: steps
                    )
                    // Samples may have passed the retention during the evaluation, and a longer one shows them again.
                    let keys = newKeys[number..<next].map { key in
                        key.flatMap { isRetained($0.samples, of: $0.tenant) ? $0 : nil }
                    }
                    resultsCache.insert(part, pieces[number..<next], keys)
                }
                guard next - number < pieces.count else { return result }
                joined.add(result)
                number = next
            }
            try check(joined)
        }
        return joined.hasCertainInfos ? joined.finish() : nil
    }

    func check(_ joined: JoinedResult) throws {
        guard joined.pointCount <= settings.maximumSamples else {
            throw QueryError.evaluation(.tooManySamples(limit: settings.maximumSamples))
        }
    }

    /// The plans of consecutive parts; nil if they would give another result.
    func plans(
        for parts: [ClosedRange<Int64>],
        _ request: QueryRequest,
        _ whole: QueryPlan
    ) throws -> [QueryPlan]? {
        let expression = try parse(request)
        let plans = try parts.map { try plan(expression, request.part($0)) }
        // The first part has another end than the query, and the last one has another start.
        guard plans.first?.hasSameSteps(as: whole) == true,
            plans.last?.hasSameSteps(as: whole) == true
        else { return nil }
        return plans
    }

    /// For each piece its key, if its result may be kept; nil if there is none.
    private func keys(
        of pieces: [StepPieces.Piece],
        _ request: QueryRequest,
        _ whole: QueryPlan
    ) async throws -> [ResultsCache.Key?]? {
        // Without a name, `rate` fails if two series become equal, even if they have no step in common.
        guard !request.tenants.isFederated, request.tenants.visible.isEmpty,
            whole.selectors.allSatisfy({ $0.matchers.contains(where: \.isName) }),
            let plans = try plans(for: pieces.map(\.whole), request, whole)
        else { return nil }
        let tenant = request.tenants.tenants[0]
        let ranges = plans.map { plan in
            plan.selectors.reduce(plan.selectors[0].range) { $0.union($1.range) }
        }
        let range = ranges.reduce(ranges[0]) { $0.union($1) }
        guard let version = await fetcher.version(of: tenant, range) else { return nil }
        let keys = zip(pieces, ranges).map { piece, range -> ResultsCache.Key? in
            guard isRetained(range, of: tenant), let part = version.part(range) else { return nil }
            return ResultsCache.Key(
                tenant: tenant,
                text: ByteString(request.text),
                features: request.features,
                lookbackDelta: request.lookbackDelta,
                steps: piece.whole,
                step: request.step,
                samples: range,
                version: part
            )
        }
        return keys.contains { $0 != nil } ? keys : nil
    }

    /// Whether the tenant's retention hides no sample of the range.
    private func isRetained(_ range: TimeRange, of tenant: TenantID) -> Bool {
        range.start >= settings.retention.oldestTime(of: tenant) ?? .min
    }
}

extension QueryRequest {
    func part(_ steps: ClosedRange<Int64>) -> QueryRequest {
        var part = self
        part.start = steps.lowerBound
        part.end = steps.upperBound
        return part
    }
}

extension LabelMatcher {
    /// Whether it selects one metric.
    fileprivate var isName: Bool { name == Labels.metricName && operation == .equal }
}
