import Testing

@testable import QueryClient

@Suite struct SeriesServerTests {
    @Test(arguments: [
        (
            "timestamp 1 is out of order (sample-too-old), series {a=\"the rest is stored: x 1\"}; "
                + "refused 4 of 9, the rest is stored: sample-too-old 3, new-value-for-timestamp 1",
            ["sample-too-old": 3, "new-value-for-timestamp": 1]
        ),
        ("malformed write request: no snappy", [:]), ("", [:]),
    ])
    func `refusals are read from the server's text`(text: String, counts: [String: Int]) {
        #expect(SeriesServer.refusals(in: text) == counts)
    }
}
