import HashRing
import Testing

@Suite struct MemberSilenceTests {
    /// Processes the readings of the ring in order, and returns how long each member has been silent at the end.
    private func silences(_ readings: [(time: Int64, ages: [Int64])]) -> [Int64] {
        var silence = MemberSilence(longestPause: 10)
        var members: [RingMember] = []
        for reading in readings {
            members = reading.ages.enumerated().map { number, age in
                RingMember(
                    instance: "i\(number)",
                    address: "a:1",
                    state: .active,
                    tokens: [],
                    heartbeatAge: age
                )
            }
            silence.update(members, at: reading.time)
        }
        return members.map { silence.silence(of: $0) }
    }

    @Test func `while the store answers it is the age of the heartbeat`() {
        #expect(silences([(0, [0, 3]), (5, [5, 1]), (10, [10, 6]), (20, [0, 16])]) == [0, 16])
    }

    @Test func `an outage of the store does not count`() {
        let before: [(Int64, [Int64])] = [(0, [0, 95]), (5, [2, 100])]
        #expect(silences(before + [(1005, [1002, 1100])]) == [12, 110])
        #expect(silences(before + [(1005, [1002, 1100]), (1010, [1, 1105])]) == [1, 115])
        #expect(silences(before + [(1005, [1002, 1100]), (1010, [1007, 1105])]) == [17, 115])
    }

    @Test func `at the first reading the newest heartbeat shows how long the store was away`() {
        #expect(silences([(0, [1000, 1003, 5000])]) == [0, 3, 4000])
        #expect(silences([(0, [])]) == [])
    }

    @Test func `a member that joins later counts from its heartbeat`() {
        #expect(silences([(0, [1]), (5, [1, 70])]) == [1, 70])
    }
}
