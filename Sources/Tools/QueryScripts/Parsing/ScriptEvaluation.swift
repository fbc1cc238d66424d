internal import MetricsModel

/// A query and its expected result.
struct ScriptEvaluation {
    /// The time or time range of an evaluation, in milliseconds.
    enum Time {
        case instant(Int64)
        case range(start: Int64, end: Int64, step: Int64)
    }

    struct ExpectedSeries {
        /// The line number, starting at 1.
        var line: Int
        var labels: Labels
        var points: [ScriptPoint]
    }

    /// The line number, starting at 1.
    var line: Int
    var time: Time
    var query: String
    var expectedScalar: Double?
    var expectedString: String?
    /// The expected series, in the order of the script, without duplicate labels.
    var expectedSeries: [ExpectedSeries] = []
    var failure: TextRule?
    var warnings: [TextRule] = []
    var infos: [TextRule] = []
    var forbidsWarnings = false
    var forbidsInfos = false
    var isOrdered = false
    /// Times of the points of an expected range vector, in milliseconds.
    var rangeVectorTimes: (start: Int64, end: Int64, step: Int64)?

    /// The time of the first expected point and the distance between points, in milliseconds.
    var pointTimes: (start: Int64, step: Int64) {
        if let rangeVectorTimes { return (rangeVectorTimes.start, rangeVectorTimes.step) }
        switch time {
        case .instant(let time): return (time, 0)
        case .range(let start, _, let step): return (start, step)
        }
    }

    /// The maximum number of points that an expected series can have: one for each step of the evaluation.
    var maximumPoints: Int64 {
        let range: (start: Int64, end: Int64, step: Int64)
        if let rangeVectorTimes {
            range = rangeVectorTimes
        } else if case .range(let start, let end, let step) = time {
            range = (start, end, step)
        } else {
            return 1
        }
        return (range.end - range.start) / range.step + 1
    }
}
