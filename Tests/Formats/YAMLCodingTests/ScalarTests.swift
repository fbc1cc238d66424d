import Testing
import YAMLCoding

@Suite struct ScalarTests {
    private func scalar(_ text: String) throws -> YAMLNode {
        try #require(try YAMLReader.document(in: "- " + text)?.sequence?.first)
    }

    @Test(arguments: ["", "~", "null", "Null", "NULL", "!!null ''"])
    func `null is the empty text`(text: String) throws {
        let node = try scalar(text)
        #expect(node.isNull && node.text == "" && node.boolean == nil && node.number == nil)
    }

    @Test(arguments: ["'null'", "\"null\"", "!!str null", "|-\n  null"])
    func `null in quotes is a text`(text: String) throws {
        let node = try scalar(text)
        #expect(!node.isNull && node.text == "null")
    }

    @Test(
        arguments: [
            ("yes", true), ("Y", true), ("on", true), ("TRUE", true), ("no", false), ("n", false),
            ("Off", false), ("false", false), ("1", nil), ("maybe", nil),
        ] as [(String, Bool?)]
    )
    func `yes and no are flags, and stay texts for a field that takes one`(
        text: String,
        flag: Bool?
    ) throws {
        #expect(try scalar(text).boolean == flag && scalar(text).text == text)
    }

    @Test(
        arguments: [
            ("1_500_000", 1_500_000), ("+7", 7), ("-0x1F", -31), ("0o17", 15), ("0b11", 3),
            ("010", 10),
            ("_1", nil), ("0x", nil), ("0x-1", nil), ("--1", nil), ("1.5", nil), ("1h", nil),
            ("9_223_372_036_854_775_808", nil),
        ] as [(String, Int?)]
    )
    func `whole numbers may have underscores and a base`(text: String, integer: Int?) throws {
        #expect(try scalar(text).integer == integer)
    }

    @Test func `numbers may have fractions, exponents and no end`() throws {
        let numbers = try ["1_000.5", "1e6", ".inf", "-.Inf", "+Inf", "0x10", "x"].map {
            try scalar($0).number
        }
        #expect(numbers == [1000.5, 1e6, .infinity, -.infinity, .infinity, 16, nil])
        #expect(try scalar(".NaN").number?.isNaN == true)
    }
}
