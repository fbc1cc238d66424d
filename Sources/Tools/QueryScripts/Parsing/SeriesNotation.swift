package import MetricsModel

/// Parses the series notation of scripts and rule test files, such as `up{job="api"}` with the points `1 0x5 _ stale`.
package enum SeriesNotation {
    /// - Parameters:
    ///   - start: The time of the first point, in milliseconds.
    ///   - step: The time between two points, in milliseconds.
    /// - Throws: An error that describes the syntax mistake.
    package static func series(
        _ metric: String,
        _ points: String,
        from start: Int64,
        step: Int64
    ) throws -> (labels: Labels, samples: SampleColumns) {
        do throws(SyntaxFault) {
            let labels = try SeriesLineParser.labels(metric[...])
            var samples = SampleColumns()
            for (index, point) in try PointParser.points(points).enumerated() {
                let time = start + Int64(index) * step
                switch point {
                case .gap: break
                case .float(let value): samples.append(timestamp: time, value: value)
                case .histogram(let histogram):
                    samples.histograms.append(timestamp: time, value: histogram.value)
                }
            }
            return (labels, samples)
        } catch {
            throw ScriptError(script: metric, line: error.line ?? 1, reason: error.reason)
        }
    }

    /// Parses the labels of a series, such as `up{job="api"}`.
    package static func labels(_ metric: String) throws -> Labels {
        try series(metric, "_", from: 0, step: 1).labels
    }
}
