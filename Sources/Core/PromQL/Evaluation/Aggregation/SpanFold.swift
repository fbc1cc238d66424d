internal import MetricsModel
internal import Synchronization

/// Adds up the elements of each span of an aggregation, and merges the spans.
final class SpanFold<Fold: GroupFold>: Sendable {
    typealias Part = GroupedFold<Fold>
    typealias Compute = @Sendable (Range<Int>, EvaluationMemory) throws(EvaluationError) -> Part

    let empty: Part
    private let stepCount: Int
    private let budget: SampleBudget
    /// The annotation for elements with histograms; nil if these count.
    private let ignored: Annotation?
    private let place: SourceRange
    /// Parts that are no longer needed, for their memory.
    ///
    /// With many groups and steps, a part takes megabytes: allocating them for each part costs more than filling them.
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
            try memory.stopCheck.count(StopCheck.seriesWeight)
            try stream.compute(index, memory)
            guard !memory.column.span.isEmpty else { continue }
            key.removeAll(keepingCapacity: true)
            keys.append(index, to: &key)
            let groupCount = part.groupCount
            part.add(memory.column, key: key, dropsName: stream.dropsName(at: index))
            if !memory.column.histograms.isEmpty, let ignored {
                memory.annotations.add(ignored, at: place)
            }
            if part.groupCount > groupCount { try budget.charge(stepCount) }
        }
        return part
    }

    /// Counts a part that another querier has made.
    func charge(_ part: Part) throws(EvaluationError) {
        try budget.charge(part.groupCount * stepCount)
    }

    @Sendable func merge(_ groups: inout Part, _ part: inout Part) throws(EvaluationError) {
        guard groups.groupCount > 0 else { return swap(&groups, &part) }
        let groupCount = groups.groupCount
        groups.merge(part)
        drop(&part, keeping: groups.groupCount - groupCount)
    }

    /// Keeps the memory of a part for the next spans.
    ///
    /// - Parameter count: So many of its groups are now elsewhere.
    func drop(_ part: inout Part, keeping count: Int = 0) {
        budget.release((part.groupCount - count) * stepCount)
        part.removeAll()
        free.withLock { [part] in $0.append(part) }
    }
}
