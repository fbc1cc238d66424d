import MetricsModel
import RemoteWrite
import TestSupport
import Testing
import TextFormats

@Suite struct InfluxFormatTests {
    private func read(_ text: String, _ precision: InfluxPrecision? = nil) throws -> Reading {
        try Reading(text, InfluxFormat(precision: precision, now: Reading.now))
    }

    @Test(arguments: [
        ("cpu,z=1,Host=a usage=1.5,n=-3i", ["cpu_usage{Host=a,z=1} 1.5", "cpu_n{Host=a,z=1} -3"]),
        ("m value=1e3  1700000000123456789 ", ["m{} 1000 @1700000000123"]),
        ("m a=t,b=FALSE,c=True,d=f", ["m_a{} 1", "m_b{} 0", "m_c{} 1", "m_d{} 0"]),
        ("m a=18446744073709551615u", ["m_a{} 18446744073709552000"]),
        ("m a=-9223372036854775808i", ["m_a{} -9223372036854776000"]),
        (#"disk\ io\,x,a\=b=c\ d\,e\=f read\ %=1"#, ["disk_io_x_read__{a_b=c d,e=f} 1"]),
        (#"m,p=\\host\c,q=a\\,b,r="x" v=1"#, [#"m_v{p=\\host\c,q=a\,b,r="x"} 1"#]),
        ("1m,2t=3,empty=,url=/?a=b 5m=1", ["_1m_5m{_2t=3,url=/?a=b} 1"]),
        ("温度,部屋=a 値=1", ["温度_値{部屋=a} 1"]), ("# DML\n\nm v=1", ["m_v{} 1"]),
        (#"m s="a, b=\"c\" \\",v=1"#, ["m_v{} 1"]), ("m s=\"a\nn v=2\n\",v=1", ["m_v{} 1"]),
    ])
    func `each field is a sample`(text: String, expected: [String]) throws {
        let reading = try read(text)
        #expect(reading.lines == expected && reading.reason == "")
    }

    @Test(arguments: [
        ("m", "the line has no field"), ("m,t=1", "the line has no field"),
        (",t=1 v=1", "the measurement is missing"), ("m,t v=1", "expected = after"),
        ("m,=1 v=1", "a label has no name"), ("m 1", "expected a field"),
        ("m v=1,", "expected a field"),
        ("m a=1,v=", "the value is not"), ("m v=1.5i", "the value is not"),
        ("m v=-1u", "the value is not"),
        ("m v=u", "the value is not"), ("m v=tru", "the value is not"),
        ("m v=9223372036854775808i", "the value is not"),
        ("m v=18446744073709551616u", "the value is not"),
        ("m v=1 1.5", "the timestamp is not"), ("m v=1 1 2", "expected the end"),
        ("m,a.b=1,a-b=2 v=1", "two labels"), ("m,__name__=a v=1", "two labels"),
        (#"m v=1,s="say "hi" twice""#, "the string has no closing quote"),
        (#"m s="a "b \"c\" d" e""#, "the string has no closing quote"),
        (#"m,t="a b" v=1"#, "expected a field"), (#"m v=1""#, "the value is not"),
    ])
    func `a broken line is named, and the rest is stored`(line: String, reason: String) throws {
        let reading = try read("first v=1,s=\"\r\n\"\r\n\(line)\r\nlast v=2,s=\"x\"\r\n")
        #expect(reading.lines == ["first_v{} 1", "last_v{} 2"] && reading.refusedCount == 1)
        #expect(
            reading.reason.hasPrefix("line 3,") && reading.reason.contains(reason),
            "\(reading.reason)"
        )
    }

    @Test(arguments: [
        ("m s=\"cut off\ninner v=2\n", 2), ("m s=\"cut off\ninner v=2", 2),
        ("m s=\"C:\\\"\ninner v=2\nn s=\"x\"\ninner v=3\n", 4),
        ("m s=\"say \"hi\"\ninner v=2\n\",v=1\n", 3),
        ("m s=\"cut off\nn s=\"x\ninner v=7\ny\"\n", 4),
    ])
    func `after a wrong quote, no line that may be part of the string is stored`(
        text: String,
        lineCount: Int
    ) throws {
        let reading = try read("first v=1\n" + text)
        #expect(reading.lines == ["first_v{} 1"] && reading.refusedCount == lineCount)
        #expect(reading.reason.hasPrefix("line 2, column 5: the string has no closing quote"))
        #expect(reading.reason.contains("lines 2 to \(lineCount + 1) are refused"))
    }

    @Test(arguments: [#"m,p=C:\ v=1,"#, "m,t=1,", "m\t", ""])
    func `a string is skipped even if the tags before it do not end`(start: String) throws {
        let reading = try read(start + "s=\"text\ninner v=7\nend\"\nlast,t=\"a v=1")
        #expect(reading.lines == ["last_v{t=\"a} 1"] && reading.refusedCount == 1)
    }

    /// Each point has multi-line strings that look like points, and may have a syntax error outside those strings.
    @Test(arguments: Effort.seeds(0..<200 as Range<UInt64>))
    func `a fault refuses its whole point and no other`(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        func string() -> String {
            let parts = ["\ninner v=7\n", "\\\"", "\\\\", "=", " ", ",", "#", "\r\n"]
            return "\"\(String.random(of: parts, using: &random))\""
        }
        var (text, stored, faultLines) = ("", [String](), [Int]())
        for index in 0..<6 {
            let parts: [(valid: String, faulty: String?)] = [
                ("m,t=\"a\"", "m,t"), (" v=\(index)", " v=x"), (",a=\(string())", nil),
                (",b=\"\"", ",b="), (",c=\(string())", nil), (" ", " 1.5"),
            ]
            let faulty = Int.random(in: 0..<2 * parts.count, using: &random)
            var isValid = true
            for (place, part) in parts.enumerated() {
                guard place == faulty, let fault = part.faulty else {
                    text += part.valid
                    continue
                }
                faultLines.append(1 + text.utf8.count { $0 == 0x0a })
                (text, isValid) = (text + fault, false)
            }
            if isValid { stored.append("m_v{t=\"a\"} \(index)") }
            text += Bool.random(using: &random) ? "\n" : "\r\n# inner v=7,a=\"\n"
        }
        let reading = try read(text)
        #expect(reading.lines == stored && reading.refusedCount == faultLines.count, "\(text)")
        #expect(reading.reason.hasPrefix(faultLines.first.map { "line \($0)," } ?? ""), "\(text)")
        #expect(Array(text.utf8).withUnsafeBufferPointer(InfluxFormat.startOfOpenPoint) == nil)
    }

    @Test(arguments: [
        (["n", "ns", "nanosecond", "", "auto"], "1699999200000000001"),
        (["u", "us", "µ", "microsecond", "auto"], "1699999200000001"),
        (["ms", "MS", "millisecond", "auto"], "1699999200000"),
        (["s", "second", "auto"], "1699999200"),
        (["m"], "28333320"), (["h"], "472222"),
    ])
    func `each precision has its spellings`(words: [String], time: String) throws {
        for word in words {
            let precision = try #require(InfluxPrecision(parameter: word))
            #expect(try read("m v=1 \(time)", precision).timestamps == [1_699_999_200_000])
        }
    }

    @Test(arguments: [
        ("m a=1,b=2", "m a=1,b=2", 2), ("m a=1,b=2", "m a=1", 1), ("m a=1", "m b=2,a=1", 1),
        ("m a=1", "m_a value=1", 1), ("m a=1", "m b=1", 0), ("m,t=1 a=1", "m,t=2 a=1", 0),
    ])
    func `only a second sample of a series in one millisecond is refused`(
        first: String,
        second: String,
        refused: Int
    ) throws {
        let reading = try read("\(first) 1699999200000000001\n\(second) 1699999200000000002")
        let sent = try read("\(first)\n\(second)").lines.count
        #expect(reading.refusedCount == refused && reading.lines.count == sent - refused)
    }

    @Test func `a wrong precision is named`() throws {
        #expect(InfluxPrecision(parameter: "days") == nil)
        #expect(try read("m v=1 1700000000", .nanoseconds).reason.contains("precision=s"))
        #expect(try read("m v=1 1700000000000000000", .seconds).reason.contains("precision=ns"))
        #expect(try read("m v=1 9000000000000000000", .hours).reason.contains("too large"))
    }

    @Test func `strings are counted, and not refused`() throws {
        let format = InfluxFormat(precision: nil, now: Reading.now, extraLabels: ["t": "2"])
        let reading = try Reading("m,t=1 v=1\nm a=\"x\",b=\"\"\nm c=\"1\"", format)
        #expect(reading.lines == ["m_v{t=2} 1"] && reading.refusedCount == 0)
        #expect(
            format.skippedStrings?.note
                == "string fields cannot be stored: skipped 3, the first in line 2"
        )
    }

    @Test func `a clash does not count towards the series of a request`() throws {
        var limits = WriteRequestLimits()
        limits.maximumSeries = 1
        let text = "m v=1 1700000000000000001\nm v=2 1700000000000000002"
        let reading = try Reading(
            Array(text.utf8),
            InfluxFormat(precision: nil, now: 0),
            limits: limits
        )
        #expect(reading.values == [1] && reading.refusedCount == 1)
    }

    /// The second line has a long tag and 1000 fields.
    ///
    /// Without `clashes`, each field is a different series. With it, all fields are refused because they clash with the
    /// sample of the first line.
    @Test(arguments: [false, true])
    func `tags times fields stay within the limit of a request`(clashes: Bool) throws {
        let start = "m,t=\(String(repeating: "x", count: 2000)) "
        let fields = (0..<1000).map { "f\(clashes ? 0 : $0)=1" }.joined(separator: ",")
        let line = "\(start)f0=1 1700000000000000001\n\(start)\(fields) 1700000000000000002"
        var limits = WriteRequestLimits()
        limits.maximumKeyBytes = 1 << 20
        #expect(
            throws: WriteRequestError.tooLarge(
                "labels of all series have more than 1048576 bytes in one request"
            )
        ) {
            try Reading(Array(line.utf8), InfluxFormat(precision: nil, now: 0), limits: limits)
        }
    }

    @Test func `random tags and values are read as they were written`() throws {
        var random = SeededGenerator(seed: 3)
        for _ in 0..<500 {
            let tag = String.random(
                of: ["a", " ", ",", "=", "\"", "é", "#", "\\x"],
                using: &random
            )
            let string = String.random(
                of: ["a", " ", ",", "=", "\\\"", "\\\\", "\n"],
                using: &random
            )
            let escaped = tag.map { " ,=".contains($0) ? "\\\($0)" : "\($0)" }.joined()
            let value = Double.random(using: &random)
            let reading = try read("m,t=\(escaped) s=\"\(string)\",v=\(value)\n")
            #expect(reading.labels == [["__name__": "m_v", "t": tag]], "\(reading.reason)")
            #expect(reading.values.map(\.bitPattern) == [value.bitPattern])
        }
    }
}
