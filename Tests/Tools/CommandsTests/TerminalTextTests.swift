import BlockInspection
import Foundation
import Testing

@testable import Commands

@Suite struct TerminalTextTests {
    @Test(arguments: [
        ("plain é → 😀", "plain é → 😀"), ("a\u{1B}[2Jb", #"a\u001b[2Jb"#),
        ("\u{0}\r\u{7F}\u{9B}", #"\u0000\u000d\u007f\u009b"#), ("a\tb\n", "a\tb\n"),
    ])
    func `control characters are escaped, and the layout stays`(text: String, shown: String) {
        #expect(TerminalText.lines(text) == shown)
    }

    @Test func `a cell of a table cannot pass for another row`() {
        let table = TextTable.text([["ID", "COMMENT"], ["a\tb", "c\nd"]])
        #expect(table == "ID        COMMENT\n" + #"a\u0009b  c\u000ad"# + "\n")
    }

    @Test func `escaped JSON has the same value`() throws {
        let json = TerminalText.lines("[\"a\u{7F}\u{9B}\"]")
        #expect(try JSONDecoder().decode([String].self, from: Data(json.utf8)) == ["a\u{7F}\u{9B}"])
    }
}
