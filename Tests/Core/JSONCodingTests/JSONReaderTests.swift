import AccessControl
import MetricsModel
import Testing

@testable import JSONCoding

@Suite struct JSONReaderTests {
    private static func read(_ text: String) throws -> JSON {
        try JSONReader.read(Array(text.utf8))
    }

    @Test func `values are read as RFC 8259 defines them`() throws {
        let text =
            #" {"a" : [1, -2.5e1, 0, true, false, null], "b":{}, "":"\u00e9\n\ud83d\ude00\/é"} "#
        let list = JSON.array([
            .integer(1), .integer(-25), .integer(0), .boolean(true), .boolean(false), .null,
        ])
        let expected: JSON = ["a": list, "b": JSON.object([]), "": "é\n😀/é"]
        #expect(try Self.read(text) == expected)
    }

    @Test(arguments: [
        "", " ", "{", "[1,]", "[1 2]", #"{"a":1,}"#, #"{"a"}"#, "{a:1}", "01", "1.", ".5", "+1",
        "1e",
        "1e999", "NaN", "tru", "nulls", #""a"#, #""\x""#, #""\u12""#, #""\u+123""#, #""\ud800""#,
        #""\ud800\u0041""#, #""\udc00""#, "\"\n\"", "1 1", #"{"a":1,"a":1}"#, "'a'", "//\n1",
    ])
    func `anything else is refused`(text: String) {
        #expect(throws: JSONReader.Failure.self) { try Self.read(text) }
    }

    @Test func `bytes that are not UTF-8, and deep nesting, are refused`() throws {
        #expect(throws: JSONReader.Failure(offset: 3)) { try JSONReader.read([0x22, 0xFF, 0x22]) }
        func nested(_ depth: Int) -> String {
            String(repeating: "[", count: depth) + String(repeating: "]", count: depth)
        }
        let depth = JSONReader.maximumDepth
        #expect(try Self.read(nested(depth + 1)) != .null)
        for depth in [depth + 2, 100_000] {
            #expect(throws: JSONReader.Failure.self) { try Self.read(nested(depth)) }
        }
    }

    @Test func `Base64 is only read as an encoder writes it`() {
        for (text, bytes) in [("", []), ("AA", [0]), ("_-8", [0xFF, 0xEF]), ("AQID", [1, 2, 3])]
            as [(String, [UInt8])]
        {
            #expect(Base64URL.decode(text.utf8) == bytes)
        }
        for text in ["A", "AB", "AA==", "AAB", "+/8", "AQ ID", "AQI\n", "é", "AAAAA"] {
            #expect(Base64URL.decode(text.utf8) == nil, "\(text)")
        }
    }

    @Test func `numbers keep their value`() throws {
        #expect(try Self.read("9007199254740993") == .integer(9_007_199_254_740_993))
        #expect(try Self.read("1e6") == .integer(1_000_000))
        #expect(try Self.read("1.5") == .number(1.5))
        #expect(try Self.read("1e30") == .number(1e30))
    }

    @Test func `a lenient reader takes a byte order mark, and the first of two members`() throws {
        let bytes = Array("\u{FEFF}{\"a\":1,\"a\":2}".utf8)
        #expect(try JSONReader.read(bytes, isLenient: true) == ["a": 1])
    }

    @Test func `a lenient reader takes a last comma, and UTF-16`() throws {
        let text = #"{"a":[1,2, ],}"#
        for bytes in [
            Array(text.utf8), text.utf8.flatMap { [$0, 0] }, text.utf8.flatMap { [0, $0] },
        ] {
            #expect(try JSONReader.read(bytes, isLenient: true) == ["a": [1, 2]])
        }
        for text in ["[,]", "{,}", "[1,,]", "\0"] {
            #expect(throws: JSONReader.Failure.self) {
                try JSONReader.read(Array(text.utf8), isLenient: true)
            }
        }
    }

    @Test func `written members keep their order and bytes, and nil is left out`() throws {
        let json: JSON = ["z": [1, 2], "absent": nil, "\u{e9}": "<\"\n", "e\u{301}": JSON.null]
        let text = json.text { $0 == "<" }
        #expect(
            Array(text.utf8)
                == Array("{\"z\":[1,2],\"\u{e9}\":\"\\u003c\\\"\\n\",\"e\u{301}\":null}".utf8)
        )
        #expect(try Self.read(text) == json)
        #expect(
            json.sorted.members.map(\.value) == [
                .null, .array([.integer(1), .integer(2)]), .string("<\"\n"),
            ]
        )
    }
}
