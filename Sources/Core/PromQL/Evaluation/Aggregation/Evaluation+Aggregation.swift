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
        // Of equal elements the first one is chosen, and here their order may depend on other steps.
        case .aggregation, .binary: columns = ListStream(columns, grid).columns
        default: break
        }
        guard try check(&parameter, of: node) else { return [] }
        noteIgnoredHistograms(of: columns, parameter, node)
        let groups = try AggregationGroups(
            columns,
            LabelProjection(grouping: node.grouping, isWithout: node.isWithout),
            control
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

    /// Counts the elements of each group, or adds up the counts that the source has made.
    private func counts(
        _ node: Aggregation,
        _ grid: StepGrid,
        _ finish: (Double) -> Double = { $0 }
    ) throws(EvaluationError) -> [SeriesColumn] {
        guard case .vectorSelector(let selector) = node.expression.withoutParentheses,
            let index = plan.selectorIndex[selector.sourceRange],
            plan.selectors[index].countedBy != nil, let groups = sources[index] as? CountedGroups
        else { return try folded(node, grid, CountFold.self, .count, finish) }
        // The statistics are about a sample of each series; the fold counts one of each group.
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
        let stepCount = grid.count
        let budget = budget
        let empty = GroupedFold<Fold>(stepCount: stepCount, histogramUse)
        let place = node.sourceRange.pointing(to: node.expression)
        let ignored = Annotation(
            .ignoredHistograms(aggregation: ByteString(node.operation.rawValue))
        )
        let mark = budget.current
        // The next spans use the memory of merged ones.
        let merged = FoldPool<Fold>()
        let groups = try ParallelSpans(stream).run(self, grid, into: empty) {
            span,
            memory throws(EvaluationError) in
            var part = merged.take() ?? empty
            var key: [UInt8] = []
            for index in span {
                try memory.stopCheck.count(StopCheck.seriesWeight)
                try stream.compute(index, memory)
                guard !memory.column.span.isEmpty else { continue }
                key.removeAll(keepingCapacity: true)
                keys.append(index, to: &key)
                let groupCount = part.groupCount
                part.add(memory.column, key: key, dropsName: stream.dropsName(at: index))
                if histogramUse == .ignore, !memory.column.histograms.isEmpty {
                    memory.annotations.add(ignored, at: place)
                }
                if part.groupCount > groupCount { try budget.charge(stepCount) }
            }
            return part
        } merge: { groups, part throws(EvaluationError) in
            guard groups.groupCount > 0 else { return swap(&groups, &part) }
            let groupCount = groups.groupCount
            groups.merge(part)
            let shared = part.groupCount - (groups.groupCount - groupCount)
            budget.release(shared * stepCount)
            merged.give(&part)
        }
        var disputes: [Int: GroupDispute] = [:]
        let columns = groups.columns(&annotations, &disputes, at: place, finish)
        if !disputes.isEmpty { try settle(disputes, of: groups, stream, keys, grid, at: place) }
        budget.release(to: mark)
        return columns
    }
}
