internal import Foundation
internal import MetricsModel

/// One series of any result, with its floats and histograms in the order of time.
struct AnswerRow {
    struct Point {
        /// Seconds since 1970.
        var time: Double
        var text: String
        /// The value, or the count of a histogram.
        var number: Double

        /// The time in UTC as in RFC 3339, or as seconds if it is outside the years 1 to 9999.
        var date: String {
            guard -62_135_596_800...253_402_300_799 ~= time else { return "\(time)" }
            let style = Date.ISO8601FormatStyle(includingFractionalSeconds: time != time.rounded())
            // Add 0.4 ms, because the format truncates the fraction, and the `Double` may be slightly less than the
            // exact millisecond.
            return Date(timeIntervalSince1970: time + 0.0004).formatted(style)
        }
    }

    var labels: Labels
    var points: [Point]
    var hasHistograms: Bool

    private init(
        _ labels: Labels,
        _ floats: [QueryAnswer.FloatPoint],
        _ histograms: [QueryAnswer.HistogramPoint]
    ) {
        self.labels = labels
        hasHistograms = !histograms.isEmpty
        points =
            floats.map { Point(time: $0.time, text: $0.text, number: Double($0.text) ?? .nan) }
            + histograms.map {
                Point(time: $0.time, text: $0.text, number: Double($0.count) ?? .nan)
            }
        if hasHistograms { points.sort { $0.time < $1.time } }
    }

    static func rows(of result: QueryAnswer.Result) -> [AnswerRow] {
        switch result {
        case .none: []
        case .single(let point): [AnswerRow([:], [point], [])]
        case .vector(let elements):
            elements.map {
                AnswerRow(
                    $0.metric.labels,
                    $0.value.map { [$0] } ?? [],
                    $0.histogram.map { [$0] } ?? []
                )
            }
        case .matrix(let series):
            series.map { AnswerRow($0.metric.labels, $0.values ?? [], $0.histograms ?? []) }
        }
    }
}
