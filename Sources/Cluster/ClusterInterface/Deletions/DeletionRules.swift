public import MetricsModel

/// Decides which samples are hidden by a tenant's deletions, and by its retention rules.
public struct DeletionRules: Sendable {
    private struct Rule: Sendable {
        let number: Int64
        let phase: SeriesDeletion.Phase
        /// A series matches if it passes all matchers of one selector; without selectors, every series matches.
        let selectors: [[LabelMatcher]]
        let range: TimeRange

        func means(_ labels: Labels) -> Bool {
            selectors.isEmpty
                || selectors.contains { matchers in
                    matchers.allSatisfy { matcher in
                        labels.withValue(of: matcher.name) { matcher.matches($0) }
                    }
                }
        }
    }

    /// The location of samples, which determines which deletions apply to the samples.
    public enum Place: Sendable {
        case memory
        /// A block to which all deletions up to the given number have been applied.
        case block(seen: Int64)
    }

    private let rules: [Rule]
    /// The retention cutoffs, which apply both in memory and in blocks.
    private var cutoffs: RetentionCutoffs?

    public static let none = DeletionRules()

    private init() { rules = [] }

    /// - Parameters:
    ///   - deletions: The tenant's deletion requests. They may include processed requests, which still apply to blocks
    ///     that have not seen them; see ``BlockRecord/deletionsSeen``.
    ///   - parse: Returns the matchers of a selector.
    public init(
        _ deletions: [SeriesDeletion],
        parse: (String) throws -> [LabelMatcher]
    ) rethrows {
        rules = try deletions.map { deletion in
            Rule(
                number: deletion.number,
                phase: deletion.phase,
                selectors: try deletion.selectors.map(parse),
                range: deletion.range
            )
        }
    }

    /// Returns a copy of these rules that also hides the samples older than the retention cutoffs.
    package func hiding(_ cutoffs: RetentionCutoffs?) -> DeletionRules {
        var rules = self
        rules.cutoffs = cutoffs
        return rules
    }

    public var isEmpty: Bool { rules.isEmpty && cutoffs == nil }

    /// Whether any sample in `place` may be hidden.
    public func concern(_ place: Place) -> Bool { concern(place, within: .all) }

    /// Whether any sample in `place` may be hidden within a time range.
    package func concern(_ place: Place, within range: TimeRange) -> Bool {
        cutoffs?.latest ?? .min > range.start || rules.contains { Self.holds($0, place) }
    }

    /// The time ranges in which a series' samples are hidden; they are ascending, and neither overlap nor touch.
    public func hidden(of labels: Labels, in place: Place) -> [TimeRange] {
        var ranges: [TimeRange] = []
        for rule in rules where Self.holds(rule, place) && rule.means(labels) {
            ranges.append(rule.range)
        }
        if let cutoff = cutoffs?.time(of: labels), cutoff > .min {
            ranges.append(TimeRange(start: .min, end: cutoff))
        }
        return ranges.count < 2 ? ranges : Self.united(ranges)
    }

    /// Whether all samples of a series in `place` are hidden within a time range.
    public func hide(_ labels: Labels, in place: Place, within range: TimeRange) -> Bool {
        hidden(of: labels, in: place).contains { $0.start <= range.start && range.end <= $0.end }
    }

    /// The selectors of the deletions that apply in `place`.
    ///
    /// A series is selected if it passes all matchers of at least one selector.
    public func selectors(in place: Place) -> [[LabelMatcher]] {
        rules.filter { Self.holds($0, place) }.flatMap {
            $0.selectors.isEmpty ? [[]] : $0.selectors
        }
    }

    /// The number and time range of each deletion that applies to a series in `place`, sorted by number.
    public func orders(
        on labels: Labels,
        in place: Place
    ) -> [(number: Int64, range: TimeRange)] {
        rules.filter { Self.holds($0, place) && $0.means(labels) }
            .map { ($0.number, $0.range) }.sorted { $0.number < $1.number }
    }

    /// Whether a rule applies in `place`.
    ///
    /// In memory, a rule applies only while its deletion request is pending. In a block, a rule applies if its number
    /// is higher than the block's ``BlockRecord/deletionsSeen``.
    private static func holds(_ rule: Rule, _ place: Place) -> Bool {
        switch place {
        case .memory: rule.phase == .ordered
        case .block(let seen): rule.number > seen
        }
    }

    private static func united(_ ranges: [TimeRange]) -> [TimeRange] {
        var result: [TimeRange] = []
        for range in ranges.sorted(by: { ($0.start, $0.end) < ($1.start, $1.end) }) {
            if let last = result.last, range.start <= last.end {
                result[result.count - 1].end = max(last.end, range.end)
            } else {
                result.append(range)
            }
        }
        return result
    }
}
