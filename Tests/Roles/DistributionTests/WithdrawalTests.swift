import HashRing
import Testing

@testable import Distribution

@Suite struct WithdrawalTests {
    /// A letter for each replica: it stores a new sample, has it already, has another value, finds it too old, or fails.
    @Test(arguments: [
        ("vvv", [], false), ("nvv", [0], false), ("vhv", [1], false), ("vn", [1], false),
        ("vnf", [1], true), ("hv", [], true), ("noo", [0], false), ("hoo", [], false),
        ("nof", [], false),
    ])
    func `no copy that a quorum may have acknowledged is withdrawn`(
        replicas: String,
        withdrawing: [Int],
        isIncomplete: Bool
    ) {
        func sample(_ reason: DiscardReason) -> [QuorumWrite.RefusedSample] {
            [.init(sample: 7, group: 0, reason: reason)]
        }
        let replies: [Character: Withdrawal.Reply] = [
            "n": .stored(refused: [], repeatedRows: []),
            "h": .stored(refused: [], repeatedRows: [3]),
            "v": .stored(refused: sample(.newValueForTimestamp), repeatedRows: []),
            "o": .stored(refused: sample(.tooOld), repeatedRows: []), "f": .unknown,
        ]
        let withdrawal = Withdrawal(
            of: sample(replicas.contains("v") ? .newValueForTimestamp : .tooOld),
            groups: [.init(targets: ReplicaSet(0..<replicas.count), required: 2)],
            replies: replicas.compactMap { replies[$0] },
            row: { _ in 3 }
        )
        #expect(
            withdrawal.samples == (0..<replicas.count).map { withdrawing.contains($0) ? [7] : [] }
        )
        #expect(withdrawal.isIncomplete == isIncomplete)
    }
}
