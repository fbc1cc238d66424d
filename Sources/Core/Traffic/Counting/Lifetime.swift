/// The time spans in which an instrument has samples, with its first and last values.
struct Lifetime {
    /// The span from the first to the last sample of each run without a long gap; never empty.
    private(set) var runs: [ClosedRange<Int64>] = []
    /// The gaps that show no reset, each with the values before and after it; the latter is above zero.
    private(set) var pauses: [(gap: ClosedRange<Int64>, before: Double, after: Double)] = []
    /// The times of the first 16 samples that are lower than their predecessors.
    private(set) var resetTimes: [Int64] = []
    /// The gaps in which the counter was reset, each with the first value after it and the rate that followed.
    private(set) var resets: [(gap: ClosedRange<Int64>, value: Double, rate: Double)] = []
    /// The scrape interval in milliseconds; nil if there are no two consecutive samples to measure it.
    let interval: Int64?
    let firstValue: Double
    let lastValue: Double
    /// The highest mean rate from the first sample to any of the next nine, in events per millisecond.
    let firstRate: Double

    init?(_ reading: CounterReading) {
        let points = reading.points
        guard let first = points.first else { return nil }
        var start = first.time
        for index in points.indices.dropFirst() {
            let (before, after) = (points[index - 1], points[index])
            if after.value < before.value, resetTimes.count < 16 { resetTimes.append(after.time) }
            guard reading.beginsRun(index) else { continue }
            runs.append(start...before.time)
            start = after.time
            if after.value < before.value {
                resets.append(
                    (before.time...after.time, after.value, Self.initialRate(of: points[index...]))
                )
            } else if after.value > 0 {
                pauses.append((before.time...after.time, before.value, after.value))
            }
        }
        runs.append(start...points[points.count - 1].time)
        (interval, firstValue, lastValue) = (
            reading.interval, first.value, points[points.count - 1].value
        )
        firstRate = Self.initialRate(of: points[...])
    }

    var start: Int64 { runs[0].lowerBound }

    /// Whether the counter has samples around a time, and shows no reset there.
    func continues(through time: Int64) -> Bool {
        lastValue > 0 && runs.contains { $0.lowerBound < time && time <= $0.upperBound }
            && !resetTimes.contains(time)
    }

    /// The time spans whose events are included in the samples, or will be included in the next scrape.
    ///
    /// - Parameter usual: The scrape interval to assume if the series' own is unknown.
    func coverage(interval usual: Int64) -> Coverage {
        var coverage = Coverage()
        let interval = interval ?? usual
        for run in runs {
            coverage.add(run.lowerBound - interval...run.upperBound + interval * 3 / 2)
        }
        return coverage
    }

    private static func initialRate(of points: ArraySlice<CounterReading.Point>) -> Double {
        let first = points[points.startIndex]
        return points.prefix(10).reduce(0) {
            max($0, ($1.value - first.value) / Double(max(1, $1.time - first.time)))
        }
    }
}
