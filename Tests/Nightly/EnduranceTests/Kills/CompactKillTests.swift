import ProcessSupport
import TestSupport
import Testing

extension EnduranceTests {
    /// `engram compact` that is killed again and again.
    @Suite(.timeLimit(.minutes(10))) struct CompactKillTests {}
}

extension EnduranceTests.CompactKillTests {
    private static let days = 3

    @Test(.timeLimit(.minutes(4)))
    func `kill -9 of engram compact at any moment changes no answer`() throws {
        var random = SeededGenerator(seed: 9)
        let engram = try EngramProcess.single(["--compactor-interval", "24h"])
        for day in 0..<Self.days { try OldDays.write(day: day, to: engram) }
        try engram.flush()
        let expected = try answers(of: engram)
        #expect(expected.first?.count == OldDays.seriesCount / 10)
        #expect(expected.first?.first?.values?.count == Self.days * OldDays.samplesPerDay)
        try #require(try engram.stop() == 0)

        var killed = 0
        for round in 0..<15 {
            let compact = try engram.compact()
            sleepSeconds(Double.random(in: 0.02...0.6, using: &random))
            if compact.isRunning { killed += 1 }
            compact.killNow()
            guard round % 5 == 4 else { continue }
            try engram.start()
            #expect(try answers(of: engram) == expected, "round \(round)")
            try #require(try engram.stop() == 0)
        }
        #expect(killed > 0)

        // The leases of a killed process end after a while.
        try eventually(within: 90, "the end of all merges") {
            let status = try engram.compact().exitStatus(within: 60)
            try #require(status == 0, "\(engram.folder.tail(of: "compact"))")
            return engram.folder.tail(of: "compact").split(separator: "\n").last?
                .hasPrefix("0 merges, 0 blocks kept") == true
        }
        try engram.start()
        #expect(try answers(of: engram) == expected)
        let status = try engram.send(.get("/compactor/status"))
        #expect(status.status == 200)
        #expect(status.text.contains("\"queue_days\":0"), "\(status.text)")
        try engram.flush()
    }

    private func answers(of engram: EngramProcess) throws -> [[QueryAnswer.Series]] {
        let end = OldDays.start + Int64(Self.days) * 86_400_000
        let client = engram.queries()
        return [
            try client.samples("compacted{series=~\".*7\"}", OldDays.start...end),
            try client.range("sum by (half) (rate(compacted[1h]))", OldDays.start...end, step: 900),
        ]
    }
}
