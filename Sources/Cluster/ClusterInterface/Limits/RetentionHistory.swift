package import MetricsModel

/// The retention policies that a tenant has had within the last `limits.retentionChangeDelay`.
///
/// Compaction removes a sample only if none of these policies keeps it. So a change that shortens the retention takes
/// effect only after the delay, while a change that lengthens it applies at once. Compactors with different policies
/// remove only the samples that have expired under all of their policies.
package struct RetentionHistory: Sendable {
    package struct Entry: Sendable, Equatable {
        /// See ``RetentionPolicy/text``.
        package var text: String
        /// When a compactor first saw that another policy had replaced this one, by the store's clock; nil until then.
        package var replacedAt: Int64?

        package init(text: String, replacedAt: Int64? = nil) {
            self.text = text
            self.replacedAt = replacedAt
        }

        package static func == (left: Entry, right: Entry) -> Bool {
            left.text.hasSameBytes(as: right.text) && left.replacedAt == right.replacedAt
        }
    }

    /// A replaced policy that still protects its samples from removal until the time `until`.
    package struct Earlier: Sendable, Equatable {
        package let policy: RetentionPolicy
        package let until: Int64
    }

    /// The recorded policies, oldest first; empty if the tenant keeps everything.
    package private(set) var entries: [Entry]
    /// The store's time when the entries were read, in milliseconds since the Unix epoch.
    package let now: Int64

    private static let maximumCount = 16

    package init(entries: [Entry], now: Int64) {
        self.entries = entries
        self.now = now
    }

    /// Whether `policy` is the policy that was recorded last.
    package func ends(with policy: RetentionPolicy) -> Bool {
        (entries.last?.text ?? RetentionPolicy.forever.text).hasSameBytes(as: policy.text)
    }

    /// Whether `policy` was replaced recently, that is, less than its ``RetentionPolicy/changeDelay`` ago.
    package func hasReplaced(_ policy: RetentionPolicy) -> Bool {
        entries.contains { entry in
            entry.text.hasSameBytes(as: policy.text)
                && entry.replacedAt.map { $0 > now - policy.changeDelay } == true
        }
    }

    /// Returns the history with `policy` recorded as the current policy.
    package func recording(_ policy: RetentionPolicy) -> RetentionHistory {
        let (current, forever) = (Entry(text: policy.text), RetentionPolicy.forever.text)
        var earlier = (entries.isEmpty ? [Entry(text: forever)] : entries)
            .filter { !$0.text.hasSameBytes(as: current.text) }
            .map { Entry(text: $0.text, replacedAt: $0.replacedAt ?? now) }
            .filter { $0.replacedAt ?? now > now - policy.changeDelay }
        if earlier.count >= Self.maximumCount {
            // Collapse a long history into one keep-forever entry. This is safe, because the entry retains at least as
            // much as the policies that it replaces.
            earlier = [Entry(text: forever, replacedAt: earlier.compactMap(\.replacedAt).max())]
        }
        let isUnlimited = earlier.isEmpty && current.text == forever
        return RetentionHistory(entries: isUnlimited ? [] : earlier + [current], now: now)
    }

    /// The replaced policies that still keep samples which the current policy would remove, oldest first.
    ///
    /// - Precondition: `policy` is the last entry of the history.
    package func holdingBack(
        _ policy: RetentionPolicy,
        parse: @Sendable (String) throws -> [LabelMatcher]
    ) throws -> [Earlier] {
        try entries.dropLast().map { entry in
            Earlier(
                policy: try RetentionPolicy(text: entry.text, parse: parse),
                until: (entry.replacedAt ?? now) + policy.changeDelay
            )
        }.filter { policy.mayRemoveMore(than: $0.policy) }
    }
}
