internal import MetricsModel

/// The short pauses in the scraping of targets.
///
/// In a pause, no series of a target has samples, although the target is scraped before and afterwards. A pause is at
/// most ``CounterReading/longestPause`` long. The events of a pause count at the first scrape that follows.
struct TargetPauses {
    static let warning: ByteString =
        "Some pods were not scraped for several minutes. Their requests of that time count at their next scrape, so they appear late and may lie outside the range."

    /// A pause of at most this many milliseconds needs no warning.
    private static let tolerated = 5 * Slots.minute

    /// For each target, the times in which at least one of its series has a sample at every scrape.
    private var scraped: [Labels: Coverage] = [:]
    /// For each target, the times in which one of its series misses a scrape.
    private var missed: [Labels: Coverage] = [:]
    /// The times in which any target was scraped.
    private var anyScraped = Coverage()

    /// - Precondition: ``Lifetime/findPauses(in:_:)`` was called on `life`.
    mutating func add(_ life: Lifetime, of target: Labels) {
        let own = Coverage(life.pauses.isEmpty ? [life.span] : life.pauses.gaps(within: life.span))
        if !own.isEmpty { scraped[target, default: Coverage()].add(own) }
        anyScraped.add(own)
        if !life.pauses.isEmpty { missed[target, default: Coverage()].add(life.pauses) }
    }

    /// The time of the target's last scrape before `time`; nil if no pause of the target ends at `time`.
    func start(ofPauseEndingAt time: Int64, on target: Labels) -> Int64? {
        guard missed[target]?.contains(time) == true,
            let start = scraped[target]?.end(ofSpanBefore: time),
            start < time, start >= time - CounterReading.longestPause
        else { return nil }
        return start
    }

    /// The pauses of a target that are long enough for a ``warning``, and during which other targets were scraped.
    func noticeablePauses(
        of target: Labels,
        _ times: CountingTimes,
        interval: Int64
    ) -> [ClosedRange<Int64>] {
        guard let missed = missed[target], let scraped = scraped[target] else { return [] }
        let tolerated = max(Self.tolerated, interval + CountingTimes.usualDelay(interval: interval))
        // A pause also occurs if a proxy expires all its series. Such a pause is ignored if the target's `up` series
        // shows successful scrapes during it.
        let scrapes = times.scrapes[target] ?? []
        return missed.spans.flatMap(scraped.gaps).filter { gap in
            let next = scrapes.partitioningIndex(where: { $0 > gap.lowerBound })
            return gap.length > tolerated && gap.length <= CounterReading.longestPause
                && anyScraped.contains(gap.lowerBound + gap.length / 2)
                && (next == scrapes.count || scrapes[next] >= gap.upperBound)
        }
    }
}
