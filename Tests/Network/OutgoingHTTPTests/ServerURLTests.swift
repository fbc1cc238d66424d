import Testing

@testable import OutgoingHTTP

@Suite struct ServerURLTests {
    @Test(arguments: [
        ("http://h", "http://h:80/prometheus"), ("HTTP://h:9009/", "http://h:9009/prometheus"),
        ("http://[::1]:9/a/b/", "http://[::1]:9/a/b"),
        ("http://[::1]", "http://[::1]:80/prometheus"),
        ("https://h", "https://h:443/prometheus"),
        ("https://me:secret@h:1/p", "https://h:1/p"),
    ])
    func `URLs are read`(text: String, expected: String) throws {
        #expect(try #require(ServerURL(text)).description == expected)
    }

    @Test(arguments: [
        "", "h:1", "http://", "http://h:0", "http://h:65536", "http://h/a b", "http://h/a?b",
        "http://h/\r\nx", "ftp://h",
    ])
    func `what is not a URL of http is refused`(text: String) { #expect(ServerURL(text) == nil) }

    @Test func `forms are escaped`() {
        #expect(ServerURL.escaped("a+b {}\n~é") == "a%2Bb%20%7B%7D%0A~%C3%A9")
    }
}
