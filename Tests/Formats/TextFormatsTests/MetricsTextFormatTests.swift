import MetricsModel
import RemoteWrite
import Testing
import TextFormats

@Suite struct MetricsTextFormatTests {
    private func read(
        _ text: String,
        as dialect: MetricsDialect? = nil,
        adding extra: Labels = .empty
    ) throws -> Reading {
        try Reading(text, MetricsTextFormat(dialect: dialect, now: Reading.now, extraLabels: extra))
    }

    @Test(arguments: [
        ("a 1", "a{} 1"), ("a:b{} -1.5e3", "a:b{} -1500"), ("a{x=\"1\"}2", "a{x=1} 2"),
        ("\t a { z = \"1\" , B=\"2\", }\t3  1700000000123 ", "a{B=2,z=1} 3 @1700000000123"),
        (#"a{x="",y="}, #"} +Inf"#, "a{y=}, #} +Inf"), ("a -inf", "a{} -Inf"), ("a NaN", "a{} NaN"),
        (#"a{x="\\n\"\n\t"} 1"#, "a{x=\\n\"\n\\t} 1"), (#"{"a.b","c d"="é"} 1"#, "a.b{c d=é} 1"),
        (#"{x="1", __name__="a"} 1"#, "a{x=1} 1"), ("a_created 1.7e9", "a_created{} 1700000000"),
        ("a 1 1700000000\n# EOF", "a{} 1 @1700000000000"),
        ("a 1 1700000000.1239\r\n# EOF\r\n\r\n", "a{} 1 @1700000000123"),
        ("a 1 1.7000000005e9\n# EOF\n", "a{} 1 @1700000000500"),
    ])
    func `a line is one sample`(text: String, expected: String) throws {
        let reading = try read(text)
        #expect(reading.lines == [expected] && reading.reason == "")
    }

    @Test(arguments: [
        ("a", "2: the value is missing"), ("a 1,5", "3: the value is not a number"),
        ("a 0x10", "3: the value is not"), ("a 1e999", "3: the value is not"),
        ("1a 1", "1: the name begins with a digit"), ("a.b 1", "2: a name with this character"),
        ("a{x=1} 1", "5: the value of a label must be in double quotes"),
        (#"a{x="1} 1"#, "6: the closing quote is missing"), (#"a{x="\"#, "6: the closing quote"),
        (#"a{x="1" y="2"} 1"#, "9: expected , or }"), ("a{x} 1", "4: expected ="),
        ("a{", "3: expected the name"), (#"a{""="1"} 1"#, "3: a label has no name"),
        (#"a{x="1",x="2"} 1"#, "1: two labels"), (#"a{"b"} 1"#, "1: two labels"),
        (#"{x="1"} 1"#, "1: the metric has no name"), ("a 1 x", "5: the timestamp is not"),
        ("a 1 1700000000", "5: the timestamp is in seconds"),
        ("a 1 1700000000.5", "5: the timestamp is in seconds"),
        ("a 1 1700000000000000000", "5: the timestamp is in micro- or nanoseconds"),
        ("a 1 1700000000000 2", "19: expected the end"), ("a 1 # note", "7: expected the {"),
        ("# TYPE a number", "10: the type is not"),
        ("# HELP", "7: the name of the metric is missing"),
    ])
    func `a broken line is named, and the rest is stored`(line: String, reason: String) throws {
        let reading = try read("first 1\r\n\r\n\(line)\r\nlast 2")
        #expect(reading.lines == ["first{} 1", "last{} 2"] && reading.refusedCount == 1)
        #expect(reading.reason.hasPrefix("line 3, column " + reason), "\(reading.reason)")
        #expect(reading.reason.hasSuffix("`\(line)`"), "\(reading.reason)")
    }

    @Test func `milliseconds in OpenMetrics are named`() throws {
        #expect(try read("a 1 1700000000000\n# EOF").reason.contains("is in milliseconds"))
        #expect(try read("a 1 1700000000", as: .openMetrics).timestamps == [1_700_000_000_000])
    }

    @Test func `a series that begins like the one before it is another`() throws {
        let reading = try read(
            "a 1\na 2\nab 3\na 4\na {x=\"1\"} 5\na {x=\"1\"} x\na {x=\"1\"} 6\nb x\nb 7"
        )
        #expect(
            reading.lines == ["a{} 1", "a{} 2", "ab{} 3", "a{} 4", "a{x=1} 5", "a{x=1} 6", "b{} 7"]
        )
    }

    @Test func `descriptions become metadata`() throws {
        let reading = try read(
            #"""
            # HELP a_seconds Time\nin C:\\.
            # UNIT a_seconds seconds
            # TYPE a_seconds Gauge
            a_seconds 1
            # a comment
            # TYPE "b.c" untyped
            # HELP d
            """#
        )
        #expect(
            reading.metadata == [
                MetricMetadata(
                    name: "a_seconds",
                    kind: .gauge,
                    help: "Time\nin C:\\.",
                    unit: "seconds"
                ),
                MetricMetadata(name: "b.c", kind: .unknown),
                MetricMetadata(name: "d", kind: .unknown),
            ]
        )
    }

    @Test func `exemplars and starts are read`() throws {
        let reading = try read(
            """
            a_total 1 # {trace="x"} 0.5
            a_total 2 1700000002 st@1700000000.5 # {z="1",b="2"} 7 1700000001.25
            # EOF
            """
        )
        #expect(reading.starts == [0, 1_700_000_000_500])
        #expect(
            reading.exemplars == [
                Exemplar(labels: ["trace": "x"], timestamp: Reading.now, value: 0.5),
                Exemplar(labels: ["b": "2", "z": "1"], timestamp: 1_700_000_001_250, value: 7),
            ]
        )
    }

    @Test(arguments: [
        ("1", "1.0"), ("1.0", "1.0"), ("0.50", "0.5"), (".5", "0.5"), ("5.", "5.0"),
        ("010", "10.0"),
        ("0", "0.0"), ("-0", "0.0"), ("-1", "-1.0"), ("1e3", "1000.0"), ("1000000", "1e+06"),
        ("0.00001", "1e-05"), ("0.025", "0.025"), ("inf", "+Inf"), ("+Inf", "+Inf"), ("few", "few"),
    ])
    func `bounds of histograms and summaries are normalised`(bound: String, expected: String) throws
    {
        let labels = "{le=\"\(bound)\",quantile=\"\(bound)\"} 1\n"
        let reading = try read(
            "a\(labels)# TYPE a histogram\na\(labels)# TYPE b summary\nb\(labels)# TYPE c gauge\nc\(labels)"
        )
        #expect(reading.labels.map { $0.value(of: "le") } == [bound, expected, bound, bound])
        #expect(reading.labels.map { $0.value(of: "quantile") } == [bound, bound, expected, bound])
    }

    @Test func `extra labels replace those of a line`() throws {
        let reading = try read(
            #"a{b="1",job="x",z="2"} 1"#,
            adding: ["A": "3", "job": "y", "zz": "4"]
        )
        #expect(reading.lines == ["a{A=3,b=1,job=y,z=2,zz=4} 1"])
    }

    @Test func `long labels with escapes stay whole, and too many are refused`() throws {
        let pairs = (0..<50).map { ("l\(99 - $0)", String(repeating: "\"", count: 10 * $0 + 1)) }
        let text = pairs.map { "\($0)=\(MetricsSyntax.quoted($1))" }.joined(separator: ",")
        #expect(try read("a{\(text)} 1").labels == [Labels(pairs + [("__name__", "a")])])
        let many = (0..<5000).map { "l\($0)=\"1\"" }.joined(separator: ",")
        let reason = try read("a{\(many)} 1\n").reason
        #expect(reason.contains("too many labels") && reason.count < 200)
    }
}
