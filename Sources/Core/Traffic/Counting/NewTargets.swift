internal import MetricsModel

/// The scrape targets that first appear in a range, with counters that are already above zero.
///
/// They are looked up in the index afterwards, to find out whether they had only paused and are not new.
struct NewTargets: Sendable {
    /// The time of each target's first sample.
    private var starts: [Labels: Int64] = [:]
    /// The targets whose first values are higher than a process that has just started would have.
    private var doubtful: Set<Labels> = []

    /// The number of targets above which a lookup first lists the stored values of `pod` and `instance`.
    ///
    /// These lists rule out most targets, so that few have to be looked up one by one.
    private static let fewTargets = 4
    /// The maximum number of targets that are looked up one by one.
    ///
    /// If there are more, none is looked up, and all are assumed to have paused rather than to be new.
    private static let maximumLookups = 100

    /// Adds the target of a series, unless the target was already being scraped when the series began.
    mutating func add(_ life: Lifetime, on target: Labels, _ births: Births) {
        guard !births.isScraped(target, at: life.start) else { return }
        starts[target] = min(life.start, starts[target] ?? .max)
        if !births.hasJustStarted(target) { doubtful.insert(target) }
    }

    /// Whether any of the targets has samples in the 24 hours before `time`.
    func hasRecentSamples(
        of sources: [[LabelMatcher]],
        before time: Int64,
        in storage: any TrafficStorage
    ) async throws -> Bool {
        try await !Self.known(
            Set(starts.keys),
            sources,
            in: time - Births.longestGap...time,
            storage
        )
        .isEmpty
    }

    /// Returns the times at which targets that seemed new have in fact reappeared after a gap.
    ///
    /// A target counts as having reappeared if it has samples in the 32 days before `time`, and its process has not
    /// just restarted.
    func returns(
        of sources: [[LabelMatcher]],
        before time: Int64,
        in storage: any TrafficStorage
    ) async throws -> [Int64] {
        try await Self.known(
            doubtful,
            sources,
            in: time - CountingTimes.longestLookback...time,
            storage
        ).compactMap { starts[$0] }
    }

    /// Returns the members of `targets` that have samples of `sources` in `span`.
    ///
    /// If more than ``maximumLookups`` targets would have to be looked up one by one, no such lookup is made, and all
    /// of these targets are returned.
    private static func known(
        _ targets: Set<Labels>,
        _ sources: [[LabelMatcher]],
        in span: ClosedRange<Int64>,
        _ storage: any TrafficStorage
    ) async throws -> [Labels] {
        var known: [Labels] = []
        for source in sources where !targets.isEmpty {
            known += try await lookUp(targets.sorted(), source, in: span, storage)
        }
        return known
    }

    private static func lookUp(
        _ targets: [Labels],
        _ source: [LabelMatcher],
        in span: ClosedRange<Int64>,
        _ storage: any TrafficStorage
    ) async throws -> [Labels] {
        var candidates = targets
        for label in ["pod", "instance"] where candidates.count > fewTargets {
            let values = try await storage.values(
                of: label,
                matching: source,
                in: TimeRange(after: span)
            )
            let names = Set(values.map { ByteString($0) })
            candidates.removeAll {
                $0.value(of: label).map { !names.contains(ByteString($0)) } ?? false
            }
        }
        guard candidates.count <= maximumLookups else { return candidates }
        var found: [Labels] = []
        for target in candidates {
            let matchers = target.pairs.map { LabelMatcher(name: $0.name, equals: $0.value) }
            if try await storage.hasSamples([source + matchers], in: span) { found.append(target) }
        }
        return found
    }
}
