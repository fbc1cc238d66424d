internal import MetricsModel

/// Compares the series of one target to find counter resets that do not show as a decrease.
///
/// Such resets are common for rare events: a series has the value 1, expires or is lost in a restart, and returns with
/// 1.
struct HiddenResets {
    static let warning: ByteString =
        "Some counters may have been reset without falling, for example by a restart or an expiry, so the counts may be too high or too low."

    /// The highest value that a counter can plausibly reach between its reset and the next scrape.
    private let highestValue: Double
    private let interval: Int64
    /// The times at which any series has samples.
    private let scraped: Coverage
    /// The ascending times of successful scrapes; empty if they are unknown.
    private let scrapes: [Int64]
    /// The time spans in which the target evidently restarted, because a counter fell and no other counter continued.
    private let restarts: Coverage
    /// The interruptions that are assumed to be failed scrapes, because a counter evidently kept its value across them.
    private let failedScrapes: Coverage
    /// The ascending times of the decreases that an expiry of the series does not explain.
    private let resetTimes: [Int64]

    /// Returns nil if no series has an interruption.
    ///
    /// - Parameter interval: The scrape interval in milliseconds.
    init?(_ series: [Lifetime], scrapes: [Int64], highestValue: Double, interval: Int64) {
        let all = series.flatMap(\.interruptions)
        guard !all.isEmpty else { return nil }
        let segments = series.flatMap(\.segments)
        let continued = Coverage(segments.filter { $0.last > 0 }.map(\.span))
        let alone = Coverage(all.filter(\.isReset).map(\.span)).spans.flatMap(continued.gaps)
        let sudden = all.filter { $0.isReset && !$0.isLong && !$0.hasMarker && !$0.hasNewStart }
        (self.scrapes, self.highestValue, self.interval) = (scrapes, highestValue, interval)
        (scraped, restarts) = (Coverage(segments.map(\.span)), Coverage(alone))
        resetTimes = Set((alone + sudden.map(\.span)).map(\.upperBound)).sorted()
        failedScrapes = Coverage(
            all.filter {
                !$0.isReset
                    && ($0.after > highestValue
                        || $0.wasGrowing
                            && Births.isBurst($0.after, followedBy: $0.rate, interval: interval))
            }.map(\.span)
        )
    }

    /// Decides whether an interruption counts as a reset, even if the value does not fall.
    ///
    /// The samples can look the same whether a series has expired or a relabeling rule has dropped it for a while. If a
    /// low value follows a staleness marker, an expiry is assumed, because that is more common.
    func verdict(on gap: Lifetime.Interruption) -> (isReset: Bool, isCertain: Bool) {
        if gap.hasNewStart { return (true, true) }
        guard !gap.isReset, gap.before > 0, gap.after <= highestValue else { return (false, true) }
        guard wasScraped(in: gap) else {
            return (false, !gap.hasMarker || failedScrapes.contains(gap.middle))
        }
        if restarts.length(within: gap.span) > 0 { return (true, true) }
        return (
            gap.hasMarker && !Births.isBurst(gap.after, followedBy: gap.rate, interval: interval),
            false
        )
    }

    /// Whether `span` contains both the last scrape before a restart and the first scrape after it.
    func hasRestart(whollyIn span: ClosedRange<Int64>) -> Bool {
        restarts.spans.contains { span.contains($0.lowerBound) && span.contains($0.upperBound) }
    }

    /// Whether the target is known to have been scraped while a series was absent.
    func wasScraped(in gap: Lifetime.Interruption) -> Bool {
        guard gap.hasMarker else { return scraped.contains(gap.middle) }
        let next = scrapes.partitioningIndex(where: { $0 > gap.span.lowerBound })
        return next < scrapes.count && scrapes[next] < gap.span.upperBound
            || scraped.length(within: gap.span) > 0
    }

    /// Returns the times at which the counter with the samples `points` may have been reset unnoticed.
    ///
    /// At these times another counter of the target falls, while this counter has a low value and does not fall.
    func missingDecreases(in points: [CounterReading.Point]) -> [Int64] {
        guard !resetTimes.isEmpty else { return [] }
        return zip(points, points.dropFirst()).filter { before, after in
            guard (after.followsOmitted ? after : before).value > 0,
                before.value <= min(after.value, highestValue)
            else { return false }
            let next = resetTimes.partitioningIndex(where: { $0 > before.time })
            return next < resetTimes.count && resetTimes[next] <= after.time
        }.map(\.1.time)
    }
}
