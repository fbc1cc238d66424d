import HashRing
import Testing

@Suite struct ZoneHistoryTests {
    private static func members(_ ages: [Int64?]) -> [RingMember] {
        ages.enumerated().map { index, age in
            RingMember(
                instance: "i\(index)",
                address: "a:\(index)",
                zone: "z\(index)",
                state: .active,
                tokens: [UInt32(index)],
                unstoredAge: age
            )
        }
    }

    @Test func `a ring whose zones have no known age counts by zone at the first reading`() {
        var history = ZoneHistory()
        history.update(Self.members([nil, nil, nil]), hasZones: true, at: 5)
        #expect(history.countsByZone)
        history.update(Self.members([nil, nil, nil]), hasZones: true, at: 6)
        #expect(history.countsByZone)
    }

    @Test func `a ring that gets enough zones counts by zone once older samples are stored`() {
        var history = ZoneHistory()
        history.update(Self.members([10, 10]), hasZones: false, at: 0)
        #expect(!history.countsByZone)
        func isZoned(_ ages: [Int64?], at now: Int64) -> Bool {
            history.update(Self.members(ages), hasZones: true, at: now)
            return history.countsByZone
        }
        #expect(!isZoned([0, 40_000, 0], at: 1000))
        // The switch takes an extra minute, during which other processes may still use the previous ring.
        #expect(!isZoned([0, 40_000, 0], at: 101_000))
        #expect(!isZoned([0, nil, 0], at: 101_001))
        #expect(isZoned([0, 40_000, 0], at: 101_001))
        // Once the history counts by zone, later reports of the members do not change that, because no more samples
        // are written with the previous ring.
        #expect(isZoned([nil, 90_000, 0], at: 101_002))
        history.update(Self.members([0, 0]), hasZones: false, at: 102_000)
        #expect(!history.countsByZone)
        #expect(!isZoned([40_000, 0, 0], at: 103_000))
    }

    @Test func `a new cluster whose members start one after the other counts by zone`() {
        var history = ZoneHistory()
        history.update(Self.members([0]), hasZones: false, at: 0)
        history.update(Self.members([2000, nil, 0]), hasZones: true, at: 1000)
        #expect(!history.countsByZone)
        history.update(Self.members([7000, 0, 5000]), hasZones: true, at: 6000)
        #expect(history.countsByZone)
    }

    /// Returns three members for a ring whose zones joined at different times.
    ///
    /// `zones` says how many minutes ago each member's zone joined. `unstored` is the age in minutes of each member's
    /// oldest unflushed sample.
    private static func ring(zones: [Double], unstored: Double) -> [RingMember] {
        zip(members([0, 0, 0]), zones).map { member, age in
            var member = member
            (member.zoneAge, member.registeredAge) = (Int64(age * 60_000), 1000)
            member.unstoredAge = Int64(unstored * 60_000)
            return member
        }
    }

    @Test(arguments: [
        (zones: [900.0, 900, 30], unstored: 100.0, expected: false),
        ([900, 900, 30], 29.5, false),
        ([900, 900, 30], 28, true),
        ([900, 900, 900], 100, true),
        ([30.2, 30.1, 30], 30.2, true),
        ([31, 31, 30], 31, false),
    ])
    func `a new process counts by zone only if the samples from before the last zone are stored`(
        zones: [Double],
        unstored: Double,
        expected: Bool
    ) {
        var history = ZoneHistory()
        history.update(Self.ring(zones: zones, unstored: unstored), hasZones: true, at: 0)
        #expect(history.countsByZone == expected)
    }

    @Test(arguments: [20, 100] as [Int64])
    func `a member that replays its log is judged by its earlier heartbeat`(minutes: Int64) {
        var members = Self.ring(zones: [900, 900, 30], unstored: 10)
        (members[0].unstoredAge, members[0].formerUnstoredAge) = (nil, minutes * 60_000)
        var history = ZoneHistory()
        history.update(members, hasZones: true, at: 0)
        #expect(history.countsByZone == (minutes < 30))
    }

    @Test func `a change of zones between two readings is noticed`() {
        var history = ZoneHistory()
        func isZoned(_ zones: [Double], unstored: Double, minute: Int64) -> Bool {
            let members = Self.ring(zones: zones, unstored: unstored)
            history.update(members, hasZones: true, at: minute * 60_000)
            return history.countsByZone
        }
        #expect(isZoned([900, 900, 900], unstored: 60, minute: 0))
        #expect(!isZoned([910, 910, 5], unstored: 70, minute: 10))
        #expect(isZoned([920, 920, 15], unstored: 5, minute: 20))
    }

    @Test func `a pending member without tokens does not matter`() {
        var history = ZoneHistory()
        history.update([], hasZones: false, at: 0)
        history.update([], hasZones: true, at: 0)
        var members = Self.members([0, 0, 0])
        members.append(RingMember(instance: "n", address: "n:1", state: .pending, tokens: []))
        history.update(members, hasZones: true, at: 70_000)
        #expect(history.countsByZone)
    }
}
