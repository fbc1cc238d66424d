import ClusterInterface
import Foundation
import MetricsModel
import TestSupport
import Testing

@testable import LocalFiles
@testable import StorageFixtures

@Suite struct TrimFileTests {
    /// Creates a log with the segments 1 to 5, runs `work` on it, and closes it.
    private func write(
        in directory: ScratchDirectory,
        _ work: (FileLog) throws -> Void
    ) async throws {
        let log = try FileLog(directory: directory.path)
        defer { log.close() }
        for _ in 1..<5 { try await log.waitUntilDurable(log.rotate()) }
        try work(log)
    }

    private func trims(in directory: ScratchDirectory) throws -> [TenantID: TenantTrim] {
        let log = try FileLog(directory: directory.path)
        defer { log.close() }
        return log.earlierTrims
    }

    private func names(in directory: ScratchDirectory, ending: String) throws -> [String] {
        try FileManager.default.contentsOfDirectory(atPath: directory.path)
            .filter { $0.hasSuffix(ending) }.sorted()
    }

    @Test(arguments: ["a", "-1-2-", "x.new", "1.wal", String(repeating: "*", count: 150)])
    func `the next process reads the newest trim of each tenant`(name: String) async throws {
        let (directory, tenant) = (try ScratchDirectory(), try TenantID(name))
        let (old, new) = (TenantTrim(samples: 2, rest: 3), TenantTrim(samples: 4, rest: 5))
        try await write(in: directory) { log in
            try log.trim(.anonymous, to: old)
            for trim in [old, new] { try log.trim(tenant, to: trim) }
        }
        #expect(
            try names(in: directory, ending: ".trim") == ["2-3-anonymous.trim", "4-5-\(name).trim"]
        )
        #expect(try trims(in: directory) == [.anonymous: old, tenant: new])
    }

    @Test(arguments: [(3, 1), (4, 0)] as [(UInt64, Int)])
    func `a trim is deleted with the last segment that it concerns`(
        oldest: UInt64,
        count: Int
    )
        async throws
    {
        let directory = try ScratchDirectory()
        try await write(in: directory) { log in
            try log.trim(.anonymous, to: TenantTrim(samples: 2, rest: 4))
            log.removeSegments(below: oldest)
        }
        #expect(try trims(in: directory).count == count)
    }

    @Test(arguments: [0, 2])
    func `a trim never concerns a new segment with the number of a lost one`(left: Int) async throws
    {
        let directory = try ScratchDirectory()
        try await write(in: directory) {
            try $0.trim(.anonymous, to: TenantTrim(samples: 4, rest: 5))
        }
        for name in try names(in: directory, ending: ".wal").dropFirst(left) {
            try FileManager.default.removeItem(atPath: directory.path + "/" + name)
        }
        // The file `extent` is removed too, because it would keep the log from reusing the numbers of lost segments.
        try FileManager.default.removeItem(atPath: directory.path + "/extent")
        let next = UInt64(left + 1)
        // Each start adds a segment.
        for _ in 0..<5 {
            #expect(try trims(in: directory) == [.anonymous: TenantTrim(samples: next, rest: next)])
        }
    }
}
