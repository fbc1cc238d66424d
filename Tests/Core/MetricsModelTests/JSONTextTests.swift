import MetricsModel
import Testing

@Suite struct JSONTextTests {
    @Test(arguments: [
        ("", #""""#), ("größe 😀", #""größe 😀""#), (#"a"b\c"#, #""a\"b\\c""#),
        ("\n\r\t", #""\n\r\t""#), ("\u{0}\u{1f}", #""\u0000\u001f""#), ("\u{7f}<", "\"\u{7f}<\""),
    ])
    func `a JSON string reads as the text`(text: String, json: String) {
        #expect(text.jsonQuoted() == json)
    }

    @Test func `further characters are escaped on demand`() {
        #expect("a<😀".jsonQuoted { $0 != "a" } == #""a\u003c\ud83d\ude00""#)
    }
}
