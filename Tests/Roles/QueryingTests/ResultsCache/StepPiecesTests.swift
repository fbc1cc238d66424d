import Testing

@testable import Querying

@Suite struct StepPiecesTests {
    private static let hour: Int64 = 3_600_000

    @Test(
        arguments: [
            // Hours since midnight of some day.
            (start: 12, end: 60, step: 1, expected: ["12-24", "25-48!", "49-60"]),
            (0, 48, 12, ["0-0", "12-24!", "36-48!"]),
            (2, 48, 1, ["2-24", "25-48!"]),
            (5, 100, 7, ["5-19!", "26-47!", "54-68!", "75-96!"]),
            (-30, 3, 6, ["-30--24", "-18-0!"]),
            (2, 47, 1, []), (0, 24 * 500, 1, []), (0, 100, 13, []), (3, 3, 1, []),
        ] as [(Int64, Int64, Int64, [String])]
    )
    func `steps are divided after midnight`(
        start: Int64,
        end: Int64,
        step: Int64,
        expected: [String]
    ) {
        let days = StepPieces.days(
            start: start * Self.hour,
            end: end * Self.hour,
            step: step * Self.hour
        )
        #expect(Self.texts(days, unit: Self.hour) == expected)
    }

    @Test(
        arguments: [
            // Minutes since midnight of some day.
            (start: 3, end: 64, step: 1, count: 13, first: "3-5", second: "6-10!"),
            (7, 367, 1, 25, "7-15", "16-30!"), (0, 1440, 2, 25, "0-0", "2-60!"),
            (10, 10_090, 10, 22, "10-480!", "490-960!"),
            (0, 43_200, 60, 31, "0-0", "60-1440!"), (0, 59, 1, 0, "", ""),
            (0, 43_200, 1440, 0, "", ""),
            // Neither start is a multiple of the step. The first query is not cached. The second one is, because its
            // offset of 30 minutes could be that of a time zone.
            (7, 367, 2, 0, "", ""), (30, 43_230, 60, 31, "30-1410!", "1470-2850!"),
        ] as [(Int64, Int64, Int64, Int, String, String)]
    )
    func `kept pieces are as short as the range allows`(
        start: Int64,
        end: Int64,
        step: Int64,
        count: Int,
        first: String,
        second: String
    ) {
        let unit: Int64 = 60_000
        let pieces = StepPieces.cached(start: start * unit, end: end * unit, step: step * unit)
        let found = Self.texts(pieces, unit: unit)
        #expect(found.count == count)
        #expect(Array(found.prefix(2)) == [first, second].filter { !$0.isEmpty })
    }

    @Test func `a piece knows all steps between its borders`() {
        let hour = Self.hour
        let pieces = StepPieces.days(start: 15 * hour, end: 70 * hour, step: 5 * hour)?.pieces
        #expect(
            pieces?.map(\.whole) == [
                5 * hour...20 * hour, 25 * hour...45 * hour, 50 * hour...70 * hour,
            ]
        )
    }

    private static func texts(_ pieces: StepPieces?, unit: Int64) -> [String] {
        (pieces?.pieces ?? []).map {
            "\($0.steps.lowerBound / unit)-\($0.steps.upperBound / unit)" + ($0.isWhole ? "!" : "")
        }
    }

    @Test func `times at the limits of 64 bits are not divided`() {
        #expect(StepPieces.shortestLength(start: .min, end: .max, step: 1, reach: 0) == nil)
        for divide in [{ StepPieces.days(start: $0, end: $1, step: $2) }, StepPieces.cached] {
            #expect(divide(.min, .max, 1) == nil)
            #expect(divide(.max - 1, .max, Self.hour) == nil)
        }
    }
}
