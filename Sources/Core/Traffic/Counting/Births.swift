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
        var end = Int64.min
        /// The times of the first samples whose values are new.
        var newAt: Set<Int64> = []
    }

    /// So many events may come before a first scrape whatever follows: in any new pod, in a running one, and in a short job.
    private static let burst = (young: 10.0, watched: 10_000.0, job: 100_000.0)
    /// The milliseconds for which a short job is scraped at most.
    private static let jobTime = 10 * Slots.minute

    private var targets: [Labels: Target] = [:]
    /// The times at which any target had been scraped before.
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
        target.end = max(target.end, life.runs[life.runs.count - 1].upperBound)
        targets[labels] = target
    }

    /// The scrape interval of a target in milliseconds, or a usual one.
    func interval(of labels: Labels) -> Int64 { targets[labels]?.interval ?? Slots.minute }

    /// Whether other targets were scraped before a time.
    func isWatched(at time: Int64) -> Bool { watched.contains(time) }

    func isScraped(_ target: Labels, at time: Int64) -> Bool {
        targets[target]?.watched.contains(time) == true
    }

    /// Whether the series of a target that begin at a time have only new events; call ``finish()`` before.
    func isNew(at time: Int64, on target: Labels) -> Bool {
        targets[target]?.newAt.contains(time) == true
    }

    mutating func finish() {
        targets = targets.mapValues { target in
            var target = target
            target.newAt = Set(firstScrapes(of: target) + laterScrapes(of: target))
            return target
        }
    }

    /// A young process has counted no more than it goes on to count in two scrapes and a minute.
    private func firstScrapes(of target: Target) -> [Int64] {
        let (start, interval) = (
            target.beginnings.lazy.map(\.time).min() ?? 0, target.interval ?? Slots.minute
        )
        // Each replica of a Prometheus has its first scrape within one interval.
        let first = target.beginnings.filter { $0.time - start <= interval * 9 / 10 }
        let isJob = target.end - start <= Self.jobTime && isWatched(at: target.end + 3 * interval)
        let burst = isWatched(at: start) ? isJob ? Self.burst.job : Self.burst.young : 0
        return first.map(\.value).sum <= first.map(\.rate).sum * Double(2 * interval + Slots.minute)
            + burst ? first.map(\.time) : []
    }

    /// Old counters appear on a scraped target too if a rule no longer drops them; these have far more than a scrape's events.
    private func laterScrapes(of target: Target) -> [Int64] {
        let most =
            10 * target.beginnings.map(\.rate).sum * Double(target.interval ?? Slots.minute)
            + Self.burst.watched
        return Dictionary(grouping: target.beginnings, by: \.time).filter {
            target.watched.contains($0) && $1.map(\.value).sum <= most
        }.map(\.key)
    }
}
