internal import MetricsModel

/// One block of a test script.
enum ScriptCommand {
    case clear
    case load(ScriptLoad)
    case evaluate(ScriptEvaluation)
}

/// Samples to store.
struct ScriptLoad {
    struct Series {
        /// The number of the line with the points, from 1.
        var line: Int
        var labels: Labels
        /// The points of the series; the point at index i has the time i × `step`.
        var points: [ScriptPoint]
        /// For each point, its start timestamp minus its time, in milliseconds; nil if unknown.
        ///
        /// Empty if no `@st` line precedes the line with the points.
        var startOffsets: [Int64?] = []
    }

    /// Milliseconds between points.
    var step: Int64
    /// The series, in the order of the script, without duplicate labels.
    var series: [Series] = []
    /// Whether classic histograms are also stored as native ones with custom buckets.
    var buildsHistograms = false
}

/// One element in a list of points.
enum ScriptPoint {
    case gap
    /// A float, which may be a staleness marker.
    case float(Double)
    indirect case histogram(ScriptHistogram)
}

/// A histogram as written in a script.
struct ScriptHistogram {
    var value: Histogram
    /// Whether the script gives a reset hint.
    ///
    /// Hints are compared only if it does.
    var statesHint: Bool
}
