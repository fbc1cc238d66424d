/// When an instrument has samples, and how it begins.
struct Lifetime {
    /// The times from the first to the last sample between pauses; not empty.
    private(set) var runs: [ClosedRange<Int64>] = []
    /// The scrape interval in milliseconds; nil if no two samples tell it.
    let interval: Int64?
    let firstValue: Double
    let lastValue: Double
    /// The highest mean rate from the first sample to one of the next, in events a millisecond.
    let firstRate: Double

    init?(_ reading: CounterReading) {
        let points = reading.points
        guard let first = points.first else { return nil }
        var start = first.time
        for index in points.indices.dropFirst() where reading.beginsRun(index) {
            runs.append(start...points[index - 1].time)
            start = points[index].time
        }
        runs.append(start...points[points.count - 1].time)
        (interval, firstValue, lastValue) = (
            reading.interval, first.value, points[points.count - 1].value
        )
        firstRate = points.prefix(10).reduce(0) {
            max($0, ($1.value - first.value) / Double(max(1, $1.time - first.time)))
        }
    }

    var start: Int64 { runs[0].lowerBound }

    /// The times whose events the samples have, or the next one will have.
    ///
    /// - Parameter usual: The interval of a series that has only one sample.
    func coverage(interval usual: Int64) -> Coverage {
        var coverage = Coverage()
        let interval = interval ?? usual
        for run in runs {
            coverage.add(run.lowerBound - interval...run.upperBound + interval * 3 / 2)
        }
        return coverage
    }
}
