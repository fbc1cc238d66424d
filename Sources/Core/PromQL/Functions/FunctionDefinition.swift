internal import MetricsModel

/// Everything that parser, planner and evaluation know about a function.
struct FunctionDefinition: Sendable {
    let signature: Function.Signature
    let implementation: Implementation
    /// Whether it requires ``LanguageFeatures/experimentalFunctions``.
    private(set) var isExperimental = false
    /// Whether the result may depend on the time of the step or of the query even if no argument does.
    private(set) var changesWithTime = false
    /// Whether the function determines the order of elements in the result of an instant query.
    private(set) var ordersElements = false
    /// The labels that the function needs from its argument.
    ///
    /// If nil, the argument must supply the same labels that the enclosing expression needs from the function's result.
    private(set) var neededLabels: NeededLabels?
    /// The parts of histograms that the function reads.
    ///
    /// If nil, the argument must supply the same parts that the enclosing expression needs from the function's result.
    private(set) var histogramParts: HistogramParts?

    /// A method of ``Evaluation`` that computes a call for all steps of a grid.
    typealias Method<Result> =
        @Sendable (Evaluation) -> (Call, StepGrid) throws(EvaluationError) -> Result

    /// The implementation of a function.
    ///
    /// It also determines the type of the result.
    enum Implementation: Sendable {
        /// Applies a function to each float separately; histograms are removed.
        case floats(@Sendable (Double) -> Double)
        /// Applies a function to each histogram separately; floats are removed.
        case histograms(@Sendable (Histogram) -> Double)
        /// Interprets each float as Unix seconds and returns a component of that date.
        ///
        /// Without an argument, the times are those of the steps.
        case dates(@Sendable (CalendarDate) -> Int64)
        /// Computes each step from the samples in a window.
        case range(RangeComputation)
        /// Returns an instant vector whose elements are computed on demand.
        case elements(Method<any ElementStream>)
        /// Returns an instant vector whose computation needs all elements of the argument at once.
        case vector(Method<[SeriesColumn]>)
        /// Returns a parameter of the query, which is the same at all steps.
        case parameter(@Sendable (QueryParameters) -> Double)
        /// Returns one number for each step.
        case scalar(Method<[Double]>)
    }

    enum HistogramParts: Sendable {
        /// Only the count and the sum of each histogram, not its buckets.
        case totals
        case buckets
    }
}

// MARK: Entries

extension FunctionDefinition {
    static func float(_ body: @escaping @Sendable (Double) -> Double) -> Self {
        Self(signature: .init([.vector]), implementation: .floats(body))
    }

    static func histogram(_ body: @escaping @Sendable (Histogram) -> Double) -> Self {
        Self(signature: .init([.vector]), implementation: .histograms(body))
    }

    static func date(_ body: @escaping @Sendable (CalendarDate) -> Int64) -> Self {
        Self(signature: .init([.vector], variadic: 1), implementation: .dates(body))
            .changingWithTime
    }

    static func range(
        _ computation: RangeComputation,
        of arguments: [ValueType] = [.matrix]
    ) -> Self {
        Self(signature: .init(arguments), implementation: .range(computation))
    }

    static func elements(
        _ arguments: [ValueType],
        variadic: Int = 0,
        _ body: @escaping Method<any ElementStream>
    ) -> Self {
        Self(signature: .init(arguments, variadic: variadic), implementation: .elements(body))
    }

    static func vector(
        _ arguments: [ValueType],
        variadic: Int = 0,
        needs labels: NeededLabels? = nil,
        _ body: @escaping Method<[SeriesColumn]>
    ) -> Self {
        var entry = Self(
            signature: .init(arguments, variadic: variadic),
            implementation: .vector(body)
        )
        entry.neededLabels = labels
        return entry
    }

    static func parameter(_ body: @escaping @Sendable (QueryParameters) -> Double) -> Self {
        Self(signature: .init([], returns: .scalar), implementation: .parameter(body))
            .changingWithTime
    }

    static func scalar(
        _ arguments: [ValueType],
        needs labels: NeededLabels? = nil,
        _ body: @escaping Method<[Double]>
    ) -> Self {
        var entry = Self(
            signature: .init(arguments, returns: .scalar),
            implementation: .scalar(body)
        )
        entry.neededLabels = labels
        return entry
    }

    private init(signature: Function.Signature, implementation: Implementation) {
        self.signature = signature
        self.implementation = implementation
    }
}

// MARK: Properties of entries

extension FunctionDefinition {
    var experimental: Self { with { $0.isExperimental = true } }

    var changingWithTime: Self { with { $0.changesWithTime = true } }

    var ordered: Self { with { $0.ordersElements = true } }

    func reading(_ parts: HistogramParts) -> Self { with { $0.histogramParts = parts } }

    private func with(_ change: (inout Self) -> Void) -> Self {
        var copy = self
        change(&copy)
        return copy
    }
}
