internal import MetricsModel

extension Evaluation {
    /// Checks the parameter of an aggregation, and limits ratios to their valid range.
    ///
    /// The parameter can differ between steps. Errors and annotations mention only its largest and its smallest value.
    ///
    /// - Returns: False, without further checks, if the aggregation selects nothing. That is the case if `k` of `topk`,
    ///   `bottomk` or `limitk` is below 1 at all steps, or if the ratio of `limit_ratio` is 0 at all steps.
    func check(
        _ parameter: inout [Double],
        of node: Aggregation
    ) throws(EvaluationError) -> Bool {
        guard let expression = node.parameter else { return true }
        let place = node.sourceRange.pointing(to: expression)
        let minimum = parameter.reduce(.infinity, ClampBounds.minimum)
        let maximum = parameter.reduce(-.infinity, ClampBounds.maximum)
        let hasNaN = parameter.contains(where: \.isNaN)
        switch node.operation {
        case .topK, .bottomK, .limitK:
            if maximum < 1 { return false }
            try checkCount(minimum, maximum, hasNaN: hasNaN)
        case .limitRatio:
            if minimum == 0, maximum == 0 { return false }
            if hasNaN { throw .execution(message: "Ratio value is NaN") }
            if maximum > 1 { annotations.add(.invalidRatio(maximum, capped: 1), at: place) }
            if minimum < -1 { annotations.add(.invalidRatio(minimum, capped: -1), at: place) }
            parameter = parameter.map { max(-1, min(1, $0)) }
        case .quantile:
            if hasNaN { annotations.add(.invalidQuantile(.nan), at: place) }
            if maximum > 1 { annotations.add(.invalidQuantile(maximum), at: place) }
            if minimum < 0 { annotations.add(.invalidQuantile(minimum), at: place) }
        default: break
        }
        return true
    }

    private func checkCount(
        _ minimum: Double,
        _ maximum: Double,
        hasNaN: Bool
    ) throws(EvaluationError) {
        if hasNaN { throw .execution(message: "Parameter value is NaN") }
        if minimum <= -0x1p63 {
            throw .execution(
                message: "Scalar value \(FloatText.general(minimum)) underflows int64"
            )
        }
        if maximum >= 0x1p63.nextDown {
            throw .execution(
                message: "Scalar value \(FloatText.general(maximum)) overflows int64"
            )
        }
    }

    /// Adds an annotation if histograms are ignored by an aggregation that needs all of a group's floats at once, such
    /// as `quantile` or `topk`.
    func noteIgnoredHistograms(
        of columns: [SeriesColumn],
        _ parameter: [Double],
        _ node: Aggregation
    ) {
        let place: SourceRange
        var isIgnored: (SeriesColumn) -> Bool = { $0.hasHistograms }
        switch node.operation {
        case .quantile: place = node.sourceRange.pointing(to: node.expression)
        case .topK, .bottomK:
            place = node.sourceRange
            // Ignored histograms are reported only at steps where `k` is at least 1, because the aggregation selects
            // nothing at the other steps.
            isIgnored = { column in
                column.hasHistograms
                    && column.steps.contains {
                        parameter[$0] >= 1 && column.histogram(at: $0) != nil
                    }
            }
        default: return
        }
        guard columns.contains(where: isIgnored) else { return }
        annotations.add(
            Annotation(.ignoredHistograms(aggregation: ByteString(node.operation.rawValue))),
            at: place
        )
    }
}
