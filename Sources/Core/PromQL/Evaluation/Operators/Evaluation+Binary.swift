internal import MetricsModel

extension Evaluation {
    /// An operator between two scalars.
    func scalarOperation(
        _ node: BinaryOperation,
        _ grid: StepGrid
    ) throws(EvaluationError) -> [Double] {
        let left = try scalar(node.left, grid)
        let right = try scalar(node.right, grid)
        guard !node.operation.isTrim else {
            throw .execution(
                message: "operator \"\(node.operation.rawValue)\" not allowed for Scalar operations"
            )
        }
        return zip(left, right).map(node.operation.apply)
    }

    /// An operator between two instant vectors.
    func vectorOperation(
        _ node: BinaryOperation,
        _ grid: StepGrid
    ) throws(EvaluationError) -> [SeriesColumn] {
        let left = try vector(node.left, grid)
        let right = try vector(node.right, grid)
        let matching = node.matching ?? VectorMatching()
        if node.operation == .or, keepsOrder(node, grid) {
            let sides = try (ordered(left, of: node.left), ordered(right, of: node.right))
            return try setOperation(.or, matching, sides.0, sides.1)
        }
        if node.operation.isSetOperator {
            return try setOperation(node.operation, matching, left, right)
        }
        return try matched(node, matching, left, right, grid)
    }

    /// An operator between a scalar and each element of a vector.
    func scalarOperationStream(
        _ node: BinaryOperation,
        _ grid: StepGrid
    ) throws(EvaluationError) -> any ElementStream {
        let isLeft = node.left.valueType == .scalar
        let scalars = try scalar(isLeft ? node.left : node.right, grid)
        let base = try stream(isLeft ? node.right : node.left, grid)
        let operation = node.operation
        let returnsBool = node.returnsBool
        let position = node.sourceRange
        let transform: MappedStream.Transform = { memory throws(EvaluationError) in
            guard !memory.column.histograms.isEmpty || operation.isTrim else {
                memory.column.mapFloats { step, value in
                    let (left, right) = isLeft ? (scalars[step], value) : (value, scalars[step])
                    return operation.element(left, right, returnsBool: returnsBool, kept: value)
                }
                return
            }
            try memory.column.mapSamples(&memory.stopCheck) { step, value in
                let scalar = SampleValue.float(scalars[step])
                let (left, right) = isLeft ? (scalar, value) : (value, scalar)
                let outcome = BinaryOperator.apply(
                    operation,
                    left,
                    right,
                    returnsBool: returnsBool
                )
                if let annotation = operation.annotation(outcome.notes, left, right) {
                    memory.annotations.add(annotation, at: position)
                }
                let isKept = operation.isComparison && !returnsBool && outcome.value != nil
                return isKept ? value : outcome.value
            }
        }
        if operation.isTrim || (operation.isComparison && !returnsBool) {
            return MappedStream(base, .keep, transform)
        }
        return try renamed(base, grid, transform)
    }
}

extension BinaryOperator {
    /// Converts the ``HistogramNotes`` from applying the operator to two samples into an annotation; nil if there is
    /// nothing to report.
    func annotation(
        _ notes: HistogramNotes,
        _ left: SampleValue,
        _ right: SampleValue
    ) -> Annotation? {
        if notes.isEmpty { return nil }
        if notes.contains(.incompatibleTypes) {
            return Annotation(
                .incompatibleTypes(
                    operation: ByteString(rawValue),
                    left: ByteString(left.kindName),
                    right: ByteString(right.kindName)
                )
            )
        }
        if notes.contains(.incompatibleBuckets) {
            return Annotation(.incompatibleBuckets(operation: ByteString(rawValue)))
        }
        return notes.annotations(metricName: "").first
    }
}

extension SampleValue {
    /// The name of the sample's type (float or histogram) in annotations.
    fileprivate var kindName: String {
        switch self {
        case .float: "float"
        case .histogram: "histogram"
        }
    }
}
