import HashRing
import Testing

@Suite struct CopyRepairTests {
    private static func member(
        _ name: String,
        epoch: Int64 = 1,
        isDead: Bool = false
    ) -> ShownMember {
        ShownMember(
            RingMember(
                instance: name,
                address: name,
                zone: String(name.prefix(1)),
                state: .active,
                tokens: [1],
                epoch: epoch
            ),
            isSilent: isDead
        )
    }

    /// Returns the seconds within one hour at which `a` flushes, in a ring that consists of `a`, `b` and `others`.
    private func flushes(factor: Int = 3, _ others: (_ second: Int64) -> [ShownMember]) -> [Int64] {
        var repair = CopyRepair(instance: "a", replicationFactor: factor, pollInterval: 5000)
        return stride(from: 0, to: 3600, by: 5).filter { second in
            let members = [Self.member("a"), Self.member("b")] + others(second)
            return !repair.update(members, unstoredAge: nil, at: second * 1000).isEmpty
        }
    }

    @Test func `a death causes one flush at once, and one for its removal`() {
        #expect(flushes { [Self.member("c", isDead: $0 >= 100)] } == [100, 165])
        #expect(flushes(factor: 1) { [Self.member("c", isDead: $0 >= 100)] } == [])
    }

    @Test func `a member that joins causes a flush only if copies were missing`() {
        let (c, other) = (Self.member("c"), Self.member("c2"))
        #expect(flushes { $0 < 100 ? [] : [c] } == [])
        #expect(flushes { (100..<200).contains($0) ? [] : [c] } == [265])
        #expect(flushes { (100..<200).contains($0) ? [other] : [c, other] } == [])
    }

    @Test(arguments: [10, 50, 100, 200, 400] as [Int64], [false, true])
    func `a member that flaps causes few flushes, but regular ones`(period: Int64, dies: Bool) {
        let times = flushes {
            [Self.member("c", epoch: $0 / period, isDead: dies && $0 % period >= period / 2)]
        }
        #expect(times.count <= (dies ? 12 : 4))
        #expect(zip([0] + times, times + [3600]).allSatisfy { $1 - $0 <= CopyRepair.pause / 1000 })
    }

    /// The first letter of a member's name is its zone, and `!` marks a dead member.
    @Test(arguments: [
        ("a b c", 3, 1), ("a b", 3, 0), ("a b c!", 3, 0), ("a b! c!", 3, -1),
        ("a b c! c2! c3", 3, 0),
        ("a a2 a3 a4! a5!", 3, -1), ("a b c d e", 5, 2), ("a b c", 2, 0), ("a b", 1, 0),
    ])
    func `the margin is the smaller one of writes and queries`(
        ring: String,
        factor: Int,
        expected: Int
    ) {
        let members = ring.split(separator: " ").map {
            Self.member(String($0), isDead: $0.last == "!")
        }
        #expect(FailureMargin(members, replicationFactor: factor).count == expected)
    }

    @Test(
        arguments: [
            (100...110, []), (100...130, [200]), (100...400, [170, 470]),
            (100...3600, [170, 1070, 1970, 2870]),
        ] as [(ClosedRange<Int64>, [Int64])]
    )
    func `reports of missed writes cause few flushes`(
        reports: ClosedRange<Int64>,
        expected: [Int64]
    ) {
        var repair = CopyRepair(instance: "a", replicationFactor: 3, pollInterval: 5000)
        var times: [Int64] = []
        for second in stride(from: 0 as Int64, to: 3600, by: 5) {
            for name in ["b", "c"] where reports.contains(second) {
                repair.noteMissedWrites(of: name, at: second * 1000)
            }
            let age = (second - (times.last ?? 0)) * 1000
            let members = ["a", "b", "c"].map { Self.member($0) }
            if !repair.update(members, unstoredAge: age, at: second * 1000).isEmpty {
                times.append(second)
            }
        }
        #expect(times == expected)
    }
}
