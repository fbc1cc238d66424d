import Testing

@testable import MetricsModel

@Suite struct GroupNamesTests {
    @Test(arguments: ["(?<first>a+)-(?P<second>b+)", "(?:(?<first>a+))-(?i:(?<second>B+))"])
    func `groups are named in both spellings`(pattern: String) throws {
        let expression = try RegularExpression(pattern)
        #expect(expression.captures(in: "aa-b") == ["aa-b", "aa", "b"])
        #expect(expression.groupIndex(named: "first") == 1)
        #expect(expression.groupIndex(named: "second") == 2)
        #expect(expression.pattern == pattern)
        let template = ReplacementTemplate("${second}$first", for: expression)
        #expect(template.expand(["aa-b", "aa", "b"]) == "baa")
        #expect(
            ReplacementTemplate("$01,$1,$0", for: expression).expand(["aa-b", "aa", "b"])
                == ",aa,aa-b"
        )
    }

    @Test(arguments: [
        (#"\(?<x>"#, "(<x>"), (#"[(?<x>]+"#, "(?<x>"), (#"[]([:alpha:](?<]+"#, "](?<x"),
        (#"[^](?<x>]"#, "a"), (#"[\](?<]+"#, "](?<"), (#"[[:(?<]+"#, "[:(?<"),
        (#"\Q(?<x>\E(?<n>a)"#, "(?<x>a"), (#"\Q(?<x>"#, "(?<x>"), (#"\\(?<n>a)"#, #"\a"#),
    ])
    func `the characters stay as they are where they name no group`(
        pattern: String,
        text: String
    ) throws {
        #expect(try RegularExpression(pattern).matches(text))
    }

    @Test(arguments: [("(?<n-1>a)", "(?<n-1>"), ("(?<=a)b", "(?<=a)b"), ("(?P<>a)", "(?P<>")])
    func `an invalid name is refused as it was written`(pattern: String, argument: String) {
        let expected = RegularExpressionError(code: .badNamedCapture, argument: argument)
        #expect(throws: expected) { try RegularExpression(pattern) }
    }
}
