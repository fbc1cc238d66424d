/// The cost of a query: the samples it processed and the time it took.
public struct QueryStatistics: Sendable, Hashable {
    /// The number of samples at one step of a range query.
    public struct StepCount: Sendable, Hashable {
        /// The time of the step in milliseconds.
        public var timestamp: Int64
        public var count: Int

        public init(timestamp: Int64, count: Int) {
            self.timestamp = timestamp
            self.count = count
        }
    }

    /// The number of samples that selectors return to the evaluation.
    ///
    /// A sample that lies in several windows is counted once for each window.
    ///
    /// A histogram counts as several samples according to its size.
    public var totalQueryableSamples: Int
    /// The number of samples read from memory and blocks.
    ///
    /// A sample counts once for each selector, regardless of windows.
    public var samplesRead: Int
    /// The peak number of samples that were held at the same time.
    public var peakSamples: Int
    /// ``totalQueryableSamples`` for each step in order of time; empty unless it was requested.
    public var totalQueryableSamplesPerStep: [StepCount]
    /// ``samplesRead`` for each step in order of time; empty unless it was requested.
    public var samplesReadPerStep: [StepCount]
    public var timings: QueryTimings

    public init(
        totalQueryableSamples: Int = 0,
        samplesRead: Int = 0,
        peakSamples: Int = 0,
        totalQueryableSamplesPerStep: [StepCount] = [],
        samplesReadPerStep: [StepCount] = [],
        timings: QueryTimings = QueryTimings()
    ) {
        self.totalQueryableSamples = totalQueryableSamples
        self.samplesRead = samplesRead
        self.peakSamples = peakSamples
        self.totalQueryableSamplesPerStep = totalQueryableSamplesPerStep
        self.samplesReadPerStep = samplesReadPerStep
        self.timings = timings
    }
}

/// The time that the parts of a query took.
///
/// This module reads no clock; the caller measures the times.
public struct QueryTimings: Sendable, Hashable {
    /// Preparation, evaluation and sorting, but not the wait for the concurrency limiter.
    public var evalTotal: Duration
    /// Sorting the series of the result.
    public var resultSort: Duration
    /// Planning, and finding the series of the selectors.
    public var queryPreparation: Duration
    /// Evaluating the expression, including the decoding of samples.
    public var innerEval: Duration
    /// Waiting for the concurrency limiter.
    public var execQueue: Duration
    /// The time from the request to the result.
    public var execTotal: Duration

    public init(
        evalTotal: Duration = .zero,
        resultSort: Duration = .zero,
        queryPreparation: Duration = .zero,
        innerEval: Duration = .zero,
        execQueue: Duration = .zero,
        execTotal: Duration = .zero
    ) {
        self.evalTotal = evalTotal
        self.resultSort = resultSort
        self.queryPreparation = queryPreparation
        self.innerEval = innerEval
        self.execQueue = execQueue
        self.execTotal = execTotal
    }
}
