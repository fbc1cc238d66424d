import ClusterInterface
import Foundation
import LocalFiles
import MetricsModel
import Testing

@testable import Assembly

@Suite struct LossFileTests {
    @Test func `losses are read as they were written, and a damaged file is none`() throws {
        let directory = NSTemporaryDirectory() + "engram-losses-\(UUID().uuidString)"
        try LocalDirectory.create(directory)
        defer { try? FileManager.default.removeItem(atPath: directory) }
        let file = LossFile(disk: LocalDisk(directory: directory))
        #expect(file.read() == nil)

        let range = TimeRange(start: 0, end: 9)
        let contents = LossFile.Contents(
            cluster: "c1",
            earlierBlocksEnd: 7,
            losses: [
                DataLoss(tenant: nil, range: range, cause: .logsLost),
                DataLoss(tenant: try TenantID("team-a"), range: range, cause: .databaseWentBack),
            ]
        )
        try file.write(contents)
        #expect(file.read() == contents)

        try Data([0, 0xFF]).write(to: URL(filePath: directory + "/losses"))
        #expect(file.read() == nil)
    }
}
