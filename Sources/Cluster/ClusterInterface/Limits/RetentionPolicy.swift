package import MetricsModel

/// How long the series of one selector are kept.
package struct RetentionRule: Sendable, Equatable {
    /// The selector in canonical PromQL form, which has no line breaks.
    package let selector: String
    package let matchers: [LabelMatcher]
    /// The retention period in milliseconds; 0 keeps the series for ever.
    package var period: Int64

    package init(selector: String, matchers: [LabelMatcher], period: Int64) {
        self.selector = selector
        self.matchers = matchers
        self.period = period
    }
}

/// How long one tenant keeps its series: the first rule that matches a series decides.
package struct RetentionPolicy: Sendable, Equatable {
    /// Returns the matchers of a PromQL selector.
    package typealias Parse = @Sendable (String) throws -> [LabelMatcher]

    package var rules: [RetentionRule]
    /// The retention period for series that match no rule, in milliseconds; 0 keeps them for ever.
    package var period: Int64
    /// How long the policy has to be in force before compaction removes samples according to it, in milliseconds.
    package var changeDelay: Int64

    package static let forever = RetentionPolicy(period: 0)

    package init(rules: [RetentionRule] = [], period: Int64, changeDelay: Int64 = 0) {
        self.rules = rules
        self.period = max(0, period)
        self.changeDelay = changeDelay
    }

    /// The longest retention period of any series, in milliseconds; 0 if some series are kept for ever.
    package var longestPeriod: Int64 {
        rules.reduce(period) { $0 == 0 || $1.period == 0 ? 0 : max($0, $1.period) }
    }

    /// Returns the policy with all periods capped at a maximum; 0 means no maximum.
    package func limited(to maximum: Int64) -> RetentionPolicy {
        guard maximum > 0 else { return self }
        var policy = self
        policy.period = min(Self.length(period), maximum)
        for index in rules.indices {
            policy.rules[index].period = min(Self.length(rules[index].period), maximum)
        }
        return policy
    }

    /// - Parameter now: Milliseconds since the Unix epoch.
    package func cutoffs(at now: Int64) -> RetentionCutoffs {
        func cutoff(_ period: Int64) -> Int64 {
            let (time, overflows) = now.subtractingReportingOverflow(period)
            return period == 0 || overflows ? .min : time
        }
        return RetentionCutoffs(
            rules: rules,
            times: rules.map { cutoff($0.period) } + [cutoff(period)]
        )
    }

    /// Whether this policy may keep some series for a shorter time than `other` does.
    ///
    /// To be safe, the check assumes that any two different selectors may match the same series.
    package func mayRemoveMore(than other: RetentionPolicy) -> Bool {
        let (own, others) = (decisions, other.decisions)
        return own.enumerated().contains { index, new in
            others.enumerated().contains { otherIndex, old in
                Self.length(new.period) < Self.length(old.period)
                    && !others[..<otherIndex].contains { $0.matchers == new.matchers }
                    && !own[..<index].contains { $0.matchers == old.matchers }
            }
        }
    }

    /// The rules, followed by a catch-all rule without matchers.
    private var decisions: [RetentionRule] {
        rules + [RetentionRule(selector: "", matchers: [], period: period)]
    }

    private static func length(_ period: Int64) -> Int64 { period == 0 ? .max : period }
}

/// The form in the store: a line `PERIOD SELECTOR` for each rule, and a line `PERIOD` for all other series.
extension RetentionPolicy {
    package var text: String {
        rules.map { "\($0.period) \($0.selector)\n" }.joined() + "\(period)"
    }

    /// - Throws: ``StoreError/corrupt(_:)``, and the errors of `parse`.
    package init(text: String, parse: Parse) throws {
        let lines = text.utf8.split(separator: UInt8(ascii: "\n")).map { line in
            line.split(separator: UInt8(ascii: " "), maxSplits: 1)
                .map { String(decoding: $0, as: UTF8.self) }
        }
        func period(_ words: [String], count: Int) throws -> Int64 {
            guard words.count == count, let period = Int64(words[0]), period >= 0 else {
                throw StoreError.corrupt("\"\(text.prefix(100))\" is not a retention policy")
            }
            return period
        }
        let rules = try lines.dropLast().map { words in
            let period = try period(words, count: 2)
            return RetentionRule(selector: words[1], matchers: try parse(words[1]), period: period)
        }
        self.init(rules: rules, period: try period(lines.last ?? [], count: 1))
    }

    /// A hash of the policy, which is the same in all processes.
    package var digest: Int64 { Self.digest(of: text) }

    /// Hashes the text of a policy; the result is never 0, because 0 stands for the absence of a digest.
    static func digest(of text: String) -> Int64 {
        var text = text
        let fingerprint = text.withUTF8 {
            Fingerprint(seed: TenantSeed(.anonymous), key: UnsafeRawBufferPointer($0))
        }
        return Int64(truncatingIfNeeded: fingerprint.high | 1)
    }
}

extension TenantLimits {
    package var retentionPolicy: RetentionPolicy {
        RetentionPolicy(
            rules: retentionRules,
            period: retentionMilliseconds,
            changeDelay: retentionChangeDelayMilliseconds
        )
    }

    /// The selectors of the retention rules, for ``LimitDefinition/Value``.
    ///
    /// Setting this property removes every rule whose selector is not in the new list.
    var retentionSelectors: [String] {
        get { retentionRules.map(\.selector) }
        set { retentionRules.removeAll { !newValue.contains(where: $0.selector.hasSameBytes) } }
    }
}
