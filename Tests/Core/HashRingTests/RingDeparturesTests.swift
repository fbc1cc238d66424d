import Testing

@testable import HashRing

@Suite struct RingDeparturesTests {
    @Test func `departures before the first reading are unknown`() {
        var departures = RingDepartures()
        #expect(departures.knownSince == .max)
        departures.update([member("a")], at: 100)
        #expect(departures.knownSince == 100)
        departures.update([member("a"), member("b")], at: 200)
        #expect(departures.knownSince == 100)
    }

    @Test func `a departure counts from the first reading without the member`() {
        var departures = RingDepartures()
        departures.update([member("a"), member("b")], at: 100)
        departures.update([member("a")], at: 200)
        departures.update([member("a")], at: 300)
        #expect(departures.knownSince == 200)
    }

    @Test func `a member that is back no longer counts as departed, unless it is pending`() {
        var departures = RingDepartures()
        departures.update([member("a"), member("b")], at: 100)
        departures.update([member("a")], at: 200)
        departures.update([member("a"), member("b", state: .pending)], at: 300)
        #expect(departures.knownSince == 200)
        departures.update([member("a"), member("b", state: .joining)], at: 400)
        #expect(departures.knownSince == 100)
        departures.update([member("b")], at: 500)
        #expect(departures.knownSince == 500)
    }

    @Test func `the same instance in another zone is another member`() {
        var departures = RingDepartures()
        departures.update([member("a"), member("b")], at: 100)
        departures.update([member("a"), member("b", zone: "z")], at: 200)
        #expect(departures.knownSince == 200)
    }

    @Test func `the names of the oldest departures are forgotten, but not their time`() {
        var departures = RingDepartures()
        let count = RingDepartures.maximumRemembered + 10
        departures.update((0..<count).map { member("m\($0)") }, at: 100)
        for left in 1...count {
            departures.update((left..<count).map { member("m\($0)") }, at: 100 + Int64(left))
        }
        #expect(departures.knownSince == 100 + Int64(count))
        // All members return. The ten earliest departures still count, because their names were forgotten and cannot be
        // matched with the returning members.
        departures.update((0..<count).map { member("m\($0)") }, at: 9000)
        #expect(departures.knownSince == 110)
    }

    private func member(
        _ instance: String,
        zone: String = "",
        state: MemberState = .active
    ) -> RingMember {
        RingMember(instance: instance, address: "", zone: zone, state: state, tokens: [1])
    }
}
