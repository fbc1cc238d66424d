import ClusterInterface
import TestSupport
import Testing

@testable import Querying

@Suite struct SenderChoiceTests {
    /// Two ingesters in each of the zones a, b and c.
    private static func readers(tolerated: Int = 1) -> ReadSet {
        let members = (0..<6).map { number in
            var member = ReadSet.Member(
                instance: "\(number)",
                domain: UInt32(number / 2),
                client: MemoryIngester()
            )
            member.zone = ["a", "b", "c"][number / 2]
            return member
        }
        return ReadSet(members: members, missing: [], tolerated: tolerated)
    }

    private static func choices(
        _ choice: SenderChoice,
        _ readers: ReadSet = readers()
    ) -> Set<Set<Int>> {
        Set((0..<12).map { _ in choice.senders(among: readers) })
    }

    @Test func `the zone of the querier sends, and without one each zone in turn`() {
        #expect(Self.choices(SenderChoice(zone: "b", clock: ManualClock())) == [[2, 3]])
        for zone in ["", "elsewhere"] {
            #expect(
                Self.choices(SenderChoice(zone: zone, clock: ManualClock())) == [
                    [0, 1], [2, 3], [4, 5],
                ]
            )
        }
    }

    @Test func `a zone with an ingester that was slow or is missing does not send`() {
        let choice = SenderChoice(zone: "b", clock: ManualClock())
        choice.avoid(["3"])
        var readers = Self.readers()
        #expect(Self.choices(choice, readers) == [[0, 1], [4, 5]])
        readers.missing = [ReadSet.Missing(instance: "6", domain: 0)]
        #expect(Self.choices(choice, readers) == [[4, 5]])
    }

    @Test func `with one copy of each series all ingesters send`() {
        let choice = SenderChoice(zone: "b", clock: ManualClock())
        #expect(Self.choices(choice, Self.readers(tolerated: 0)) == [Set(0..<6)])
    }
}
