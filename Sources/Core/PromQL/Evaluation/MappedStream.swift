internal import MetricsModel

/// The elements of another stream with changed values.
final class MappedStream: ElementStream {
    /// Changes the element in ``EvaluationMemory/column``.
    typealias Transform = @Sendable (EvaluationMemory) throws(EvaluationError) -> Void

    private let base: any ElementStream
    private let namePolicy: NamePolicy
    private let transform: Transform

    init(
        _ base: any ElementStream,
        _ namePolicy: NamePolicy,
        _ transform: @escaping Transform
    ) {
        self.base = base
        self.namePolicy = namePolicy
        self.transform = transform
    }

    var count: Int { base.count }

    func labels(at index: Int) -> Labels { namePolicy.labels(base.labels(at: index)) }

    func place(at index: Int) -> UInt64 { base.place(at: index) }

    var hasOneName: Bool { namePolicy == .drop || base.hasOneName }

    func keys(_ projection: LabelProjection) -> any SeriesKeys {
        base.keys(namePolicy.restricted(projection))
    }

    func dropsName(at index: Int) -> Bool {
        namePolicy == .markToDrop || base.dropsName(at: index)
    }

    func compute(_ index: Int, _ memory: EvaluationMemory) throws(EvaluationError) {
        try base.compute(index, memory)
        guard !memory.column.span.isEmpty else { return }
        try memory.stopCheck.count(memory.column.span.count)
        try transform(memory)
    }
}

extension StepColumn {
    /// Applies a function to each float and removes histograms.
    ///
    /// - Parameter body: Returns the new value, or the marker for absent values to remove it.
    @inline(__always)
    func mapFloats(_ body: (_ step: Int, _ value: Double) -> Double) {
        for step in span where !values[step].isAbsent { values[step] = body(step, values[step]) }
        setFloats(span)
    }
}
