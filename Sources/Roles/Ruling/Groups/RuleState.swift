internal import MetricsModel

/// The state that a rule keeps between evaluations.
package struct RuleState: Sendable, Equatable, Codable {
    package enum Health: String, Sendable, Codable {
        case unknown
        case good = "ok"
        case failed = "err"
    }

    /// The kind of the rule, which together with ``name`` and ``labels`` identifies the rule that the state belongs to.
    var kind: Rule.Kind
    var name: String
    var labels: TextMap
    /// A hash of the rule's expression and `for` duration, which tells apart rules with the same name and labels.
    ///
    /// It is nil in states that earlier releases have stored.
    var digest: String?

    package internal(set) var health = Health.unknown
    /// The error message of the last evaluation; empty if it did not fail.
    package internal(set) var lastError = ""
    /// Why the last result may mislead, although the evaluation has succeeded.
    package internal(set) var warning: String?
    /// The wall-clock time when the last evaluation began, in milliseconds since the Unix epoch; nil before the first
    /// one.
    package internal(set) var evaluatedAt: Int64?
    package internal(set) var evaluationSeconds = 0.0
    /// The number of samples that the last evaluation read.
    package internal(set) var samplesRead = 0
    /// The number of failed evaluations since the rule was created.
    package internal(set) var failureCount = 0
    package internal(set) var alerts = AlertList()
    /// The period in which the rule has found no series; nil if the last evaluation found some, or needed none.
    var missingSeries: MissingSeries?
    /// Whether the last evaluation failed to produce a result, so that nothing is known about the alerts.
    var isQueryFailed = false
    /// The series that the rule has written and not yet marked stale; each gets a staleness marker when it leaves the
    /// result.
    ///
    /// After a failed write, this includes the series that may have been stored despite the error.
    var written: [Labels] = []
    /// The first evaluation time that a recording rule has skipped and has to catch up on; nil if it has skipped none.
    var waitingSince: Int64?
    /// The query time from which the next evaluation searches for recorded series that an outage has interrupted.
    ///
    /// Normally this is the time of the rule's last result. It does not advance while the rule fails or waits for
    /// missing samples, so it stays before the outage.
    var gapSearchStart: Int64?
    /// Whether the last evaluation failed with a transient error.
    var wasUnavailable: Bool?

    init(_ rule: Rule) {
        kind = rule.kind
        name = rule.name
        labels = TextMap(rule.labels.map { ($0.name, $0.text) })
        digest = GroupVersion.digest(of: [rule.expression, "\(rule.pendingTime)"])
    }

    var identity: Identity { Identity(kind: kind, name: ByteString(name), labels: labels) }

    /// Whether this is an alerting rule that is new in its group, and so could have had alerts in another group.
    var mayHaveEarlierAlerts: Bool { kind == .alerting && evaluatedAt == nil }

    /// The fields by which a rule is recognised after its group has changed.
    struct Identity: Hashable {
        let kind: Rule.Kind
        let name: ByteString
        let labels: TextMap
    }
}
