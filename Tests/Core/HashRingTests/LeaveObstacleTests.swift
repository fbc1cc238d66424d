import HashRing
import Testing

@Suite struct LeaveObstacleTests {
    /// Each member is written as its zone (`-` for none) and a number, such as `a1`.
    ///
    /// A member that is not active has the suffix `:STATE`, and a dead member has the suffix `:dead`.
    @Test(
        arguments: [
            ("a1 b1 c1", nil), ("a1 b1", .noQuorum(left: 1, needed: 2)),
            ("a1", .noQuorum(left: 0, needed: 2)),
            ("a1 b1:dead c1", .noQuorum(left: 1, needed: 2)),
            ("a1 b1:READONLY c1", .noQuorum(left: 1, needed: 2)),
            ("a1 a2 b1 c1:dead", nil), ("a1 a2:LEAVING b1 c1", nil),
            ("a1 a2 b1 b2:LEAVING c1", .busy(instance: "b2", state: .leaving)),
            ("a1 a2 b1 b2:JOINING c1", .busy(instance: "b2", state: .joining)),
            // All of zone c has left.
            ("a1 b1 b2", .noQuorum(left: 1, needed: 2)),
            ("-1 -2 -3", nil), ("-1 -2 -3 -4:LEAVING", .busy(instance: "-4", state: .leaving)),
            ("a1 a2 a3", nil), ("a1 a2 a3 a4:LEAVING", .busy(instance: "a4", state: .leaving)),
            ("a1:READONLY b1", nil),
        ] as [(String, LeaveObstacle?)]
    )
    func `the first member may leave if a quorum stays and no other zone is busy`(
        ring: String,
        expected: LeaveObstacle?
    ) {
        let members = ring.split(separator: " ").map { text in
            let parts = text.split(separator: ":").map(String.init)
            return RingMember(
                instance: parts[0],
                address: "",
                zone: text.hasPrefix("-") ? "" : String(text.prefix(1)),
                state: parts.last.flatMap(MemberState.init) ?? .active,
                tokens: [1],
                heartbeatAge: parts.last == "dead" ? 16 : 15
            )
        }
        let obstacle = LeaveObstacle(
            for: members[0].instance,
            among: members,
            quorum: Quorum(replicationFactor: 3),
            silence: 15
        )
        #expect(obstacle == expected)
    }
}
