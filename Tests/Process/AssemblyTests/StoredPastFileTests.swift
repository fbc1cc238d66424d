import Foundation
import Ingestion
import Testing

@testable import Assembly

@Suite struct StoredPastFileTests {
    private let past = StoredPast(unknownBefore: 100, newest: .min)

    @Test func `only the next run learns what this one has stored`() throws {
        try withFile { file, _ in
            #expect(file.take(before: 1) == nil)
            try file.write(past, after: 7)
            #expect(file.take(before: 8) == past)
            // `take` has removed the file. So if this run ends without flushing everything, the next run does not read
            // outdated state.
            #expect(file.take(before: 8) == nil)
        }
    }

    @Test func `a file that is older than the log, or damaged, is ignored`() throws {
        try withFile { file, path in
            try file.write(past, after: 7)
            #expect(file.take(before: 9) == nil)
            for text in ["", "7 100", "7 100 x", "7 100 200 300"] {
                try text.write(toFile: path, atomically: true, encoding: .utf8)
                #expect(file.take(before: 8) == nil, "\(text)")
            }
        }
    }

    private func withFile(_ body: (StoredPastFile, _ path: String) throws -> Void) throws {
        let folder = FileManager.default.temporaryDirectory
            .appendingPathComponent("engram-stored-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        try body(StoredPastFile(disk: LocalDisk(directory: folder.path)), folder.path + "/stored")
    }
}
