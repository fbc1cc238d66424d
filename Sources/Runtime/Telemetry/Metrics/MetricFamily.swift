/// All series of one metric name at one moment, as they are exposed and stored.
package struct MetricFamily: Sendable, Equatable {
    /// The type in the `# TYPE` line.
    package enum Kind: String, Sendable {
        case counter
        case gauge
        case histogram
    }

    /// The value of one series.
    package enum Value: Sendable, Equatable {
        /// A whole number; it is separate from ``double(_:)`` so that counters above 2⁵³ are written exactly.
        case integer(Int64)
        case double(Double)

        /// The value as the nearest `Double`.
        package var asDouble: Double {
            switch self {
            case .integer(let value): Double(value)
            case .double(let value): value
            }
        }
    }

    /// An observation that was made within a trace.
    package struct TracedValue: Sendable, Equatable {
        package let trace: TraceID
        package let value: Double
        /// The time of the observation in milliseconds since the Unix epoch.
        package let time: Int64
    }

    /// One line of the exposition.
    package struct Series: Sendable, Equatable {
        /// The suffix of the metric name: `_bucket`, `_sum` or `_count` for a histogram, otherwise empty.
        package var suffix: String
        /// The labels, sorted by name, except that the `le` of a histogram bucket comes last; no name occurs twice.
        package var labels: [MetricLabel]
        package var value: Value
        /// The exemplar, which only a histogram bucket can have.
        package var exemplar: TracedValue?

        package init(
            suffix: String = "",
            labels: [MetricLabel] = [],
            value: Value,
            exemplar: TracedValue? = nil
        ) {
            self.exemplar = exemplar
            self.suffix = suffix
            self.labels = labels
            self.value = value
        }
    }

    package var name: String
    /// The help text, one sentence; empty if the metric has none.
    package var help: String
    package var kind: Kind
    package var series: [Series]

    package init(name: String, help: String, kind: Kind, series: [Series]) {
        self.name = name
        self.help = help
        self.kind = kind
        self.series = series
    }
}

/// A label of a metric that this process exposes.
package struct MetricLabel: Sendable, Hashable, Comparable {
    package var name: String
    package var value: String

    package init(_ name: String, _ value: String) {
        self.name = name
        self.value = value
    }

    package static func < (left: Self, right: Self) -> Bool {
        (left.name, left.value) < (right.name, right.value)
    }
}
