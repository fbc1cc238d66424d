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

    @Test func `a ring with enough zones at the first reading counts by zone`() {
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
        // The condition has to hold only once, because no more samples are written with the previous ring.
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
