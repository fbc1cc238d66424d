internal import MetricsModel

/// Decides whether the first value of a series counts.
///
/// A proxy creates a series with its first event, so that value is new if its target was scraped before. But a target that
/// is scraped for the first time, or under new labels, may have been counting for weeks.
struct Births {
    private struct Target {
        /// The times at which one of its series had a sample of an earlier scrape, and went on.
        var watched = Coverage()
        var interval: Int64?
        /// The first sample of each series, and how fast the series grew after it.
        var beginnings: [(time: Int64, value: Double, rate: Double)] = []
    }

    /// A new target with at most so many events is taken for a short job.
    private static let fewEvents = 10.0

    private var targets: [Labels: Target] = [:]
    /// The same as ``Target/watched`` for all targets.
    private var watched = Coverage()

    mutating func add(_ life: Lifetime, of labels: Labels) {
        var target = targets.removeValue(forKey: labels) ?? Target()
        for run in life.runs {
            guard let interval = life.interval, run.length >= interval * 9 / 10 else { continue }
            target.watched.add(run.lowerBound + interval * 9 / 10...run.upperBound)
            watched.add(run.lowerBound + interval...run.upperBound + interval)
        }
        target.interval = life.interval ?? target.interval
        target.beginnings.append((life.start, life.firstValue, life.firstRate))
        targets[labels] = target
    }

    /// The scrape interval of a target in milliseconds, or a usual one.
    func interval(of labels: Labels) -> Int64 { targets[labels]?.interval ?? Slots.minute }

    /// Whether other targets were scraped before a time.
    func isWatched(at time: Int64) -> Bool { watched.contains(time) }

    /// For each target, the times at which one of its series may begin with new events.
    func times() -> [Labels: Coverage] {
        targets.mapValues { target in
            let (start, interval) = (
                target.beginnings.lazy.map(\.time).min() ?? 0, target.interval ?? Slots.minute
            )
            // Each replica of a Prometheus has its first scrape within one interval.
            let firstScrapes = start...start + interval * 9 / 10
            let first = target.beginnings.filter { firstScrapes.contains($0.time) }
            // A young process has counted no more than it goes on to count in two scrapes and a minute.
            let plausible = first.map(\.rate).sum * Double(2 * interval + Slots.minute)
            var times = target.watched
            if first.map(\.value).sum <= plausible + (isWatched(at: start) ? Self.fewEvents : 0) {
                times.add(firstScrapes)
            }
            return times
        }
    }
}
