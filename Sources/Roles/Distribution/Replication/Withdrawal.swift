internal import HashRing

/// Decides which replicas must withdraw (remove) samples that they stored but that did not reach a quorum because other
/// replicas refused them.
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
    /// That is the case if the sample was refused as a conflicting value, as out of order, or as too old. Such a sample
    /// could displace an acknowledged sample with the same timestamp.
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
