internal import MetricsModel

/// How a range function computes its result from the samples in a window of one series.
///
/// A window may contain floats, histograms or both.
enum RangeComputation: Sendable {
    /// The growth from one edge of the window to the other, extrapolated.
    case growth(isCounter: Bool, isRate: Bool)
    /// The difference between the last two samples; `irate` also handles resets and divides by time, unlike `idelta`.
    case lastGrowth(isRate: Bool)
    /// The number of pairs of neighbouring samples whose value changes (`changes`) or decreases (`resets`).
    case pairs(PairKind)
    /// The sum or mean of floats, or of histograms.
    case sum(isAverage: Bool)
    /// A result that is defined in the same way for floats and histograms, such as the number of samples or the last
    /// sample.
    case samples(SampleFact)
    /// A function of floats that computes each window independently of the other windows.
    ///
    /// Histograms are ignored.
    case window(@Sendable (Window) -> Double)
    /// A function of floats that has scalar arguments, or that keeps results from window to window.
    ///
    /// Histograms are ignored.
    ///
    /// `check` validates the scalar arguments, and runs only for series that have a sample. It can add warnings or make
    /// the query fail.
    case kernel(
        @Sendable (RangeFunction) -> WindowRunner,
        check: (@Sendable (RangeFunction) -> (EvaluationMemory) throws(EvaluationError) -> Void)? =
            nil
    )

    enum PairKind: Sendable {
        case changes
        case resets
    }

    enum SampleFact: Sendable {
        case count
        /// 1 if there is any sample.
        case presence
        case first
        case last
        /// The time of the first sample, in seconds.
        case firstTime
        /// The time of the last sample, in seconds.
        case lastTime
    }

    /// Whether elements keep their metric names, because the result is one of the metric's own samples.
    var keepsName: Bool {
        switch self {
        case .samples(.first), .samples(.last): true
        default: false
        }
    }

    /// Whether the computation needs the float values, or only needs to know which are staleness markers.
    var neededValues: NeededValues {
        switch self {
        case .samples(.count), .samples(.presence): .markers
        default: .all
        }
    }

    /// Whether start timestamps can influence the result.
    var readsStartTimestamps: Bool {
        switch self {
        case .growth(let isCounter, _): isCounter
        case .lastGrowth(let isRate): isRate
        case .pairs(let kind): kind == .resets
        case .sum, .samples, .window, .kernel: false
        }
    }

    /// Whether the function computes the growth of a counter, which for a series of deltas is the sum of the samples.
    var addsUpDeltas: Bool {
        switch self {
        case .growth(let isCounter, _): isCounter
        case .lastGrowth(let isRate): isRate
        case .pairs, .sum, .samples, .window, .kernel: false
        }
    }

    /// Whether the computation supports windows with the given edges.
    func allows(_ edges: WindowEdges) -> Bool {
        switch (edges, self) {
        case (.plain, _), (_, .growth), (.anchored, .pairs): true
        case (.anchored, _), (.smoothed, _): false
        }
    }
}
