import CZstd
import Foundation
import MetricsModel
import TestSupport
import Testing
import TextFormats

@testable import Importing

@Suite final class FileSourceTests {
    /// The description, series and events that reading an import source has produced.
    private struct Content {
        var description = ""
        var series: [SourceSeries] = []
        var events: [ImportContext.Event] = []

        /// Each float sample as `name value @seconds`, followed by ` since seconds` if it has a start timestamp.
        ///
        /// The seconds are counted from ``origin``.
        var samples: [String] {
            series.flatMap { series in
                series.samples.timestamps.indices.map { index in
                    let starts = series.samples.startTimestamps
                    let start = starts.isEmpty ? 0 : starts[index]
                    return "\(series.labels.name) \(FloatText.api(series.samples.values[index]))"
                        + " @\(series.samples.timestamps[index] / 1000 - origin)"
                        + (start == 0 ? "" : " since \(start / 1000 - origin)")
                }
            }.sorted()
        }

        var failures: [String] {
            events.compactMap { if case .failure(let text) = $0 { text } else { nil } }
        }
    }

    private static let origin: Int64 = 1_700_000_000
    private let folder = FileManager.default.temporaryDirectory.appending(
        path: "engram-test-\(UUID())"
    )
    private var file: URL { folder.appending(path: "file") }

    init() throws {
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    }

    deinit { try? FileManager.default.removeItem(at: folder) }

    private func read(_ bytes: some Sequence<UInt8>, bufferSize: Int = 64) throws -> Content {
        try Data(bytes).write(to: file)
        let source = try #require(try FileSource(path: file.path, bufferSize: bufferSize))
        var content = Content(description: source.description)
        let context = ImportContext(temporaryDirectory: folder.path) { event in
            if case .progress = event { return }
            content.events.append(event)
        }
        for day in try source.days(for: context) {
            try source.read(day, for: context) { content.series.append($0) }
        }
        return content
    }

    /// A frame as the program `zstd` writes it to a pipe: with a checksum, and without the size.
    private static func zstdFrame(_ bytes: [UInt8]) -> Data {
        let context = ZSTD_createCCtx()
        defer { ZSTD_freeCCtx(context) }
        ZSTD_CCtx_setParameter(context, ZSTD_c_checksumFlag, 1)
        ZSTD_CCtx_setParameter(context, ZSTD_c_contentSizeFlag, 0)
        var frame = [UInt8](repeating: 0, count: ZSTD_compressBound(bytes.count))
        let size = ZSTD_compress2(context, &frame, frame.count, bytes, bytes.count)
        return Data(frame.prefix(size))
    }

    private func compressed(_ text: String, by program: String) throws -> Data {
        if program == "zstd" { return Self.zstdFrame(Array(text.utf8)) }
        try Data(text.utf8).write(to: file)
        try Command.run(["sh", "-c", #"$1 < "$0" > "$0.packed""#, file.path, program])
        return try Data(contentsOf: file.appendingPathExtension("packed"))
    }

    @Test(arguments: [
        "# DDL\nCREATE DATABASE d\na value=1 1700000000000000000\na value=5\r\na value=2i 1700090000\n",
        [(1_700_000_000, 1), (0, 5), (1_700_090_000, 2)].map { (time: Int, value: Int) in
            """
            {"resourceMetrics":[{"scopeMetrics":[{"metrics":[{"name":"a","gauge":{"dataPoints":\
            [{"timeUnixNano":\(time * 1_000_000_000),"asInt":\(value)}]}}]}]}]}\r\n\n\n
            """
        }.joined(),
    ])
    func `Influx lines and OTLP are read, and a sample without a time is named`(text: String) throws
    {
        let content = try read(text.utf8)
        #expect(content.samples == ["a 1 @0", "a 2 @90000"])
        #expect(content.failures.map { $0.contains("line 4") } == [true], "\(content.failures)")
    }

    @Test(arguments: ["", "# DDL\nCREATE DATABASE d\n# DML\n"], ["x\ny", "x\nstatus 500\ny"])
    func `an Influx file is recognised if its first point has a line break in a string`(
        header: String,
        string: String
    ) throws {
        let text = header + "a note=\"\(string)\",value=1 1700000000000000000\n"
        let content = try read(text.utf8, bufferSize: 4096)
        #expect(content.description == "a file of Influx lines")
        #expect(content.samples == ["a 1 @0"])
        #expect(content.failures.isEmpty, "\(content.failures)")
    }

    @Test(arguments: [
        ("a,t s=\"x\nstatus 500 1700000000\ny\" 1700000000\n", 1),
        ("a s=\"x\nCREATE DATABASE d\" 1700000000\na s=\"\nb value=7 1700000000\n\"\n", 0),
    ])
    func `no line of an Influx string is taken for a sample or a statement`(
        start: String,
        failureCount: Int
    ) throws {
        let content = try read((start + "a value=1 1700000000\n").utf8, bufferSize: 4096)
        #expect(content.samples == ["a 1 @0"])
        #expect(content.failures.count == failureCount, "\(content.failures)")
    }

    /// The file is several batches long, and nearly all of its line ends are inside strings that look like points.
    @Test(arguments: Effort.seeds(0..<3 as Range<UInt64>))
    func `an Influx point with line breaks in a string is not cut between batches`(
        seed: UInt64
    )
        throws
    {
        var random = SeededGenerator(seed: seed)
        let inner = "\nb value=7 \(Self.origin)"
        let points = (0..<20).map { second in
            let count = second == 10 ? 15_000 : Int.random(in: 0..<4000, using: &random)
            let string = String(repeating: inner, count: count)
            return "a note=\"\(string)\n\",value=1 \(Self.origin + Int64(second))\n"
        }.joined()
        let text = "a value=1 \(Self.origin + 20)\n" + points + "a value=5\n"
        let content = try read(text.utf8, bufferSize: 4096)
        #expect(content.samples == (0...20).map { "a 1 @\($0)" }.sorted())
        let last = "line \(text.utf8.count { $0 == 0x0a }) has no timestamp"
        #expect(content.failures.map { $0.contains(last) } == [true], "\(content.failures)")
    }

    @Test(arguments: ["", "y\" 1700000002"])
    func `the lines of an Influx string that is cut off are not stored`(end: String) throws {
        let text = "a value=1 1700000000\na note=\"x\nb value=7 1700000001\n" + end
        let content = try read(text.utf8, bufferSize: 4096)
        #expect(content.samples == ["a 1 @0"])
        #expect(content.failures.last?.hasPrefix("line 2 and all later lines") == true)
    }

    @Test(arguments: ["\n", " "])
    func `an Influx file with a string beyond the limit is refused`(separator: String) throws {
        let string = String(repeating: separator + "b value=7 1700000001", count: 70_000)
        let text = "a value=1 1700000000\na note=\"\(string)\",value=2 1700000002\n"
        #expect(throws: FileError.pointTooLong(line: 2, limit: 1 << 20)) {
            try read(text.utf8, bufferSize: 4096)
        }
    }

    @Test(arguments: [
        "a 1 1700090000\na 2 1700000000\nb 3 1700000000\na 4 1700000001\n# EOF",
        "\u{feff}# by hand\r\n\r\na 1 1700090000000\r\na 2 1700000000000\r\nb 3 1700000000000\r\n"
            + #"{__name__="a"} 4 1700000001000"#,
        "\u{feff}" + #"""
            {"metric":{"__name__":"a"},"values":[1,2],"timestamps":[1700090000000,1700000000000]}
            {"metric":{"__name__":"b"},"values":[3],"timestamps":[1700000000000]}

            {"metric":{"__name__":"a"},"values":[4],"timestamps":[1700000001000]}
            """#,
    ])
    func `samples may be in any order, and lines may end anywhere in the buffer`(
        text: String
    ) throws {
        for size in 40...text.utf8.count + 1 {
            let content = try read(text.utf8, bufferSize: size)
            #expect(content.samples == ["a 1 @90000", "a 2 @0", "a 4 @1", "b 3 @0"], "\(size)")
            #expect(content.events == [])
        }
    }

    @Test(arguments: ["gzip", "zstd"])
    func `compressed files are read, also joined or cut off, but not damaged`(
        program: String
    ) throws {
        let lines = (0..<12_000).map { (index: Int64) in "a \(index) \(Self.origin + index)\n" }
        let whole = try compressed(lines.joined(), by: program)
        let joined = try read(whole + compressed("# EOF\n", by: program), bufferSize: 4096)
        #expect(joined.description.hasSuffix("compressed with \(program)") && joined.events == [])
        #expect(joined.series.flatMap(\.samples.values) == lines.indices.map { Double($0) })

        let cut = try read(whole.dropLast(100), bufferSize: 4096)
        let times = cut.series.flatMap(\.samples.timestamps)
        #expect(
            times.elementsEqual(joined.series.flatMap(\.samples.timestamps).prefix(times.count))
        )
        #expect(cut.failures == ["the file is cut off in line \(times.count + 1)"])

        var damaged = whole
        damaged[whole.count - 2] ^= 1
        let error = #expect(throws: FileError.self) { try self.read(damaged, bufferSize: 4096) }
        #expect(error?.description.hasPrefix("the file is damaged") == true)
    }

    @Test func `broken lines are named, and the rest is read`() throws {
        let content = try read(
            ("a 1 1700000000\nb 2\nb 3 1700000000\nb 4 1700000001000\n"
                + String(repeating: "b x\n", count: 20) + "b 5 170000000").utf8
        )
        #expect(content.samples == ["a 1 @0", "b 3 @0"])
        #expect(
            content.failures.count == 11 && content.failures[0].hasPrefix("line 2 has no timestamp")
        )
        #expect(content.failures[1].hasPrefix("line 4, column 5: the timestamp is in milliseconds"))
        #expect(content.failures.last == "in all, 23 broken lines are left out")
        #expect(
            content.events.last
                == .note("the file does not end with # EOF, so it may be incomplete")
        )
    }

    @Test func `starts, exemplars and metadata of OpenMetrics are kept`() throws {
        let content = try read(
            """
            # TYPE a counter
            a_total{x="2"} 9 1700000010
            a_total{x="1"} 1 1700000010 # {id="7"} 0.5
            a_created{x="1"} 1700000001 1700000010
            a_total{x="1"} 2 1700000020
            a_created{x="1"} 1700000015 1700000020
            # TYPE h histogram
            h_bucket{le="1",z="1"} 3 1700000010
            h_count{z="1"} 3 1700000010
            h_created{z="1"} 1700000002 1700000010
            # TYPE s summary
            s_sum 4 1700000010
            s{quantile="1"} 5 1700000010
            s_created 1700000003 1700000010
            s_sum 6 1700000020 st@1700000004
            s_sum 7 1700000030
            # EOF
            """.utf8
        )
        #expect(
            content.samples.filter { !$0.contains("_created") } == [
                "a_total 1 @10 since 1", "a_total 2 @20 since 15", "a_total 9 @10",
                "h_bucket 3 @10 since 2",
                "h_count 3 @10 since 2", "s 5 @10", "s_sum 4 @10 since 3", "s_sum 6 @20 since 4",
                "s_sum 7 @30",
            ]
        )
        #expect(content.samples.count { $0.contains("_created") } == 4)
        #expect(content.series.compactMap { $0.labels.value(of: "le") } == ["1"])
        let owner = content.series.filter { !$0.exemplars.isEmpty }
        #expect(owner.map(\.labels) == [["__name__": "a_total", "x": "1"]])
        #expect(
            owner.first?.exemplars == [
                Exemplar(labels: ["id": "7"], timestamp: 1_700_000_010_000, value: 0.5)
            ]
        )
        let kinds: [(String, MetricMetadata.Kind)] = [
            ("a", .counter), ("h", .histogram), ("s", .summary),
        ]
        #expect(content.events == kinds.map { .metadata(MetricMetadata(name: $0, kind: $1)) })
    }

    @Test func `an export in JSON comes back whole`() throws {
        let time = Self.origin * 1000
        let histograms = HistogramColumns(
            timestamps: [time + 1],
            values: [Histogram(count: 1)],
            startTimestamps: [time]
        )
        let samples = SampleColumns(
            timestamps: [time],
            values: [StaleMarker.value],
            histograms: histograms
        )
        let exemplars = [Exemplar(labels: ["id": "7"], timestamp: time, value: 1)]
        var writer = JSONLinesWriter()
        writer.add(MetricMetadata(name: "a", kind: .histogram))
        writer.add(["__name__": "a"], samples, exemplars: exemplars)
        let content = try read(writer.bytes + "{\n".utf8)
        let series = try #require(content.series.first)
        #expect(
            series.samples.values.map(\.bitPattern) == [StaleMarker.bits]
                && series.exemplars == exemplars
        )
        #expect(series.samples.histograms.values == histograms.values)
        #expect(series.samples.histograms.startTimestamps == [time])
        #expect(content.events.first == .metadata(MetricMetadata(name: "a", kind: .histogram)))
        #expect(
            content.failures == ["line 3, column 2: the line ends in the middle of its JSON: `{`"]
        )
    }

    @Test func `a line with more samples than are held at once is read`() throws {
        let numbers = (0..<Int64(70_000)).map { $0 }
        let list = numbers.map { String($0) }.joined(separator: ",")
        let line = #"{"metric":{"__name__":"a"},"values":[\#(list)],"timestamps":[\#(list)]}"#
        let content = try read(line.utf8, bufferSize: 1 << 16)
        #expect(content.series.flatMap(\.samples.timestamps) == numbers)
        #expect(content.series.flatMap(\.samples.values) == numbers.map { Double($0) })
    }

    @Test func `other files are refused with their cause, or not recognised`() throws {
        let native: [UInt8] = [
            0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 3, 0x45, 0x69, 0xe3, 0xce, 0xa0, 0, 0, 0, 2, 0x62, 1,
        ]
        let known: [([UInt8], FileError)] = [
            ([], .empty), (native, .nativeExport), ([0xff, 0xfe, 0x61, 0], .utf16),
            (Array("{\n  \"metric\": {\n".utf8), .indentedJSON),
        ]
        for (bytes, error) in known { #expect(throws: error) { try self.read(bytes) } }
        for text in [
            "name,time,value\na,1,2\n", #"{"status":"success"}"#, "# A title\n\nSome words.\n",
        ] {
            try Data(text.utf8).write(to: file)
            #expect(try FileSource(path: file.path) == nil)
        }
        #expect(try FileSource(path: folder.path) == nil)
        #expect(throws: FileError.unreadable("No such file or directory")) {
            try FileSource(path: self.folder.path + "/none")
        }
    }
}
