internal import MetricsModel

extension Evaluation {
    func aggregation(
        _ node: Aggregation,
        _ grid: StepGrid
    ) throws(EvaluationError) -> [SeriesColumn] {
        if node.operation == .countValues { return try countValues(node, grid) }
        var parameter: [Double] = []
        if let expression = node.parameter { parameter = try scalar(expression, grid) }
        switch node.operation {
        case .sum: return try folded(node, grid, SumFold.self, .sum)
        case .average: return try folded(node, grid, AverageFold.self, .average)
        case .minimum: return try folded(node, grid, ExtremeFold<Smaller>.self, .ignore)
        case .maximum: return try folded(node, grid, ExtremeFold<Larger>.self, .ignore)
        case .count: return try counts(node, grid)
        case .group: return try counts(node, grid) { _ in 1 }
        case .standardVariance: return try folded(node, grid, VarianceFold.self, .ignore)
        case .standardDeviation:
            return try folded(node, grid, VarianceFold.self, .ignore) { $0.squareRoot() }
        default: break
        }
        var columns = try vector(node.expression, grid)
        switch node.expression.withoutParentheses {
        // `topk` and similar aggregations break ties by the order of their input elements. If the input is an
        // aggregation or a binary operation, its order at one step may depend on the other steps of the query. Such an
        // input is therefore sorted into a fixed order first.
        case .aggregation, .binary: columns = ListStream(columns, grid).columns
        default: break
        }
        guard try check(&parameter, of: node) else { return [] }
        noteIgnoredHistograms(of: columns, parameter, node)
        let groups = try AggregationGroups(
            columns,
            LabelProjection(grouping: node.grouping, isWithout: node.isWithout),
            control,
            budget
        ).groups
        switch node.operation {
        case .quantile: return try quantiles(columns, groups, parameter)
        case .topK, .bottomK:
            return try extremes(columns, groups, parameter, isTop: node.operation == .topK)
        case .limitK: return try limited(columns, groups, parameter)
        case .limitRatio: return try ratioSample(columns, parameter)
        default: preconditionFailure("\(node.operation) was folded")
        }
    }

    /// Counts the elements of each group, or adds up the counts that were pushed down to the source.
    private func counts(
        _ node: Aggregation,
        _ grid: StepGrid,
        _ finish: (Double) -> Double = { $0 }
    ) throws(EvaluationError) -> [SeriesColumn] {
        guard case .vectorSelector(let selector) = node.expression.withoutParentheses,
            let index = plan.selectorIndex[selector.sourceRange],
            plan.selectors[index].countedBy != nil, let groups = sources[index] as? CountedGroups
        else { return try folded(node, grid, CountFold.self, .count, finish) }
        // The query statistics must count one sample per counted series. `folded` reads only one sample per group, so
        // the difference is added here.
        samplesProcessed += groups.seriesCount - groups.count
        samplesRead += groups.seriesCount - groups.count
        return try folded(node, grid, SumFold.self, .sum, finish)
    }

    /// Adds each element to its group as soon as it is computed, so that only groups are kept in memory.
    ///
    /// - Parameter finish: Computes the final result of a group from its accumulated floats.
    private func folded<Fold: GroupFold>(
        _ node: Aggregation,
        _ grid: StepGrid,
        _: Fold.Type,
        _ histogramUse: HistogramUse,
        _ finish: (Double) -> Double = { $0 }
    ) throws(EvaluationError) -> [SeriesColumn] {
        let elements = try stream(node.expression, grid)
        let stream = histogramUse == .count ? elements.withoutValues() : elements
        let keys = stream.keys(
            LabelProjection(grouping: node.grouping, isWithout: node.isWithout)
        )
        let place = node.sourceRange.pointing(to: node.expression)
        let fold = SpanFold<Fold>(node, grid, histogramUse, budget)
        let mark = budget.mark
        defer { budget.release(to: mark) }
        let compute: SpanFold<Fold>.Compute = { span, memory throws(EvaluationError) in
            try fold.add(span, of: stream, keys, memory)
        }
        let groups: GroupedFold<Fold>
        let role = try role(of: node)
        switch role {
        case .whole:
            groups = try ParallelSpans(stream)
                .run(self, grid, into: fold.empty, compute: compute, merge: fold.merge)
        case .part:
            try writeSpans(of: node, stream, grid, compute, fold)
            return []
        case .joined(let spans): groups = try join(spans, grid, fold)
        }
        var disputes: [Int: GroupDispute] = [:]
        let columns = groups.columns(&annotations, &disputes, at: place, finish)
        guard !disputes.isEmpty else { return columns }
        guard case .whole = role else { throw .notShardable("histograms do not fit together") }
        try settle(disputes, of: groups, stream, keys, grid, at: place)
        return columns
    }
}
