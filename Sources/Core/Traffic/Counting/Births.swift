internal import MetricsModel

/// Decides whether the first value of a series counts as new events.
///
/// A service mesh proxy creates a series when its first event happens. The first value therefore consists of new events
/// if the target was already being scraped. But a target that is scraped for the first time, or under new labels, may
/// have been counting for weeks.
struct Births {
    private struct Target {
        /// The times at which the target was already being scraped.
        ///
        /// For each uninterrupted run of samples in one of the target's series, these are the times from the second
        /// sample to the last sample.
        var watched = Coverage()
        var interval: Int64?
        var series: [Lifetime] = []
        var hiddenResets: HiddenResets?
        /// The highest sum of first values that still counts as new events.
        ///
        /// The sum is taken over the series that appear at the same time. The limit applies only if the target was
        /// already being scraped at that time.
        var highestBirth = 0.0
        var end = Int64.min
        /// The timestamps at which series of the target begin with a first value that counts as new events.
        var newAt: Set<Int64> = []
        var hasJustStarted = false
    }

    /// The longest time in milliseconds for which a target can go unscraped without counting as a new target.
    ///
    /// After a longer gap, the target counts as new only if other targets were scraped during the gap. This constant
    /// limits how far back samples must be read, and how many hours of a ``Recording`` a late sample can change.
    static let longestGap = Slots.day
    /// How far the first values of series may exceed their expected value, in events, and still count as new events.
    ///
    /// The expected value is estimated from the rate at which the series grow afterwards. `young` applies to a new
    /// target, `watched` to a target that was already being scraped, and `job` to a short-lived job.
    private static let burst = (young: 10.0, watched: 10_000.0, job: 100_000.0)
    /// A target that is scraped for longer than this many milliseconds is not a short job.
    private static let jobTime = 10 * Slots.minute

    private var targets: [Labels: Target] = [:]
    /// The times at which at least one target was already being scraped.
    private var watched = Coverage()
    /// The time of the first sample of any target.
    private var start = Int64.max

    mutating func add(_ life: Lifetime, of labels: Labels) {
        start = min(start, life.start)
        var target = targets.removeValue(forKey: labels) ?? Target()
        for run in life.runs {
            guard let interval = life.interval, run.length >= interval * 9 / 10 else { continue }
            target.watched.add(run.lowerBound + interval * 9 / 10...run.upperBound)
            watched.add(run.lowerBound + interval...run.upperBound + interval)
        }
        target.interval = life.interval ?? target.interval
        target.series.append(life)
        target.end = max(target.end, life.span.upperBound)
        targets[labels] = target
    }

    /// The scrape interval of a target in milliseconds; one minute if it is unknown.
    func interval(of labels: Labels) -> Int64 { targets[labels]?.interval ?? Slots.minute }

    func series(of target: Labels) -> [Lifetime] { targets[target]?.series ?? [] }

    /// The time of a target's last sample.
    func end(of target: Labels) -> Int64 { targets[target]?.end ?? .min }

    /// Whether any target was already being scraped at `time`.
    func isWatched(at time: Int64) -> Bool { watched.contains(time) }

    func isScraped(_ target: Labels, at time: Int64) -> Bool {
        targets[target]?.watched.contains(time) == true
    }

    /// Returns the gap in a target's scrapes that ends at `time`.
    ///
    /// The result is nil unless the gap is longer than ``CounterReading/longestPause`` and at most a day long.
    func gap(of target: Labels, endingAt time: Int64) -> ClosedRange<Int64>? {
        guard let spans = targets[target]?.watched.spans, !isScraped(target, at: time),
            let start = spans[..<spans.partitioningIndex { $0.upperBound >= time }].last?
                .upperBound,
            (CounterReading.longestPause + 1...Self.longestGap).contains(time - start)
        else { return nil }
        return start...time
    }

    /// Whether a series begins more than ``CounterReading/longestPause`` after the earliest sample of any target.
    func beginsLate(_ life: Lifetime) -> Bool { life.start - start > CounterReading.longestPause }

    /// The gaps in a series that are too long for their events to be counted, because the target was not scraped during
    /// them; see ``longestGap``.
    func uncountedGaps(of life: Lifetime, on target: Labels) -> [ClosedRange<Int64>] {
        life.interruptions.filter { !$0.isReset && $0.after > 0 }.map(\.span).filter { gap in
            let (first, last) = (
                gap.lowerBound + CounterReading.longestPause, gap.upperBound - Self.longestGap
            )
            return first < last && watched.length(within: first...last) > 0
                && !isScraped(target, at: gap.lowerBound + gap.length / 2)
        }
    }

    /// Returns the end times of the long gaps in which the counter was reset well before the next scrape.
    ///
    /// The first value after such a gap is too high for a process that has just started. The target must therefore have
    /// been running without being scraped, and the events between the start of the gap and the reset are lost.
    func unscrapedRestarts(of life: Lifetime, on target: Labels) -> [Int64] {
        life.interruptions.filter {
            $0.isLong && $0.isReset
                && Self.isBurst($0.after, followedBy: $0.rate, interval: interval(of: target))
                && !isScraped(target, at: $0.middle)
        }.map(\.span.upperBound)
    }

    /// Whether a counter's first value is clearly too high for a process that has just started and counts events at
    /// `rate`.
    ///
    /// - Parameter rate: The rate after the first value, in events per millisecond.
    static func isBurst(_ value: Double, followedBy rate: Double, interval: Int64) -> Bool {
        value > rate * startTime(interval: interval) + burst.young
    }

    /// The ``HiddenResets`` of a target, which finds the counter resets that do not show as a decrease.
    ///
    /// The result is nil if no series of the target has an interruption. Call ``finish(scrapes:)`` first.
    func hiddenResets(of target: Labels) -> HiddenResets? { targets[target]?.hiddenResets }

    /// Whether the target's first values are low enough for a process that has just started.
    ///
    /// Their sum must not exceed the value that is expected from the rate at which the series grow afterwards. Unlike
    /// ``isNew(at:on:)``, this test does not allow the excess that `burst` permits.
    func hasJustStarted(_ target: Labels) -> Bool { targets[target]?.hasJustStarted == true }

    /// Whether the first values of the target's series that begin at `time` are new events.
    ///
    /// Call ``finish(scrapes:)`` first.
    func isNew(at time: Int64, on target: Labels) -> Bool {
        targets[target]?.newAt.contains(time) == true
    }

    /// - Parameter scrapes: The times of successful scrapes, by target; see ``CountingTimes/scrapes``.
    mutating func finish(scrapes: [Labels: [Int64]]) {
        for index in Array(targets.indices) {
            var target = targets.values[index]
            target.highestBirth =
                10 * target.series.map(\.firstRate).sum * Double(target.interval ?? Slots.minute)
                + Self.burst.watched
            target.hiddenResets = HiddenResets(
                target.series,
                scrapes: scrapes[targets.keys[index]] ?? [],
                highestValue: target.highestBirth,
                interval: target.interval ?? Slots.minute
            )
            let first = firstScrapes(of: target)
            target.newAt = Set(first.times + laterScrapes(of: target))
            target.hasJustStarted = first.excess <= 0
            targets.values[index] = target
        }
    }

    /// Returns the times of the target's first scrapes if its process has just started; otherwise an empty array.
    ///
    /// A process that has just started is expected to have counted events for two scrape intervals plus a minute, at
    /// the rate that its counters show afterwards. `excess` is the amount by which the sum of the first values exceeds
    /// that expectation. The process counts as just started if `excess` is at most `burst.job` for a short-lived job,
    /// or `burst.young` for any other target. If no other target was being scraped when this target appeared, no excess
    /// is allowed.
    private func firstScrapes(of target: Target) -> (times: [Int64], excess: Double) {
        let (start, interval) = (
            target.series.lazy.map(\.start).min() ?? 0, target.interval ?? Slots.minute
        )
        // Take all series that begin within the first scrape interval, because each HA replica of a Prometheus makes
        // its first scrape of the target at a different time in that interval.
        let first = target.series.filter { $0.start - start <= interval * 9 / 10 }
        let isJob = target.end - start <= Self.jobTime && isWatched(at: target.end + 3 * interval)
        let burst = isWatched(at: start) ? isJob ? Self.burst.job : Self.burst.young : 0
        let excess =
            first.map(\.firstValue).sum - first.map(\.firstRate).sum
            * Self.startTime(interval: interval)
        return (excess <= burst ? first.map(\.start) : [], excess)
    }

    /// The longest time, in milliseconds, that usually passes between the start of a process and its first scrape.
    private static func startTime(interval: Int64) -> Double { Double(2 * interval + Slots.minute) }

    /// Returns the times at which series with new events appear on a target that was already being scraped.
    ///
    /// An old counter can also appear on such a target, if a relabelling rule stops dropping the counter. The first
    /// value of an old counter far exceeds the events of one scrape interval, so the result omits the time at which
    /// that counter appears.
    private func laterScrapes(of target: Target) -> [Int64] {
        Dictionary(grouping: target.series, by: \.start).filter {
            target.watched.contains($0) && $1.map(\.firstValue).sum <= target.highestBirth
        }.map(\.key)
    }
}
