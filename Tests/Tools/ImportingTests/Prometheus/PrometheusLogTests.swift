import Foundation
import Importing
import MetricsModel
import TestSupport
import Testing

@testable import StorageFixtures

@Suite struct PrometheusLogTests {
    private let folder: ServerFolder
    private let up = MadeUpLog.series(1, [("__name__", "up")])

    init() throws { folder = try ServerFolder() }

    private func write(_ path: String, _ records: [UInt8]...) throws {
        try folder.write(path, MadeUpLog.segment(records))
    }

    private func floats(_ times: Int64..., of reference: Int64 = 1) -> [UInt8] {
        MadeUpLog.floats(times.map { (reference, $0, 1) })
    }

    @Test func `the log continues the blocks, from its newest checkpoint on`() throws {
        try folder.block(1, "up", [1, 9])
        try folder.block(2, "late", [50], meta: #","compaction":{"hints":["from-out-of-order"]}"#)
        try write("wal/checkpoint.00000000/00000000", up, floats(11))
        try write("wal/checkpoint.00000001/00000000", up, floats(5, 10))
        try write("wal/checkpoint.00000002.tmp/00000000", up, floats(12))
        try write("wal/00000001", floats(13))
        try write("wal/00000002", floats(20, 15))
        try write("wal/00000003", MadeUpLog.series(7, [("__name__", "up")]), floats(20, 30, of: 7))
        try write("wbl/00000000", floats(3, 25))
        let content = try FolderContent(folder.url)
        #expect(content.description == "a data directory of Prometheus with 2 blocks and a log")
        #expect(content.lines == ["late 50", "up 1 3 9 10 20 25 30"])
        #expect(content.failures == [] && content.notes == [])
    }

    @Test(arguments: [0, 2])
    func `samples of unknown series are a failure if the checkpoint is gone`(first: Int) throws {
        try write("wal/0000000\(first)", up, floats(1), floats(2, of: 9))
        let content = try FolderContent(folder.url)
        #expect(content.lines == ["up 1"])
        #expect((content.notes.count, content.failures.count) == (first == 0 ? (1, 0) : (0, 1)))
    }

    @Test func `deletions apply, and a series that left the head may return`() throws {
        let other = [("__name__", "other")]
        try write("wal/00000000", up, floats(1, 2, 3), MadeUpLog.series(2, other), floats(4, of: 2))
        let before = try FolderContent(folder.url).days
        try write(
            "wal/00000001",
            MadeUpLog.deletion(1, 2...2),
            MadeUpLog.deletion(2, .min ... .max)
        )
        #expect(try FolderContent(folder.url).days != before)
        try write("wal/00000002", MadeUpLog.series(3, other), floats(5, of: 3))
        #expect(try FolderContent(folder.url).lines == ["other 5", "up 1 3"])
    }

    @Test func `exemplars, metadata and start timestamps are imported`() throws {
        try write(
            "wal/00000000",
            MadeUpLog.series(1, [("__name__", "wait_bucket")]),
            MadeUpLog.metadata(1, kind: 3, help: "h", unit: "s"),
            MadeUpLog.histogram(1, at: 9, start: 2),
            MadeUpLog.exemplar(1, at: 8, 0.5, trace: "t")
        )
        let content = try FolderContent(folder.url)
        #expect(content.series.values.map(\.histograms.startTimestamps) == [[2]])
        #expect(
            content.exemplars == [Exemplar(labels: ["trace_id": "t"], timestamp: 8, value: 0.5)]
        )
        #expect(
            content.metadata == [
                MetricMetadata(name: "wait", kind: .histogram, help: "h", unit: "s")
            ]
        )
    }

    @Test func `a torn end before an empty segment is no failure`() throws {
        try folder.write("wal/00000000", MadeUpLog.segment([up, floats(1), floats(2)]).dropLast())
        try folder.write("wal/00000001")
        let content = try FolderContent(folder.url)
        #expect(content.lines == ["up 1"] && content.failures == [] && content.notes.count == 1)
    }

    @Test func `all that is left out of a log is said`() throws {
        try folder.write("wal/00000000", MadeUpLog.segment([up, floats(1), floats(2)]).dropLast())
        try write("wal/00000002", [99], floats(3), floats(4, 5, of: 8))
        let content = try FolderContent(folder.url)
        #expect(content.lines == ["up 1 3"])
        let failures = [
            "00000000, byte 63: the file ends within", "unknown type 99", "before 00000002",
        ]
        #expect(content.failures.elementsEqual(failures) { $0.contains($1) }, "\(content.failures)")
        #expect(content.notes.map { $0.contains("left out 2 samples") } == [true])
    }

    @Test func `nothing is lost if the server cuts a block and a checkpoint meanwhile`() throws {
        try write("wal/00000000", up, floats(1))
        try write("wal/00000001", floats(2, 3))
        try write("wal/00000002", floats(4))
        var isCut = false
        let context = ImportContext(temporaryDirectory: NSTemporaryDirectory()) { event in
            guard case .progress(let fraction) = event else {
                _ = Issue.record("\(event)")
                return
            }
            guard fraction > 0, !isCut else { return }
            isCut = true
            #expect(throws: Never.self) {
                try folder.block(1, "up", [1, 2])
                try write("wal/checkpoint.00000001/00000000", up, floats(3))
                for name in ["00000000", "00000001"] { try folder.remove("wal/" + name) }
            }
        }
        let source = try #require(try FolderSource(path: folder.url.path))
        var times: Set<Int64> = []
        for day in try source.days(for: context) {
            try source.read(day, for: context) { times.formUnion($0.samples.timestamps) }
        }
        #expect(isCut && times == [1, 2, 3, 4])
    }

    @Test(arguments: [(20, 0), (21, 1)] as [(UInt8, Int)])
    func `a log that ends before the chunks of the head is a failure`(
        end: UInt8,
        failures: Int
    ) throws {
        try write("wal/00000000", up, floats(10, 20))
        var file: [UInt8] = [0x01, 0x30, 0xBC, 0x91, 1, 0, 0, 0]
        for last in [10, end] {
            for number in [1, 5, last] { file += [0, 0, 0, 0, 0, 0, 0, number] }
            file += [1, 0x82, 0x01] + [UInt8](repeating: 0x7F, count: 130 + 4)
        }
        try folder.write("chunks_head/000001", file + [UInt8](repeating: 0, count: 100))
        #expect(try FolderContent(folder.url).failures.count == failures)
    }

    @Test(arguments: [false, true])
    func `late samples of a series after the end of the log are a failure`(hasLog: Bool) throws {
        if hasLog { try write("wal/00000000", up, floats(10)) }
        try write("wbl/00000000", floats(3, of: 2))
        #expect(try FolderContent(folder.url).failures.count == 1)
    }
}
