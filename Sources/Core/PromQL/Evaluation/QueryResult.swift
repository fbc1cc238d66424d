public import MetricsModel

/// The result of a query.
public struct QueryResult: Sendable {
    public enum Value: Sendable {
        /// A single number with its timestamp in milliseconds.
        case scalar(timestamp: Int64, value: Double)
        case string(timestamp: Int64, text: String)
        /// The elements of an instant query, all with the same time, in the order that the query determines.
        case vector([VectorElement])
        /// The series, sorted by labels.
        ///
        /// Each series has at least one point.
        case matrix([ResultSeries])
    }

    /// One element of an instant vector.
    public struct VectorElement: Sendable {
        public var labels: Labels
        /// The time of the element in milliseconds since the Unix epoch.
        public var timestamp: Int64
        public var value: SampleValue
    }

    /// One series of a matrix.
    public struct ResultSeries: Sendable {
        public var labels: Labels
        /// The times of the floats in `values`, in milliseconds since the Unix epoch, ascending.
        public var timestamps: [Int64]
        public var values: [Double]
        /// Points that are histograms.
        ///
        /// They never have the same time as a float.
        public var histograms = HistogramColumns()
    }

    public var value: Value
    /// The warning messages, without duplicates, in the order in which they occurred.
    ///
    /// A warning from the evaluation ends with the line and column in the query that it refers to.
    public var warnings: [String]
    /// The info messages, without duplicates, in the order in which they occurred.
    ///
    /// Each message ends with the position in the query that it refers to.
    public var infos: [String]
    public var statistics: QueryStatistics
    /// The work of each node of the plan; nil unless it was requested.
    public var trace: QueryTrace?

    public init(
        value: Value,
        warnings: [String] = [],
        infos: [String] = [],
        statistics: QueryStatistics = QueryStatistics(),
        trace: QueryTrace? = nil
    ) {
        self.value = value
        self.warnings = warnings
        self.infos = infos
        self.statistics = statistics
        self.trace = trace
    }
}
