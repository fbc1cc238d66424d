import JSONCoding
import Testing

@testable import AccessControl

@Suite struct ClaimPathTests {
    @Test func `a path finds names with dots in them`() throws {
        let json = try JSONReader.read(
            Array(#"{"a":{"b":1,"c.d":{"e":2}},"a.b":3,"f.g":{"h":4},"f":{"i":5}}"#.utf8)
        )
        for (path, value) in [("a.b", 3.0), ("a.c.d.e", 2), ("f.g.h", 4), ("f.i", 5)] {
            #expect(json.member(at: path[...])?.number == value)
        }
        for path in ["", ".", "a.", "a.b.c", "a.c", "x"] {
            #expect(json.member(at: path[...]) == nil)
        }
    }
}
