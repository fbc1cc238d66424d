/// The result of a request that was decoded and that a quorum has answered.
public struct PushOutcome: Sendable, Equatable {
    /// The number of the request's samples that a quorum has stored, including any that an earlier request had already
    /// delivered.
    public internal(set) var samplesWritten = 0
    /// The number of the request's native histograms that a quorum has stored, including any that an earlier request
    /// had already delivered.
    public internal(set) var histogramsWritten = 0
    /// The number of the request's exemplars that a quorum has stored, including any that an earlier request had
    /// already delivered.
    public internal(set) var exemplarsWritten = 0
    /// The number of the request's metadata entries that a quorum has stored, including any that an earlier request had
    /// already delivered.
    public internal(set) var metadataWritten = 0
    /// The data that was dropped on purpose, by the tenant's settings.
    public internal(set) var dropped = IntendedDrops()
    /// Samples and native histograms that were refused permanently, by reason.
    public internal(set) var refused: [DiscardReason: Int] = [:]
    /// Exemplars that were refused or that the tenant does not keep, by reason.
    ///
    /// Refusing an exemplar does not affect the samples of its series.
    public internal(set) var exemplarsRefused: [DiscardReason: Int] = [:]
    /// Metadata entries that were refused, by reason; everything else is stored.
    public internal(set) var metadataRefused: [DiscardReason: Int] = [:]
    /// A message that describes the first refused sample and its series, and counts the refused samples by reason.
    ///
    /// It is nil if no sample was refused, or if only the tenant's own relabelling rules dropped samples. It is shorter
    /// than 1024 bytes.
    public internal(set) var message: String?
    /// A message like ``message`` for refused exemplars, or else for refused metadata; nil if neither was refused.
    public internal(set) var note: String?

    /// Whether the request comes from an HA replica that is not elected, so that nothing of it had to be stored.
    public internal(set) var isDeduplicated = false

    /// Whether an ingester may still hold the value of a refused sample, instead of the value that was acknowledged for
    /// the same timestamp.
    package private(set) var mayKeepRefusedValue = false

    mutating func noteUnconfirmedWithdrawal() {
        mayKeepRefusedValue = true
        message = message.map {
            ShortText.prefix(of: $0, bytes: 900)
                + "; an ingester has not confirmed the refusal, and may keep a refused value"
        }
    }

    /// Exemplars that were not stored.
    public var exemplarsDiscarded: Int { exemplarsRefused.values.reduce(0, +) }

    /// The result of a request without samples.
    public init() {}

    /// The result of a request of an HA replica that is not elected.
    static func deduplicated(_ dropped: IntendedDrops) -> PushOutcome {
        var outcome = PushOutcome()
        outcome.isDeduplicated = true
        outcome.dropped = dropped
        return outcome
    }

    /// Whether all samples are stored, except those that the tenant's own relabelling rules drop.
    public var isComplete: Bool { refused.keys.allSatisfy(\.isIntended) }

    /// Samples that were refused, except those that the tenant's own relabelling rules drop.
    package var faultyCount: Int { refused.reduce(0) { $0 + ($1.key.isIntended ? 0 : $1.value) } }

    /// Whether all exemplars are stored, except those that the tenant's settings drop.
    public var hasAllExemplars: Bool { exemplarsRefused.keys.allSatisfy(\.isIntended) }
}

/// Why a request counts as not stored.
public enum PushError: Error, Equatable, CustomStringConvertible {
    /// The request cannot be decoded; trying again does not help.
    case malformed(String)
    /// The request exceeds the maximum size; trying again does not help.
    case tooLarge(String)
    /// A limit of this process is reached; a later try succeeds.
    case overloaded(what: String, limit: Int, retryAfterSeconds: Int)
    /// The tenant has exceeded its rate limit, or may not write at all; only in the first case can a later retry
    /// succeed.
    case rateLimited(RateLimited)
    /// A quorum of ingesters did not store the request. A later try may succeed, and stores nothing twice.
    case unavailable(accepted: Int, required: Int, cause: String, retryAfterSeconds: Int)
    /// The request belongs to a new HA cluster, and the tenant or the distributor has the maximum number already.
    case tooManyHAClusters(cluster: String, limit: Int)
    /// The value of the cluster or replica label cannot be stored as a name.
    case invalidHALabel(name: String, problem: String)
    /// No HA replica can be elected, because the store does not answer or other elections keep interrupting; a later
    /// try may succeed.
    case electionFailed(cause: String, retryAfterSeconds: Int)

    /// A message of less than 1024 bytes.
    public var description: String {
        let text =
            switch self {
            case .malformed(let what): "malformed write request: \(what)"
            case .tooLarge(let what): "write request is too large: \(what)"
            case .overloaded(let what, let limit, _):
                "distributor is overloaded: more than \(limit) \(what)"
            case .rateLimited(let refusal): refusal.description
            case .unavailable(let accepted, let required, let cause, _):
                "\(accepted) of \(required) needed ingesters stored the request: \(cause)"
            case .tooManyHAClusters(let cluster, let limit):
                "\"\(cluster)\" would exceed the limit of \(limit) HA clusters "
                    + "(limits.haMaxClusters; too_many_ha_clusters)"
            case .invalidHALabel(let name, let problem):
                "label \"\(name)\" cannot name an HA cluster or replica: its value \(problem)"
            case .electionFailed(let cause, _):
                "no HA replica can be elected now: \(cause)"
            }
        return ShortText.prefix(of: text, bytes: 1000)
    }

    /// The number of seconds to wait before a retry; nil if a retry cannot succeed.
    public var retryAfterSeconds: Int? {
        switch self {
        case .malformed, .tooLarge, .tooManyHAClusters, .invalidHALabel: nil
        case .overloaded(_, _, let seconds), .unavailable(_, _, _, let seconds),
            .electionFailed(_, let seconds):
            seconds
        case .rateLimited(let refusal): refusal.isBlocked ? nil : refusal.retryAfterSeconds
        }
    }

    /// The values of ``metricLabel`` for errors that the content of a request causes.
    static let labelsOfInvalidRequests = [
        PushError.malformed(""), .tooLarge(""), .tooManyHAClusters(cluster: "", limit: 0),
        .invalidHALabel(name: "", problem: ""),
    ].map(\.metricLabel)

    /// The `outcome` label of requests.
    var metricLabel: String {
        switch self {
        case .malformed: "malformed"
        case .tooLarge: "too_large"
        case .overloaded: "overloaded"
        case .rateLimited(let refusal): refusal.label
        case .unavailable: "unavailable"
        case .tooManyHAClusters: "too_many_ha_clusters"
        case .invalidHALabel: "invalid_ha_label"
        case .electionFailed: "election_failed"
        }
    }
}
