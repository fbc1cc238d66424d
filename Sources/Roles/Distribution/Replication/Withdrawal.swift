internal import HashRing

/// Decides which replicas take back samples that they have stored although the request refuses them.
///
/// A sample is withdrawn only if no earlier request can rely on that copy; see `docs/decisions/merging.md`.
struct Withdrawal {
    /// What a replica has done with its batch.
    enum Reply {
        /// The rows and samples have their numbers in the request.
        case stored(refused: [QuorumWrite.RefusedSample], repeatedRows: [Int])
        case turnedAway
        case unknown
    }

    /// For each target, the samples that it has to take back, ascending.
    private(set) var samples: [[Int]]
    /// Whether a replica may have a second value that it cannot be asked to take back.
    private(set) var isIncomplete = false

    /// Whether a sample that is refused for this reason could take the place of an acknowledged one.
    static func concerns(_ sample: QuorumWrite.RefusedSample) -> Bool {
        switch sample.reason {
        case .newValueForTimestamp, .outOfOrder, .tooOld: true
        default: false
        }
    }

    /// - Parameters:
    ///   - refused: What the request refuses, ascending.
    ///   - replies: One for each target.
    init(
        of refused: [QuorumWrite.RefusedSample],
        groups: [QuorumWrite.Group],
        replies: [Reply],
        row: (_ sample: Int) -> Int
    ) {
        samples = replies.map { _ in [] }
        var reasons = [[Int: DiscardReason]](repeating: [:], count: replies.count)
        var repeated = [Set<Int>](repeating: [], count: replies.count)
        for case (let target, .stored(let refused, let rows)) in replies.enumerated() {
            for one in refused { reasons[target][one.sample] = one.reason }
            repeated[target] = Set(rows)
        }
        for one in refused where Self.concerns(one) {
            let group = groups[one.group]
            let refusals = group.targets.count { reasons[$0][one.sample] != nil }
            let rivals = group.targets.count { reasons[$0][one.sample] == .newValueForTimestamp }
            guard rivals > 0 || refusals >= group.required else { continue }
            for target in group.targets where reasons[target][one.sample] == nil {
                switch replies[target] {
                case .stored
                where rivals >= group.required || !repeated[target].contains(row(one.sample)):
                    samples[target].append(one.sample)
                case .stored, .unknown: isIncomplete = isIncomplete || rivals > 0
                case .turnedAway: break
                }
            }
        }
    }
}
