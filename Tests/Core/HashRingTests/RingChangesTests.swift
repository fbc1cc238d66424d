import HashRing
import TestSupport
import Testing

@Suite struct RingChangesTests {
    private static let request = RingChanges.Request(heartbeatAge: 15_000, registeredAge: 15_000)

    private static func member(_ number: Int, registeredAge: Int64 = 100_000) -> RingMember {
        var member = RingMember(
            instance: "ingester-\(number)",
            address: "",
            state: .active,
            tokens: [UInt32(number)],
            epoch: 1,
            unstoredAge: 0
        )
        member.registeredAge = registeredAge
        return member
    }

    /// One poll, five seconds after the last.
    private static func poll(
        _ rows: [RingMember],
        _ copy: [RingMember]
    ) -> (RingChanges, [RingMember]?) {
        var request = request
        request.instances = copy.filter { !request.isSteady($0) }.map(\.instance)
        let changes = RingChanges(of: rows, for: request)
        return (changes, changes.apply(to: copy, request, elapsed: 5000))
    }

    @Test func `of a thousand members only those that have changed are read`() {
        var rows = (0..<1000).map { Self.member($0) }
        let copy = rows
        #expect(Self.poll(rows, copy).0.members.isEmpty)
        rows[7].state = .leaving
        rows.append(Self.member(1000, registeredAge: 0))
        let (changes, found) = Self.poll(rows, copy)
        #expect(changes.members.count == 2 && found?.count == 1001)
    }

    @Test(arguments: 1...20 as ClosedRange<UInt64>)
    func `a copy follows the ring, and never says that more is stored`(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        var rows = (0..<8).map { Self.member($0) }
        var copy = rows
        var wholeReads = 0
        for turn in 8..<200 {
            for index in rows.indices {
                let isSilent = rows[index].heartbeatAge > 5000 && .random(using: &random)
                rows[index].heartbeatAge =
                    isSilent
                    ? rows[index].heartbeatAge + 5000 : .random(in: 0...6000, using: &random)
                rows[index].registeredAge = rows[index].registeredAge.map { $0 + 5000 }
                rows[index].unstoredAge = rows[index].unstoredAge.map { $0 + 5000 }
            }
            for _ in 0..<2 {
                let index = Int.random(in: rows.indices, using: &random)
                switch Int.random(in: 0..<16, using: &random) {
                case 0: rows.append(Self.member(turn + 1000 * rows.count, registeredAge: 0))
                case 1 where rows.count > 3: rows.remove(at: index)
                case 2:
                    (rows[index].epoch, rows[index].address) = (rows[index].epoch + 1, "\(turn)")
                case 3: rows[index].state = .readOnly
                case 4: rows[index].gap = LogGap(startAge: 2, endAge: 1)
                case 5...9:
                    (rows[index].state, rows[index].gap, rows[index].stalled) = (.active, nil, nil)
                case 10:
                    rows[index].stalled = StalledFlushes(tenants: ["t"], othersUnstoredAge: 0)
                default: rows[index].unstoredAge = 0
                }
            }
            rows.sort { $0.instance < $1.instance }
            let found = Self.poll(rows, copy).1
            if found == nil { wholeReads += 1 }
            copy = found ?? rows
            #expect(copy.count == rows.count)
            #expect(
                zip(copy, rows).allSatisfy {
                    $0.isPlaced(as: $1) && $0.gap == $1.gap && $0.stalled == $1.stalled
                        && $0.unstoredAge ?? 0 >= $1.unstoredAge ?? 0
                        && ($0.heartbeatAge > 15_000) == ($1.heartbeatAge > 15_000)
                }
            )
            #expect(copy.compactMap(\.unstoredAge).max() == rows.compactMap(\.unstoredAge).max())
        }
        #expect(wholeReads < 80)
    }
}
