import MetricsModel
import RemoteWrite
import TestSupport
import Testing

/// Samples of days that are over, whose blocks a compactor merges.
package enum OldDays {
    package static let seriesCount = 300
    /// Milliseconds between samples.
    private static let step: Int64 = 300_000
    package static let samplesPerDay = Int(86_400_000 / step)
    /// The start of a day that was over long ago.
    package static let start = (Moment.now / 86_400_000 - 10) * 86_400_000

    package static func write(day: Int, to process: EngramProcess) throws {
        var body = WriteRequestEncoder()
        for number in 0..<seriesCount {
            let labels = Labels([
                ("__name__", "compacted"), ("half", String(number % 2)), ("series", String(number)),
            ])
            let first = day * samplesPerDay
            let samples = (first..<first + samplesPerDay).map { index in
                Sample(
                    timestamp: start + Int64(index) * step,
                    value: Double(index * (number + 1)) * 0.7
                )
            }
            body.add(labels, samples)
        }
        let answer = try process.send(.push(body))
        try #require(answer.status == 204, "\(answer.text)")
    }
}
