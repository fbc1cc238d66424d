internal import HashRing

/// Decides which replicas must withdraw samples that they stored but that the quorum refused.
///
/// A replica removes a sample only when all requests that wrote it have withdrawn it, because another request may need
/// the sample for its quorum; see `docs/design/merging.md`.
struct Withdrawal {
    /// A replica's outcome for its batch.
    enum Reply {
        case stored(refused: [QuorumWrite.RefusedSample], receipt: UInt64?)
        case turnedAway
        case unknown
    }

    /// For each target, the samples that it has to withdraw, in ascending order.
    private(set) var samples: [[Int]]
    /// Whether some replica may have stored a conflicting value for a timestamp, but cannot be asked to withdraw that
    /// value.
    private(set) var isIncomplete = false

    /// Whether a refused sample has to be withdrawn.
    ///
    /// That is the case if the reason for the refusal shows that the sample could displace an acknowledged sample.
    static func concerns(_ sample: QuorumWrite.RefusedSample) -> Bool {
        switch sample.reason {
        case .newValueForTimestamp, .outOfOrder, .tooOld: true
        default: false
        }
    }

    /// - Parameters:
    ///   - refused: The refused samples of the request, ascending.
    ///   - replies: The reply of each target.
    init(
        of refused: [QuorumWrite.RefusedSample],
        groups: [QuorumWrite.Group],
        replies: [Reply]
    ) {
        samples = replies.map { _ in [] }
        var refusals = [Set<Int>](repeating: [], count: replies.count)
        for case (let target, .stored(let refused, _)) in replies.enumerated() {
            refusals[target] = Set(refused.map(\.sample))
        }
        for one in refused where Self.concerns(one) {
            for target in groups[one.group].targets where !refusals[target].contains(one.sample) {
                switch replies[target] {
                case .stored(_, receipt: _?): samples[target].append(one.sample)
                case .stored, .unknown:
                    isIncomplete = isIncomplete || one.reason == .newValueForTimestamp
                case .turnedAway: break
                }
            }
        }
    }
}
