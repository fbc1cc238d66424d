import HashRing
import Testing

@Suite struct DeadMembersTests {
    private let minute: Int64 = 60_000

    @Test
    func `a dead member is removed once all others have stored what they took before its death`() {
        var dead = Self.watch()
        // Member "a" is first seen dead at minute 10. It is removed once the others have flushed past minute 11, which
        // includes a margin of one minute.
        #expect(dead.update(ring(unstored: 5), at: 10 * minute).isEmpty)
        #expect(dead.update(ring(unstored: 5), at: 15 * minute).isEmpty)
        #expect(dead.update(ring(unstored: 4), at: 15 * minute).isEmpty)
        let forgotten = dead.update(ring(unstored: 4), at: 15 * minute + 1)
        #expect(forgotten.map(\.instance) == ["a"])
    }

    @Test
    func `a member counts as dead since it was first seen dead, not since its last heartbeat`() {
        var dead = Self.watch()
        var members = ring(unstored: 0)
        members[0].heartbeatAge = 1000 * minute
        #expect(dead.update(members, at: 0).isEmpty)
        #expect(dead.update(members, at: minute).isEmpty)
        #expect(dead.update(members, at: minute + 1).count == 1)
    }

    @Test func `a member that was alive in between counts as dead anew`() {
        var dead = Self.watch()
        #expect(dead.update(ring(unstored: 0), at: 0).isEmpty)
        var members = ring(unstored: 0)
        members[0].heartbeatAge = 0
        #expect(dead.update(members, at: 5 * minute).isEmpty)
        #expect(dead.update(ring(unstored: 0), at: 10 * minute).isEmpty)
        members = ring(unstored: 0)
        members[0].epoch = 7
        #expect(dead.update(members, at: 20 * minute).isEmpty)
        #expect(dead.update(members, at: 22 * minute).count == 1)
    }

    @Test func `a dead member is kept only for the tenants that others cannot flush`() {
        var (dead, members) = (Self.watch(), ring(unstored: 0))
        members[1].unstoredAge = 100 * minute
        func kept(at now: Int64) -> [String: Set<String>] {
            #expect(dead.update(members, at: now).isEmpty)
            return dead.keptForTenants(among: members, at: now)
        }
        #expect(kept(at: 0).isEmpty)
        #expect(kept(at: 5 * minute).isEmpty)
        members[1].stalled = StalledFlushes(tenants: ["t"], othersUnstoredAge: 4 * minute)
        #expect(kept(at: 5 * minute).isEmpty)
        #expect(kept(at: 5 * minute + 1) == ["a": ["t"]])
        members[2].gap = LogGap(startAge: 10 * minute, endAge: 0)
        #expect(kept(at: 6 * minute).isEmpty)
        (members[2].gap, members[0].heartbeatAge) = (nil, 0)
        #expect(kept(at: 7 * minute).isEmpty)
    }

    @Test func `of two members that died together neither is removed`() {
        var dead = Self.watch()
        for time in 0..<60 {
            var members = ring(unstored: 0)
            for index in 0...1 {
                members[index].heartbeatAge = Int64(2 + time) * minute
                members[index].unstoredAge = Int64(5 + time) * minute
            }
            #expect(dead.update(members, at: Int64(time) * minute).isEmpty)
        }
    }

    @Test func `no member is removed while another has not reported what it has stored`() {
        var dead = Self.watch()
        var members = ring(unstored: 0)
        members[1].unstoredAge = nil
        for time in 0..<60 { #expect(dead.update(members, at: Int64(time) * minute).isEmpty) }
    }

    @Test func `a new member without samples prevents no removal`() {
        var dead = Self.watch()
        var members = ring(unstored: 0)
        members[1].state = .pending
        members[1].tokens = []
        members[1].unstoredAge = nil
        #expect(!members[1].mayHoldSamples)
        #expect(dead.update(members, at: 0).isEmpty)
        #expect(dead.update(members, at: 2 * minute).count == 1)
    }

    @Test func `a restarted member prevents removals until it reports, though it is pending`() {
        var dead = Self.watch()
        var members = ring(unstored: 0)
        members[1].state = .pending
        members[1].tokens = [7]
        members[1].unstoredAge = nil
        #expect(members[1].mayHoldSamples)
        for time in 0..<10 { #expect(dead.update(members, at: Int64(time) * minute).isEmpty) }
    }

    @Test func `a member is never removed if it has the only copy, or is the last one`() {
        var single = DeadMembers(heartbeatTimeout: minute, quorum: Quorum(replicationFactor: 1))
        var alone = Self.watch()
        for time in 0..<5 {
            #expect(single.update(ring(unstored: 0), at: Int64(time) * minute).isEmpty)
            #expect(alone.update([ring(unstored: 0)[0]], at: Int64(time) * minute).isEmpty)
        }
    }

    @Test func `the reason names the member that prevents the removal`() {
        let dead = Self.watch()
        let members = ring(unstored: 9)
        let kept = dead.reasonToKeep(members[0], among: members, deadFor: 10 * minute)
        #expect(kept == "b may hold samples from before the death that are in no block yet")
        let living = dead.reasonToKeep(members[1], among: members, deadFor: 0)
        #expect(living?.hasPrefix("its last heartbeat is 0 s old") == true)
    }

    private static func watch() -> DeadMembers {
        DeadMembers(heartbeatTimeout: 60_000, quorum: Quorum(replicationFactor: 3))
    }

    /// Three members: the first is dead, and the others have had unflushed samples for `unstored` minutes.
    private func ring(unstored: Int64) -> [RingMember] {
        ["a", "b", "c"].map { name in
            RingMember(
                instance: name,
                address: "",
                state: .active,
                tokens: [1],
                epoch: 1,
                heartbeatAge: name == "a" ? 2 * minute : 0,
                unstoredAge: unstored * minute
            )
        }
    }
}
