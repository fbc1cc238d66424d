import HashRing
import Testing

@testable import Diagnosis

@Suite struct RingChecksTests {
    /// Returns the problems of a ring that has one ingester for each element of `zones`.
    ///
    /// The ingesters whose indexes are in `dead` have sent no heartbeat for five minutes.
    private func problems(
        _ zones: [String],
        dead: Set<Int> = [],
        answering: [String] = [],
        states: [Int: MemberState] = [:],
        replicationFactor: Int? = 3
    ) -> [Problem] {
        let members = zones.enumerated().map { number, zone in
            RingMember(
                instance: "i\(number)",
                address: "10.0.0.\(number):9021",
                zone: zone,
                state: states[number] ?? .active,
                tokens: [UInt32(number) * 1000],
                heartbeatAge: dead.contains(number) ? 300_000 : 2000
            )
        }
        return RingChecks(
            members,
            answering: answering,
            heartbeatTimeout: 60_000,
            replicationFactor: replicationFactor
        ).problems
    }

    @Test(arguments: [
        (["", "", ""], 3), (["a", "b", "c"], 3), (["a", "a", "b", "b", "c", "c", "c"], 3),
        ([""], 1), (["", ""], 2),
    ])
    func `a whole ring has no problem`(zones: [String], replicationFactor: Int) {
        #expect(problems(zones, replicationFactor: replicationFactor) == [])
    }

    @Test func `a dead ingester and a gap are reported with the tenants whose flushes fail`() {
        var members = (0..<3).map {
            RingMember(
                instance: "i\($0)",
                address: "i\($0):1",
                state: .active,
                tokens: [UInt32($0)]
            )
        }
        members[0].heartbeatAge = 300_000
        members[1].gap = LogGap(startAge: 2000, endAge: 1000)
        members[1].stalled = StalledFlushes(tenants: ["b"], othersUnstoredAge: 0)
        members[2].stalled = StalledFlushes(tenants: ["a", "b"], othersUnstoredAge: 0)
        let problems =
            RingChecks(members, heartbeatTimeout: 60_000, replicationFactor: 3).problems.prefix(1)
            + LossChecks.problems(gapsOf: members)
        #expect(problems.map { $0.remedy.contains("for the tenants a, b, so") } == [true, true])
    }

    @Test(arguments: [[""], ["", ""]])
    func `a replication factor that is only assumed is said to be`(zones: [String]) {
        let assumed = problems(zones, replicationFactor: nil)
        #expect(assumed.map { $0.remedy.contains("--replication-factor") } == [true])
        #expect(problems(zones).map { $0.remedy.contains("assumed") } == [false])
    }

    @Test func `an ingester that a process cannot connect to counts as failed`() {
        let members = zip(["a", "b", "c"], [1, 2, 3]).map {
            RingMember(instance: $0, address: $0, state: .active, tokens: [$1])
        }
        let report = ProcessReport(
            name: "d",
            kind: .single,
            failure: nil,
            reasons: [],
            metrics: MetricsPage(#"engram_ring_unreachable{ingester="c"} 1"#)
        )
        let checks = RingChecks(
            members,
            answering: ["a", "b", "c"],
            reports: [report],
            heartbeatTimeout: 60_000,
            replicationFactor: 3
        )
        #expect(checks.margin == "The cluster can take no further failure now.")
        #expect(checks.problems.map { $0.remedy.contains("network") } == [true])
    }

    @Test func `an ingester with the tokens of another one is named`() {
        let members = zip(["a", "b", "c"], [1, 2, 2]).map {
            RingMember(instance: $0, address: $0, state: .active, tokens: [$1])
        }
        let found = RingChecks(members, heartbeatTimeout: 60_000, replicationFactor: 3).problems
        #expect(found.map { $0.remedy.contains("SIGTERM") } == [true])
    }

    @Test func `ingesters that answer are not taken for dead, and their ring is not to be cleared`()
    {
        let all = problems(["a", "b", "c"], dead: [0, 1, 2], answering: ["i0", "i1"])
        #expect(
            all.map(\.text) == [
                "The ingesters i0 and i1 run, but no heartbeat has reached this database for 5 min."
            ]
        )
        #expect(
            all.allSatisfy { $0.remedy.contains("former primary") && !$0.remedy.contains("clear") }
        )
        let one = problems(["a", "b", "c"], dead: [1], answering: ["i0", "i1", "i2"])
        #expect(
            one.map(\.remedy) == [
                "Look at the log of each, and at the network between it and the database."
            ]
        )
    }

    @Test func `one dead ingester of three is a warning, two stop writes and queries`() {
        let one = problems(["a", "b", "c"], dead: [1])
        #expect(one.map(\.text) == ["The ingester i1 has sent no heartbeat for 5 min."])
        #expect(one.first?.severity == .warning)
        let two = problems(["a", "b", "c"], dead: [1, 2])
        #expect(
            two.map(\.text) == [
                "The ingesters i1 and i2 have sent no heartbeat for 5 min or longer, "
                    + "so writes and queries get status 503."
            ]
        )
        #expect(two.first?.severity == .critical)
        #expect(two.first?.remedy.contains("engram ring clear") == true)
    }

    @Test func `dead ingesters of one zone count once`() {
        let zones = ["a", "a", "b", "b", "c", "c"]
        #expect(problems(zones, dead: [0, 1]).map(\.severity) == [.warning])
        #expect(problems(zones, dead: [0, 2]).map(\.severity) == [.critical])
    }

    @Test func `dead ingesters of a former cluster stop queries alone`() {
        let found = problems(["", "", "", "", "", ""], dead: [0, 1, 2])
        #expect(found.map(\.text).first?.hasSuffix("so queries get status 503.") == true)
    }

    @Test func `too few ingesters that accept writes are critical`() {
        let found = problems(["a", "b", "c"], states: [0: .readOnly, 1: .leaving])
        #expect(
            found.map(\.text) == ["Too few ingesters accept writes, so writes get status 503."]
        )
    }

    @Test func `a ring that is too small or uneven is noticed`() {
        #expect(
            problems(["", ""]).map(\.text) == [
                "The ring has 2 ingesters, too few for 3 copies of each sample."
            ]
        )
        #expect(
            problems(["a", "b", "c", ""]).map(\.text) == [
                "i3 has no zone, but other ingesters have one."
            ]
        )
        #expect(
            problems(["a", "a", "a", "b", "b", "c"]).map(\.text) == [
                "Zone c has 1 ingester and zone a has 3, so those in zone c have more to do."
            ]
        )
    }

    @Test func `two members at one address are named, before either counts as dead`() {
        let members = [("a", 1, 20_000), ("b", 1, 2000), ("c", 3, 2000)].map { name, host, age in
            RingMember(
                instance: name,
                address: "10.0.0.\(host):9021",
                state: .active,
                tokens: [UInt32(host + age)],
                heartbeatAge: Int64(age)
            )
        }
        let found = RingChecks(members, heartbeatTimeout: 60_000, replicationFactor: 3).problems
        #expect(
            found.map(\.text) == [
                "The ingesters a and b have the same address 10.0.0.1:9021, so only one of them can be reached."
            ]
        )
        #expect(found.first?.remedy.hasPrefix("The last heartbeat of a is 20 s old.") == true)
    }

    @Test func `a cluster needs a distributor and a querier`() {
        #expect(RingChecks.problems(distributors: 1, queriers: 1) == [])
        #expect(RingChecks.problems(distributors: 0, queriers: 0).count == 2)
        let earlier = RingChecks.problems(distributors: 1, queriers: 0, hasEarlierVersion: true)
        #expect(earlier.map(\.severity) == [.notice])
    }
}
