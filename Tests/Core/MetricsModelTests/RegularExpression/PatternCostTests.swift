import Testing

@testable import MetricsModel

@Suite struct PatternCostTests {
    private static func times(_ count: Int, _ text: String) -> String {
        String(repeating: text, count: count)
    }

    @Test(arguments: [
        (100, "a{0,1000}"), (10_000, "\\pL"), (10_000, "[\\p{Greek}x]"), (5000, "a?"),
        (5000, "(?:b*c*)"),
        (50, "(?:a{0,30}|b{0,30}){30}"), (100_000, "a{1000}"), (300_000, "(a)"),
        (5, "[[:alpha:]]{0,1000}"),
    ])
    func `a pattern that takes long or much memory to compile is refused before`(
        count: Int,
        text: String
    ) {
        let pattern = Self.times(count, text)
        #expect(!PatternCost(pattern).isAcceptable)
        let error = #expect(throws: RegularExpressionError.self) { try RegularExpression(pattern) }
        #expect(error?.code == .patternTooLarge)
    }

    @Test(
        arguments: [
            "a{0,1000}", "\\pL{1,200}", "[0-9a-f]{32}", "(\\d{1,3}\\.){3}\\d{1,3}(:\\d+)?",
            ".*1.{900}x.*",
            "(?i)[^\\x{100}-\\x{2000}]{100}", times(5000, "\\?[?*]\\Q?*\\E"),
            times(3000, "a{,1000}"),
            (0..<40_000).map { "pod-\($0)-abcdefgh" }.joined(separator: "|"),
            (0..<5000).map { "service-\($0)-.*-[a-z]+.*" }.joined(separator: "|"),
        ].enumerated().map { Numbered(number: $0, pattern: $1) }
    )
    func `patterns of real use, and signs that only look like repetitions, compile`(
        one: Numbered
    ) throws {
        #expect(try RegularExpression(one.pattern).instructionCount > 0)
    }

    /// Keeps a long pattern out of the name of its test.
    struct Numbered: CustomTestStringConvertible {
        let number: Int
        let pattern: String

        var testDescription: String { "pattern \(number)" }
    }

    @Test
    func `a restricted matcher passes the values that were tested, and an interrupted one none`()
        throws
    {
        let matcher = try LabelMatcher(name: "a", operation: .notMatches, value: "[0-9]")
        let known = Array("x".utf8).withUnsafeBufferPointer(LabelMatcher.hash)
        let restricted = matcher.restricted(to: [known])
        #expect(["", "x", "y", "1"].map(restricted.matches) == [true, true, false, false])
        #expect(matcher.interruptible { false }.matches("x"))
        #expect(!matcher.interruptible { true }.matches("x"))
    }

    @Test func `cheap matchers are interrupted only in a long selector`() throws {
        let cheap = [
            LabelMatcher(name: "a", equals: "1"),
            try LabelMatcher(name: "a", operation: .notEqual, value: "x"),
            try LabelMatcher(name: "a", operation: .matches, value: "1.*"),
            try LabelMatcher(name: "a", operation: .notMatches, value: ".*x.*"),
        ]
        let costly = try LabelMatcher(name: "a", operation: .matches, value: "[0-9]+")
        func passingCount(_ matchers: [LabelMatcher], isOver: Bool) -> Int {
            let changed = matchers.interruptibleIfSlow { isOver }
            return changed.filter { $0.matches("1") }.count
        }
        let short = cheap + cheap
        let (mixed, long) = (cheap + [costly], short + cheap)
        #expect(passingCount(short, isOver: true) == 8)
        #expect(passingCount(mixed, isOver: true) == 4)
        #expect(passingCount(long, isOver: true) == 0)
        #expect(passingCount(long, isOver: false) == 12)
    }
}
