import RemoteWrite
import Testing
import TextFormats

/// Variations that occur in real request bodies, in both the Influx and the Prometheus text format.
@Suite struct TextBodyTests {
    private func read(_ body: [UInt8], isInflux: Bool) throws -> Reading {
        isInflux
            ? try Reading(body, InfluxFormat(precision: nil, now: Reading.now))
            : try Reading(body, MetricsTextFormat(dialect: nil, now: Reading.now))
    }

    @Test(arguments: [false, true])
    func `encodings and line ends make no difference`(isInflux: Bool) throws {
        let lines = isInflux ? ["a,x=é value=1", "b value=2"] : [#"a{x="é"} 1"#, "b 2"]
        let texts = [
            lines.joined(separator: "\n"), lines.map { " \t\($0) \r\n\r\n" }.joined(),
            lines.map { "\u{feff}\($0)\r\n" }.joined(),
        ]
        for text in texts {
            let little = text.utf16.flatMap { [UInt8($0 & 0xff), UInt8($0 >> 8)] }
            let big = text.utf16.flatMap { [UInt8($0 >> 8), UInt8($0 & 0xff)] }
            for body in [Array(text.utf8), little, big] {
                let reading = try read(body, isInflux: isInflux)
                #expect(reading.lines == ["a{x=é} 1", "b{} 2"] && reading.refusedCount == 0)
            }
        }
    }

    @Test(arguments: [false, true])
    func `the cause of an unreadable body is named`(isInflux: Bool) throws {
        func reason(_ text: String) throws -> String {
            try read(Array(text.utf8), isInflux: isInflux).reason
        }
        for text in ["", "# EOF", "# nothing\n"] { #expect(try reason(text).isEmpty) }
        #expect(try reason("# HELP a Apples.# TYPE a gaugea 1").contains("--data-binary"))
        #expect(try reason(isInflux ? "a x=1b x=2" : "a 1b 2").contains("--data-binary"))
        let latin1 = (isInflux ? "a,x=é y=1\n" : "a{x=\"é\"} 1\n").unicodeScalars.map {
            UInt8($0.value)
        }
        #expect(try read(latin1, isInflux: isInflux).reason.contains("not UTF-8"))
        #expect(
            throws: WriteRequestError.malformed(
                "the body is compressed; send it with Content-Encoding: gzip"
            )
        ) {
            try read([0x1f, 0x8b, 8, 0], isInflux: isInflux)
        }
    }
}
