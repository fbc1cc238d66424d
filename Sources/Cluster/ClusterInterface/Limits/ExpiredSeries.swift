package import BlockFormat
package import MetricsModel

/// The series whose samples up to a given time have expired under a retention policy.
package struct ExpiredSeries: Sendable {
    private let rules: ArraySlice<RetentionRule>
    /// For each rule, whether its series are expired; the extra last entry is for series that match no rule.
    private let isExpired: [Bool]

    init(rules: [RetentionRule], isExpired: [Bool]) {
        // The first matching rule decides, and `rest` applies to series that match no rule. So trailing rules with the
        // same outcome as `rest` do not change which series are expired. Drop these rules, so that they do not change
        // ``digest`` either.
        let rest = isExpired[rules.count]
        let count = (isExpired.lastIndex { $0 != rest } ?? -1) + 1
        self.rules = rules[..<count]
        self.isExpired = isExpired[..<count] + [rest]
    }

    package var isEmpty: Bool { !isExpired.contains(true) }

    package func contains(_ labels: Labels) -> Bool {
        isExpired[rules.firstIndex { $0.matchers.allMatch(labels) } ?? rules.count]
    }

    /// A hash that identifies the set of expired series, independent of the retention periods; 0 if the set is empty.
    ///
    /// The catalog stores the hash, so changing how it is computed makes compaction read all old blocks again.
    package var digest: Int64 {
        guard !isEmpty else { return 0 }
        let lines = zip(isExpired, rules.map(\.selector) + [""]).map { "\($0) \($1)\n" }
        return RetentionPolicy.digest(of: lines.joined())
    }

    /// The label pages of a block that may contain expired series, in the order of the block.
    ///
    /// - Parameter selector: Matchers that restrict the search; only expired series that match them count.
    package func labelPages(
        in directory: BlockDirectory,
        matching selector: [LabelMatcher] = []
    ) -> [NeededPage] {
        var pages: Set<NeededPage> = []
        for (matchers, isExpired) in zip(rules.map(\.matchers) + [[]], isExpired) where isExpired {
            // Any seed works, because it only affects series fingerprints, which are not read here.
            let selection = BlockSelection(
                directory: directory,
                matchers: matchers + selector,
                seed: TenantSeed(.anonymous)
            )
            pages.formUnion(selection.neededPages)
        }
        return pages.sorted { $0.range.lowerBound < $1.range.lowerBound }
    }
}
