import ClusterInterface
import ClusterMembership
import HashRing
import Testing

@Suite struct KnownIngestersTests {
    private static func row(
        _ instance: String = "a",
        epoch: Int64,
        log: String = "disk"
    ) -> RingMember {
        var member = RingMember(
            instance: instance,
            address: "",
            zone: "",
            state: .active,
            tokens: [1],
            epoch: epoch
        )
        (member.logID, member.registeredAge) = (log, 1000)
        return member
    }

    /// The history of one ingester, `a`, which joined the ring at time 4000 with epoch 3, restarted once, and then
    /// left.
    private var known = KnownIngesters(text: "")

    init() {
        known.take([Self.row(epoch: 3)], at: 5000)
        known.take([Self.row(epoch: 4)], at: 9000)
        known.take([], at: 20_000)
    }

    private func lost(isAwaited: Bool, joinedAt: Int64) -> [LostRegistration] {
        [
            LostRegistration(
                instance: "a",
                epoch: 4,
                isAwaited: isAwaited,
                joinedAt: joinedAt,
                seenAt: 9000
            )
        ]
    }

    @Test(arguments: [4, 5] as [Int64])
    func `a database that has the last epoch has lost nothing`(epoch: Int64) {
        #expect(known.lost(epochs: ["a": epoch], members: []) == [])
        #expect(known.lost(epochs: ["a": epoch], members: [Self.row(epoch: epoch)]) == [])
    }

    @Test func `the time of joining counts only if no earlier registration is lost`() {
        #expect(known.lost(epochs: ["a": 2], members: []) == lost(isAwaited: true, joinedAt: 4000))
        #expect(known.lost(epochs: ["a": 1], members: []) == lost(isAwaited: true, joinedAt: 0))
        #expect(known.lost(epochs: [:], members: []) == lost(isAwaited: true, joinedAt: 0))
    }

    @Test func `an ingester that the restored ring has is not listed a second time`() {
        let found = known.lost(epochs: ["a": 3], members: [Self.row(epoch: 3)])
        #expect(found == lost(isAwaited: false, joinedAt: 0))
    }

    @Test mutating func `a new disk that was given the lost epoch is listed once`() {
        let members = [Self.row(epoch: 4, log: "new")]
        known.take(members, at: 30_000)
        #expect(
            known.lost(epochs: ["a": 4], members: members) == lost(isAwaited: true, joinedAt: 0)
        )
        known.noteListed(members)
        #expect(known.lost(epochs: ["a": 4], members: members) == [])
    }

    @Test mutating func `the text keeps everything, and damaged lines are left out`() {
        known.take([Self.row("with a space", epoch: 1, log: "")], at: 30_000)
        let damaged = "1 2 3\n1 0 3 4 log b\n1 2 \(Int64.max) 4 log c\n\0\n"
        #expect(KnownIngesters(text: known.text + damaged) == known)
        #expect(known.instances == ["a", "with a space"])
    }

    @Test mutating func `only the latest of the instances that have left are kept`() {
        for number in 0..<1030 {
            let members = [Self.row(epoch: 4), Self.row("pod-\(number)", epoch: 1)]
            known.take(members, at: 30_000 + Int64(number))
        }
        let instances = Set(known.instances)
        #expect(instances.count == 1026)
        #expect(instances.isSuperset(of: ["a", "pod-5"]) && !instances.contains("pod-4"))
    }
}
