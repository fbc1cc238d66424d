import HashRing
import Testing

@Suite struct GapRepairTests {
    private static let margin: Int64 = 10_000

    private static func member(
        _ instance: String,
        zone: String = "",
        log: String = "old",
        unstored: Int64? = 600_000,
        gap: LogGap? = nil,
        silent: Int64 = 0
    ) -> RingMember {
        var member = RingMember(
            instance: instance,
            address: instance,
            zone: zone,
            state: .active,
            tokens: [1],
            heartbeatAge: silent,
            unstoredAge: unstored
        )
        member.logID = log
        member.gap = gap
        member.registeredAge = 86_400_000
        return member
    }

    private static func repair(isLogComplete: Bool = false, copies: Int = 3) -> GapRepair {
        GapRepair(
            instance: "b",
            logID: "new",
            isLogComplete: isLogComplete,
            logStamp: 100,
            quorum: Quorum(replicationFactor: copies),
            writeMargin: margin,
            lossDelay: 10_000
        )
    }

    /// The ingester `b` after it came back at the time 0 with an empty disk.
    private static func emptied(copies: Int = 3) -> GapRepair {
        var repair = repair(copies: copies)
        repair.notePredecessor(member("b"), at: 0)
        return repair
    }

    private static func update(
        _ repair: inout GapRepair,
        _ others: [RingMember],
        byZone: Bool = false,
        at now: Int64
    ) -> [GapRepair.Effect] {
        let own = member("b", zone: "y", log: "new", unstored: 0, gap: repair.gap(at: now))
        return repair.update([own] + others, byZone: byZone, unstoredAge: 0, at: now)
    }

    @Test(arguments: [
        (isLogComplete: false, logInRing: "old", hasGap: true),
        (isLogComplete: false, logInRing: "", hasGap: true),
        (isLogComplete: false, logInRing: "new", hasGap: true),
        (isLogComplete: true, logInRing: "old", hasGap: true),
        (isLogComplete: true, logInRing: "new", hasGap: false),
        (isLogComplete: true, logInRing: "", hasGap: false),
    ])
    func `a log that is new, or not the one in the ring, has a gap`(
        isLogComplete: Bool,
        logInRing: String,
        hasGap: Bool
    ) {
        var repair = Self.repair(isLogComplete: isLogComplete)
        repair.notePredecessor(Self.member("b", log: logInRing), at: 0)
        #expect(repair.gap(at: 5) == (hasGap ? LogGap(startAge: 600_005, endAge: 5) : nil))
        #expect(repair.isLogComplete == !hasGap)
    }

    @Test(arguments: [(stampInRing: 99, hasGap: false), (100, false), (101, true)])
    func `an older copy of the log has a gap`(stampInRing: Int64, hasGap: Bool) {
        var (repair, row) = (Self.repair(isLogComplete: true), Self.member("b", log: "new"))
        row.logStamp = stampInRing
        repair.notePredecessor(row, at: 0)
        #expect(repair.isLogComplete == !hasGap)
    }

    @Test func `what was stored before a restart stays stored`() {
        var repair = Self.repair(isLogComplete: true)
        #expect(repair.unstoredAge(nil, at: 0) == nil)
        repair.notePredecessor(Self.member("b", log: "new", unstored: 120_000), readTime: 7, at: 0)
        #expect(repair.unstoredAge(nil, at: 1000) == 121_007)
        #expect(repair.unstoredAge(6_720_000, at: 1000) == 121_007)
        #expect(repair.unstoredAge(500, at: 1000) == 500)
        #expect(Self.emptied().unstoredAge(nil, at: 1000) == nil)
    }

    @Test func `a new log is doubted until the ring says that the member is new too`() {
        var repair = Self.repair()
        #expect(repair.lastMissingAge(of: "t", at: 0) != nil)
        repair.notePredecessor(nil, at: 0)
        #expect(repair.lastMissingAge(of: "t", at: 0) == nil)
    }

    @Test(arguments: [true, false])
    func `a damaged log has a gap, whether the replay or the registration ends first`(
        isReplayFirst: Bool
    ) {
        var repair = Self.repair(isLogComplete: true)
        if isReplayFirst { repair.noteDamage() }
        repair.notePredecessor(Self.member("b", log: "new"), at: 0)
        if !isReplayFirst { repair.noteDamage() }
        #expect(repair.gap(at: 0) == LogGap(startAge: 600_000, endAge: 0))
    }

    @Test func `a gap outlives a restart, and grows with a second lost disk`() {
        let gap = LogGap(startAge: 900_000, endAge: 300_000)
        var restarted = Self.repair()
        restarted.notePredecessor(Self.member("b", log: "new", unstored: 0, gap: gap), at: 0)
        #expect(restarted.gap(at: 0) == gap)
        var emptiedAgain = Self.repair()
        emptiedAgain.notePredecessor(Self.member("b", unstored: 0, gap: gap), at: 0)
        #expect(emptiedAgain.gap(at: 0) == LogGap(startAge: 900_000, endAge: 0))
    }

    @Test(arguments: [
        (gapEndAge: 3000, unstoredAge: 600_000, flushes: true),
        (gapEndAge: 8000, unstoredAge: 5000, flushes: false),
        (gapEndAge: 13_000, unstoredAge: 10_000, flushes: true),
        (gapEndAge: 18_000, unstoredAge: 5000, flushes: false),
    ])
    func `others flush at once, and again for writes that were under way`(
        gapEndAge: Int64,
        unstoredAge: Int64,
        flushes: Bool
    ) {
        var repair = Self.repair(isLogComplete: true)
        let other = Self.member("a", gap: LogGap(startAge: 700_000, endAge: gapEndAge))
        let effects = repair.update([other], byZone: false, unstoredAge: unstoredAge, at: 0)
        #expect(effects == (flushes ? [.flushEverything] : []))
        #expect(repair.ageToFlush(for: [other]) == gapEndAge % Self.margin)
    }

    @Test func `the gap is closed only when all others have stored what came before`() {
        var repair = Self.emptied()
        let stored = Self.member("a", unstored: 1000)
        for late in [nil, 600_000, 15_000] as [Int64?] {
            _ = Self.update(&repair, [stored, Self.member("c", unstored: late)], at: 20_000)
            #expect(!repair.isLogComplete)
        }
        #expect(Self.update(&repair, [stored, Self.member("c", unstored: 9000)], at: 20_000) == [])
        #expect(repair.isLogComplete)
    }

    private static func stalled(
        _ instance: String,
        _ tenants: [String],
        others: Int64 = 0
    ) -> RingMember {
        var member = member(instance)
        member.stalled = StalledFlushes(tenants: tenants, othersUnstoredAge: others)
        return member
    }

    /// The tenants among `t`, `u` and `v` whose queries are refused.
    private static func refused(_ repair: GapRepair) -> [String] {
        ["t", "u", "v"].filter { repair.lastMissingAge(of: $0, at: 40_000) != nil }
    }

    @Test func `a gap affects only the tenants that others cannot flush`() {
        var repair = Self.emptied()
        let steps: [([RingMember], [String])] = [
            ([Self.stalled("a", ["t"]), Self.member("c")], ["t", "u", "v"]),
            (
                [Self.stalled("a", ["t"]), Self.stalled("c", ["u"], others: 10_000)],
                ["t", "u", "v"]
            ),
            ([Self.stalled("a", ["t"]), Self.stalled("c", ["u"], others: 9999)], ["t", "u"]),
            // A restart of another member, or a later failure, does not undo a flush.
            ([Self.member("a", unstored: nil), Self.stalled("c", ["u"])], ["t", "u"]),
            ([Self.stalled("a", ["t", "v"]), Self.member("c", unstored: 0)], ["t"]),
        ]
        for (others, expected) in steps {
            _ = Self.update(&repair, others, at: 20_000)
            #expect(Self.refused(repair) == expected && repair.gap(at: 20_000) != nil)
        }
        _ = Self.update(&repair, [Self.stalled("a", ["v"])], at: 20_000)
        #expect(repair.isLogComplete && Self.refused(repair).isEmpty)
    }

    @Test func `damage that is found later affects all tenants again`() {
        var repair = Self.emptied()
        _ = Self.update(&repair, [Self.stalled("a", ["t"])], at: 20_000)
        #expect(Self.refused(repair) == ["t"])
        repair.noteDamage()
        #expect(Self.refused(repair) == ["t", "u", "v"])
    }

    @Test func `no tenant is answered before queriers know of a loss`() {
        var repair = Self.emptied()
        func others(at now: Int64) -> [RingMember] {
            let gap = LogGap(startAge: now + 500_000, endAge: now - 2000)
            return [Self.member("a", unstored: 0, gap: gap), Self.stalled("c", ["t"])]
        }
        _ = Self.update(&repair, others(at: 20_000), at: 20_000)
        #expect(Self.refused(repair) == ["t", "u", "v"])
        repair.noteLossRecorded(
            LogGap(startAge: 520_000, endAge: 20_000),
            decidedAt: 20_000,
            at: 20_100
        )
        _ = Self.update(&repair, others(at: 25_000), at: 25_000)
        #expect(Self.refused(repair) == ["t", "u", "v"])
        _ = Self.update(&repair, others(at: 31_000), at: 31_000)
        #expect(Self.refused(repair) == ["t"])
    }

    @Test func `two gaps at the same time are a loss, which is recorded before queries go on`() {
        var repair = Self.emptied()
        func others(at now: Int64) -> [RingMember] {
            let gap = LogGap(startAge: now + 500_000, endAge: now - 2000)
            return [Self.member("a", unstored: 0, gap: gap), Self.member("c", unstored: 0)]
        }
        let lost = LogGap(startAge: 520_000, endAge: 20_000)
        #expect(Self.update(&repair, others(at: 20_000), at: 20_000) == [.recordLoss(lost)])
        repair.noteLossRecorded(lost, decidedAt: 20_000, at: 20_100)
        #expect(Self.update(&repair, others(at: 25_000), at: 25_000) == [])
        #expect(!repair.isLogComplete)
        _ = Self.update(&repair, others(at: 31_000), at: 31_000)
        #expect(repair.isLogComplete)
    }

    @Test func `the disks of one zone are one copy`() {
        var repair = Self.emptied()
        let gap = LogGap(startAge: 500_000, endAge: 19_000)
        let others = [
            Self.member("b2", zone: "y", gap: gap), Self.member("a", zone: "x", unstored: 0),
        ]
        #expect(Self.update(&repair, others, byZone: true, at: 20_000) == [])
        #expect(repair.isLogComplete)
    }

    @Test func `members without a zone do not share one`() {
        var repair = Self.emptied()
        let own = Self.member("b", log: "new", gap: repair.gap(at: 20_000))
        _ = repair.update([own, Self.member("a")], byZone: true, unstoredAge: 0, at: 20_000)
        #expect(!repair.isLogComplete)
    }

    @Test func `with one copy, one lost disk is a loss`() {
        var repair = Self.emptied(copies: 1)
        let lost = LogGap(startAge: 620_000, endAge: 20_000)
        #expect(Self.update(&repair, [], at: 20_000) == [.recordLoss(lost)])
    }

    @Test(arguments: [300_000, 9_000_000] as [Int64])
    func `a dead zone may have all copies of the samples from before the last zone joined`(
        age: Int64
    ) {
        let rule = DeadMembers(heartbeatTimeout: 60_000, quorum: Quorum(replicationFactor: 3))
        let members = ["a", "a", "b", "c"].enumerated().map { number, zone in
            var member = Self.member("i\(number)", zone: zone, silent: zone == "a" ? 100_000 : 0)
            member.tokens = [UInt32(number)]
            member.zoneAge = zone == "c" ? age : 90_000_000
            return member
        }
        #expect((rule.loss(byRemoving: members[0], among: members) != nil) == (age < 600_000))
    }

    @Test func `a dead member stays while it may have the last copy, and forcing it out is a loss`()
    {
        let rule = DeadMembers(heartbeatTimeout: 60_000, quorum: Quorum(replicationFactor: 3))
        let dead = Self.member("c", unstored: 900_000, silent: 300_000)
        let healthy = [Self.member("a", unstored: 0), Self.member("b", unstored: 0), dead]
        #expect(rule.reasonToKeep(dead, among: healthy, deadFor: 300_000) == nil)
        #expect(rule.loss(byRemoving: dead, among: healthy) == nil)
        var members = healthy
        members[1].gap = LogGap(startAge: 800_000, endAge: 200_000)
        #expect(rule.reasonToKeep(dead, among: members, deadFor: 300_000) != nil)
        #expect(rule.loss(byRemoving: dead, among: members) == members[1].gap)
    }
}
