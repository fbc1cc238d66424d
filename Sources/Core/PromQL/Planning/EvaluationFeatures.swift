/// Optional features of the evaluation.
public struct EvaluationFeatures: OptionSet, Sendable, Hashable {
    public let rawValue: UInt32

    public init(rawValue: UInt32) {
        self.rawValue = rawValue
    }

    /// Metric names are removed at the end of a query instead of immediately (`promql-delayed-name-removal`).
    public static let delayedNameRemoval = EvaluationFeatures(rawValue: 1 << 0)
    /// The label `__type__`, rather than the metric name, determines whether a metric is a counter
    /// (`type-and-unit-labels`).
    public static let typeAndUnitLabels = EvaluationFeatures(rawValue: 1 << 1)
    /// Start timestamps are used to find resets of counters (`use-start-timestamps`).
    public static let startTimestamps = EvaluationFeatures(rawValue: 1 << 2)
    /// The elements of an instant vector keep the order that they had in the operands, as in Prometheus, instead of
    /// being sorted by labels.
    package static let operandOrder = EvaluationFeatures(rawValue: 1 << 3)
}
