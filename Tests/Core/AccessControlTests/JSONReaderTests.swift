import MetricsModel
import Testing

@testable import AccessControl

@Suite struct JSONReaderTests {
    private static func read(_ text: String) throws -> JSON {
        try JSONReader.read(Array(text.utf8))
    }

    @Test func `values are read as RFC 8259 defines them`() throws {
        let text =
            #" {"a" : [1, -2.5e1, 0, true, false, null], "b":{}, "":"\u00e9\n\ud83d\ude00\/é"} "#
        let expected = JSON.object([
            "a": .array([
                .number(1), .number(-25), .number(0), .boolean(true), .boolean(false), .null,
            ]),
            "b": .object([:]), "": .string("é\n😀/é"),
        ])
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

    @Test func `a path finds names with dots in them`() throws {
        let json = try Self.read(#"{"a":{"b":1,"c.d":{"e":2}},"a.b":3,"f.g":{"h":4},"f":{"i":5}}"#)
        for (path, value) in [("a.b", 3.0), ("a.c.d.e", 2), ("f.g.h", 4), ("f.i", 5)] {
            #expect(json.member(at: path[...]) == .number(value))
        }
        for path in ["", ".", "a.", "a.b.c", "a.c", "x"] {
            #expect(json.member(at: path[...]) == nil)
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
}
