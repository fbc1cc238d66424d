import Foundation
import SuiteScheduling
import TestSupport
import Testing
import TextFormats

@testable import StorageFixtures

/// Exported text as the input of Prometheus.
@Suite(.sideBySide, .timeLimit(.minutes(3)))
struct PromtoolTests {
    @Test(.enabled(if: Command.find("promtool") != nil, "promtool is not installed"))
    func `promtool makes a block of OpenMetrics text`() throws {
        let folder = FileManager.default.temporaryDirectory.appending(path: "engram-test-\(UUID())")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        try Data(OpenMetricsWriter.example.bytes).write(to: folder.appending(path: "text"))
        let table = try Command.run([
            "promtool", "tsdb", "create-blocks-from", "openmetrics", folder.path + "/text",
            folder.path + "/blocks",
        ])
        // Samples, chunks and series.
        let counts = table.split(whereSeparator: \.isWhitespace).suffix(4).prefix(3)
        #expect(counts.joined(separator: " ") == "8 6 6", "\(table)")
    }
}
