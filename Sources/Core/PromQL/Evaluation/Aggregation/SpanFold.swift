internal import MetricsModel
internal import Synchronization

/// Adds up the elements of each span (see ``ParallelSpans``) into a partial result, and merges the partial results.
final class SpanFold<Fold: GroupFold>: Sendable {
    typealias Part = GroupedFold<Fold>
    typealias Compute = @Sendable (Range<Int>, EvaluationMemory) throws(EvaluationError) -> Part

    let empty: Part
    private let stepCount: Int
    private let budget: SampleBudget
    /// The annotation for ignored histograms; nil if the aggregation includes histograms.
    private let ignored: Annotation?
    private let place: SourceRange
    /// Partial results that are not in use, kept so that their memory can be reused.
    ///
    /// With many groups and steps, a partial result takes megabytes, and allocating that memory each time costs more
    /// than filling it.
    private let free = Mutex<[Part]>([])

    init(_ node: Aggregation, _ grid: StepGrid, _ use: HistogramUse, _ budget: SampleBudget) {
        empty = Part(stepCount: grid.count, use)
        stepCount = grid.count
        self.budget = budget
        let name = ByteString(node.operation.rawValue)
        ignored = use == .ignore ? Annotation(.ignoredHistograms(aggregation: name)) : nil
        place = node.sourceRange.pointing(to: node.expression)
    }

    func add(
        _ span: Range<Int>,
        of stream: any ElementStream,
        _ keys: any SeriesKeys,
        _ memory: EvaluationMemory
    ) throws(EvaluationError) -> Part {
        var part = free.withLock { $0.popLast() } ?? empty
        var key: [UInt8] = []
        for index in span {
            try memory.stopCheck.count(StopCheck.seriesWeight + memory.column.stepCount)
            try stream.compute(index, memory)
            guard !memory.column.span.isEmpty else { continue }
            key.removeAll(keepingCapacity: true)
            keys.append(index, to: &key)
            let (groupCount, labelSize) = (part.groupCount, part.labelSize)
            let group = part.number(of: key)
            if group == groupCount { try charge(groups: 1, labelSize: part.labelSize - labelSize) }
            part.add(memory.column, to: group, dropsName: stream.dropsName(at: index))
            guard !memory.column.histograms.isEmpty else { continue }
            if let ignored { memory.annotations.add(ignored, at: place) }
            try addHistograms(memory, to: group, of: &part)
        }
        return part
    }

    /// Adds the histograms of the element that was computed last.
    ///
    /// The budget is charged at each step, because an element can repeat one large histogram at millions of steps.
    private func addHistograms(
        _ memory: EvaluationMemory,
        to group: Int,
        of part: inout Part
    ) throws(EvaluationError) {
        for step in memory.column.span {
            guard let histogram = memory.column.histogram(at: step) else { continue }
            try memory.stopCheck.count(.histogram(histogram))
            let size = part.histogramSize
            part.add(histogram, at: step, to: group)
            guard part.histogramSize != size else { continue }
            try budget.charge(0, extraSize: part.histogramSize - size)
        }
    }

    /// Charges the budget for a partial result that another querier has computed.
    func charge(_ part: Part) throws(EvaluationError) {
        try charge(groups: part.groupCount, labelSize: part.labelSize)
        try budget.charge(0, extraSize: part.histogramSize)
    }

    /// Charges the budget for `count` groups: for their slots, their labels and the floats of their results.
    private func charge(groups count: Int, labelSize: Int) throws(EvaluationError) {
        try budget.charge(
            count * stepCount,
            extraSize: count * stepCount * Fold.slotSize + labelSize
        )
    }

    @Sendable func merge(_ groups: inout Part, _ part: inout Part) throws(EvaluationError) {
        guard groups.groupCount > 0 else { return swap(&groups, &part) }
        let (groupCount, histogramSize) = (groups.groupCount, groups.histogramSize)
        let labelSize = groups.labelSize
        groups.merge(part)
        drop(&part, keeping: groups.groupCount - groupCount)
        try budget.charge(
            0,
            extraSize: groups.histogramSize - histogramSize + groups.labelSize - labelSize
        )
    }

    /// Empties a partial result and releases its charge against the budget, but keeps its memory for later spans.
    ///
    /// - Parameter count: The number of groups of `part` that were moved to another partial result. The slots of these
    ///   groups stay charged to the budget.
    func drop(_ part: inout Part, keeping count: Int = 0) {
        let slotCount = (part.groupCount - count) * stepCount
        budget.release(
            slotCount,
            extraSize: slotCount * Fold.slotSize + part.histogramSize + part.labelSize
        )
        part.removeAll()
        free.withLock { [part] in $0.append(part) }
    }
}
