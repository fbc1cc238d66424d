import Foundation
import MetricsModel
import ProcessSupport
import TestSupport
import Testing

extension IntegrationTests {
    @Suite(.enabled(if: PrometheusProcess.isInstalled, "prometheus is not installed"))
    struct ExportTests {}
}

/// `engram export`, `engram import` by remote read, and `engram compare`, with a real Prometheus.
extension IntegrationTests.ExportTests {
    private static let hour: Int64 = 3_600_000
    private static let now = Moment.now / 1000 * 1000
    private static let all = (now - 80 * hour)...now
    private static let floats = #"{__name__=~"load|hits_total|gone"}"#

    /// A server with three days in blocks, and a late and a new sample that only its ingester has.
    private static func filled(_ arguments: [String] = []) throws -> EngramProcess {
        let engram = try EngramProcess.single(["--limits-late-window", "20d"] + arguments)
        let times = Array(stride(from: now - 50 * hour, to: now - hour, by: 1_200_007))
        var old = SymbolWriter()
        for (number, place) in ["a", "b\"\\\n", "é", "Z"].enumerated() {
            old.series(
                [("__name__", "load"), ("place", place)],
                times.map { ($0, Double($0 % 97) / 7 - Double(number), 0) }
            )
        }
        old.series(
            [("__name__", "hits_total")],
            times.map { ($0, Double($0 - times[0]), times[0] - 9) },
            kind: 1,
            help: "Hits."
        )
        let trace = old.numbers(of: [("trace_id", "7")])
        old.series([("__name__", "hits_total")]) { $0.exemplar(references: trace, times[3], 1) }
        old.series(
            [("__name__", "gone")],
            [(times[0], .infinity, 0), (times[1], StaleMarker.value, 0)]
        )
        old.series([("__name__", "wait")]) { series in
            for index in 1...3 {
                series.startedHistogram(times[index], count: UInt64(index), start: times[0])
            }
        }
        #expect(try engram.send(.push(old)).status == 204)
        try engram.flush()
        var recent = SymbolWriter()
        recent.series(
            [("__name__", "load"), ("place", "new")],
            [(now - 77 * hour, 1, 0), (now, 2, 0)]
        )
        #expect(try engram.send(.push(recent)).status == 204)
        return engram
    }

    private static func export(
        _ engram: EngramProcess,
        _ format: String,
        to path: String,
        _ more: [String] = []
    ) throws -> CommandRun {
        try CommandRun(
            [
                "export", "--url", "http://127.0.0.1:\(engram.port)", "--format", format,
                "--output", path,
            ] + more
        )
    }

    /// Compares all samples of a selector with `engram compare`, in windows of a day.
    private static func expectEqual(
        _ selector: String,
        _ port: Int,
        _ other: Int,
        _ more: [String] = []
    ) throws {
        let folder = try ScratchFolder("compare")
        try folder.write(selector + "[1d]", to: "queries")
        let run = try CommandRun(
            [
                "compare", "--url", "http://127.0.0.1:\(port)", "--with",
                "http://127.0.0.1:\(other)",
                "--queries", folder.file("queries"), "--tolerance", "0",
                "--start", "\((now - 72 * hour) / 1000)", "--end", "\(now / 1000)", "--step", "1d",
            ] + more
        )
        #expect(run.status == 0 && run.text.contains("4 queries: 4 agree"), "\(run.text)")
        #expect(!run.text.contains("confirm nothing"), "\(run.text)")
    }

    @Test
    func `a Prometheus has equal samples in exported blocks, and gives them back by remote read`()
        throws
    {
        let engram = try Self.filled()
        let deletion = HTTPRequest.post(
            "/api/v1/admin/tsdb/delete_series?match[]=load%7Bplace=%22Z%22%7D"
        )
        #expect(try engram.send(deletion).status == 204)
        let prometheus = try PrometheusProcess(targets: [])
        prometheus.targets = []
        prometheus.externalLabels = "{cluster: eu}"
        let run = try Self.export(engram, "blocks", to: prometheus.dataDirectory)
        #expect(
            run.status == 0 && run.text.contains("--start-timestamps keeps them"),
            "\(run.text)"
        )
        let blocks = try FileManager.default.contentsOfDirectory(atPath: prometheus.dataDirectory)
        for block in blocks {
            let text = try Command.run([
                "promtool", "tsdb", "analyze", prometheus.dataDirectory, block,
            ])
            #expect(text.contains("Block ID: \(block)") && text.contains("load"), "\(text)")
        }
        try prometheus.start()
        #expect(try prometheus.queries.samples("load", Self.all).count == 4)
        try Self.expectEqual(#"{__name__!=""}"#, engram.port, prometheus.port)
        #expect(
            try prometheus.queries.instant("gone", at: Self.now - 50 * Self.hour + 1_200_008) == []
        )

        let store = try ScratchFolder("store")
        let imported = try CommandRun([
            "import", "http://127.0.0.1:\(prometheus.port)", "--data-directory", store.file("data"),
            "--match", #"{cluster=~"e."}"#,
        ])
        #expect(
            imported.status == 0 && imported.text.contains(#"{cluster="eu"}"#),
            "\(imported.text)"
        )
        let copy = try EngramProcess.single(dataDirectory: store.file("data"))
        try Self.expectEqual(
            #"{__name__!=""}"#,
            engram.port,
            copy.port,
            ["--ignore-labels", "cluster"]
        )
    }

    @Test func `deltas are named, or become running totals over all days`() throws {
        let engram = try EngramProcess.single(["--limits-late-window", "20d"])
        var writer = SymbolWriter()
        writer.series(
            [("__name__", "d"), ("__temporality__", "delta")],
            [(Self.now - 30 * Self.hour, 2, 0), (Self.now, 3, 0)]
        )
        #expect(try engram.send(.push(writer)).status == 204)
        #expect(try Self.export(engram, "json", to: "-").text.contains("give --running-totals"))
        let run = try Self.export(engram, "json", to: "-", ["--running-totals"])
        for text in [#""values":[0,2]"#, #""values":[5]"#, #""__temporality__":"cumulative""#] {
            #expect(run.status == 0 && run.text.contains(text), "\(run.text)")
        }
    }

    @Test func `promtool makes blocks of exported OpenMetrics`() throws {
        let engram = try Self.filled()
        let folder = try ScratchFolder("export")
        let run = try Self.export(engram, "openmetrics", to: folder.file("text"))
        #expect(run.status == 3 && run.text.contains("cannot hold 3 of the samples"), "\(run.text)")
        let prometheus = try PrometheusProcess(targets: [])
        _ = try Command.run([
            "promtool", "tsdb", "create-blocks-from", "openmetrics", "--max-block-duration=54h",
            folder.file("text"), prometheus.dataDirectory,
        ])
        try prometheus.start()
        try Self.expectEqual(Self.floats, engram.port, prometheus.port)
    }

    @Test func `JSON and remote read keep everything, whatever the limits of queries are`() throws {
        let limited = try Self.filled([
            "--limits-max-query-length", "7h", "--limits-max-fetched-series-per-query", "4",
        ])
        let folder = try ScratchFolder("export")
        func lines(_ engram: EngramProcess, _ name: String) throws -> String {
            let run = try Self.export(engram, "json", to: folder.file(name))
            #expect(run.status == 0, "\(run.text)")
            return try String(contentsOfFile: folder.file(name), encoding: .utf8)
        }
        _ = try lines(limited, "backup")
        let copies = try [folder.file("backup"), "http://127.0.0.1:\(limited.port)"].enumerated()
            .map { number, source in
                let run = try CommandRun([
                    "import", source, "--data-directory", folder.file("data-\(number)"),
                ])
                #expect(
                    run.status == 0 && run.text.contains("stored 742 samples and 1 exemplar"),
                    "\(run.text)"
                )
                return try lines(
                    try EngramProcess.single(dataDirectory: folder.file("data-\(number)")),
                    "copy-\(number)"
                )
            }
        #expect(copies[0] == copies[1])
        for text in [
            "Hits.", "trace_id", "\(Self.now - 50 * Self.hour - 9)", "\(Self.now - 77 * Self.hour)",
        ] {
            #expect(copies[0].contains(text), "\(text)")
        }
    }

    @Test func `an export says what it lacks, and leaves nothing if it fails`() throws {
        let engram = try Self.filled(["--limits-max-query-lookback", "1d"])
        let folder = try ScratchFolder("export")
        let part = try Self.export(
            engram,
            "json",
            to: "-",
            ["--match", #"{place="new"}"#, "--match", "{place=~'n.*'}"]
        )
        #expect(part.status == 3 && part.text.contains("exported 1 sample from"), "\(part.text)")
        #expect(part.text.contains("not complete: max_query_lookback hides"), "\(part.text)")
        let recent = try Self.export(engram, "json", to: folder.file("recent"), ["--start", "-5h"])
        #expect(recent.status == 0 && !recent.text.contains("Warning"), "\(recent.text)")
        let none = try Self.export(
            engram,
            "blocks",
            to: folder.file("none"),
            ["--match", "absent"]
        )
        #expect(none.status == 1 && none.text.contains("no samples to export"), "\(none.text)")
        #expect(try FileManager.default.contentsOfDirectory(atPath: folder.path) == ["recent"])
    }
}
