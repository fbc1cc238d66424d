package import ClusterInterface
internal import MetricsModel

/// The text of the catalog's `metrics` column: `{"metric name": [series, samples], …}`.
///
/// PostgreSQL's JSON cannot hold NUL, but metric names can. So names are escaped once before JSON's own escaping: a
/// backslash becomes `\\`, and NUL becomes `\0`.
package enum MetricsColumn {
    /// Encodes the metrics as JSON, sorted by the bytes of their names.
    ///
    /// Entries with the same name are merged by adding their counts.
    package static func json(_ metrics: [MetricSummary]) -> String {
        let sorted = metrics.sorted { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) }
        var text = "{"
        var index = 0
        while index < sorted.count {
            let name = sorted[index].name
            var seriesCount = 0
            var sampleCount = 0
            // Compare the bytes, because `String` would treat canonically equivalent names as the same metric.
            while index < sorted.count, sorted[index].name.utf8.elementsEqual(name.utf8) {
                seriesCount += sorted[index].seriesCount
                sampleCount += sorted[index].sampleCount
                index += 1
            }
            if text.utf8.count > 1 { text += "," }
            text += "\(quoted(name)):[\(seriesCount),\(sampleCount)]"
        }
        return text + "}"
    }

    private static func quoted(_ name: String) -> String {
        var text = ""
        for scalar in name.unicodeScalars {
            switch scalar {
            case "\0": text += #"\0"#
            case "\\": text += #"\\"#
            default: text.unicodeScalars.append(scalar)
            }
        }
        return text.jsonQuoted()
    }
}
