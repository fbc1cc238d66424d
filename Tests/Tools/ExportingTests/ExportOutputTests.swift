import Foundation
import MetricsModel
import Testing
import TextFormats

@testable import Exporting
@testable import RemoteReading

/// The files that an export writes; `IntegrationTests` checks that Prometheus can read them.
@Suite final class ExportOutputTests {
    private let folder = FileManager.default.temporaryDirectory.path + "/engram-export-\(UUID())"
    private var path: String { folder + "/out" }

    init() throws {
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: false)
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    private func names(in folder: String) throws -> [String] {
        try FileManager.default.contentsOfDirectory(atPath: folder).sorted()
    }

    private func output(blocks: Bool) throws -> any ExportOutput {
        if blocks { return try BlockFolder(path, keepsStarts: false, now: 0) }
        return try TextExport(path, writer: JSONLinesWriter())
    }

    @Test func `a folder that cannot be synced is an error`() throws {
        try OutputFile.synchronize(folder: folder)
        #expect(throws: ExportError("cannot write to \(path): no such file or directory")) {
            try OutputFile.synchronize(folder: path)
        }
    }

    private static func series(_ name: String, at time: Int64 = 1000) -> HistoryReader.Series {
        let samples = SampleColumns(timestamps: [time], values: [1], startTimestamps: [5])
        return .init(labels: ["__name__": name], samples: samples, exemplars: [])
    }

    @Test(arguments: [true, false])
    func `an unfinished output has other names, and is removed`(blocks: Bool) throws {
        let output = try output(blocks: blocks)
        try output.add(Self.series("a"))
        try output.endDay()
        let written = try names(in: blocks ? path : folder)
        #expect(
            written.count == 1 && written[0].hasSuffix(blocks ? ".tmp-for-creation" : ".unfinished")
        )
        let second = #expect(throws: ExportError.self) { try self.output(blocks: blocks) }
        #expect(second?.description.contains("an export that runs or was killed") == true)
        output.discard()
        #expect(try names(in: folder) == [])
    }

    @Test(arguments: [true, false])
    func `a finished output is not replaced`(blocks: Bool) throws {
        let output = try output(blocks: blocks)
        try output.add(Self.series("a"))
        try output.endDay()
        try output.finish()
        #expect(try names(in: folder) == ["out"])
        #expect(output.sampleCount == 1 && output.size > 0)
        for blocks in [true, false] {
            #expect(throws: ExportError.self) { try self.output(blocks: blocks) }
        }
    }

    @Test func `a file that appears during the export stays`() throws {
        let output = try output(blocks: false)
        try "other".write(toFile: path, atomically: false, encoding: .utf8)
        #expect(throws: ExportError.self) { try output.finish() }
        #expect(try String(contentsOfFile: path, encoding: .utf8) == "other")
    }

    @Test func `an empty folder takes blocks, and series beyond the memory get another block`()
        throws
    {
        try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: false)
        let output = try BlockFolder(path, keepsStarts: false, now: 0, maximumMemorySize: 500)
        for name in ["c", "b", "a"] { try output.add(Self.series(name)) }
        try output.endDay()
        try output.finish()
        #expect(try names(in: path).map(\.count) == [26, 26])
        #expect(
            output.notes.contains { $0.hasPrefix("the start timestamps of 3 samples are left out") }
        )
    }

    @Test func `a series that comes twice makes no block`() throws {
        let output = try output(blocks: true)
        for _ in 0..<2 { try output.add(Self.series("a")) }
        #expect(throws: ExportError(#"the server has sent {__name__="a"} twice"#)) {
            try output.endDay()
        }
    }

    @Test func `metadata comes once, before a series of its metric`() {
        let entries = [
            MetricMetadata(name: "wait", kind: .histogram), MetricMetadata(name: "b", kind: .gauge),
        ]
        var queue = MetadataQueue()
        queue.add(entries)
        #expect(queue.take(for: ["__name__": "a"]) == [])
        #expect(queue.take(for: ["__name__": "wait_bucket"]) == [entries[0]])
        queue.add(entries)
        #expect(queue.take(for: ["__name__": "wait_sum"]) == [])
    }
}
