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
        var contents = LossFile.Contents(
            cluster: "c1",
            earlierBlocksEnd: 7,
            losses: [
                DataLoss(tenant: nil, range: range, cause: .logsLost),
                DataLoss(tenant: try TenantID("team-a"), range: range, cause: .databaseWentBack),
            ]
        )
        let released = "c1 7\n0 9 logs_lost \n0 9 database_went_back team-a\n"
        try Data(released.utf8).write(to: URL(filePath: directory + "/losses"))
        #expect(file.read() == contents)

        contents.latestImport = 12
        contents.losses[0].number = 3
        contents.losses[1].number = 1_800_000_000_000
        try file.write(contents)
        #expect(file.read() == contents)

        try Data([0, 0xFF]).write(to: URL(filePath: directory + "/losses"))
        #expect(file.read() == nil)
    }
}
