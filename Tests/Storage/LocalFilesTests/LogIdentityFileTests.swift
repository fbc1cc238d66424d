import Foundation
import LocalFiles
import Testing

@Suite struct LogIdentityFileTests {
    private func withDirectory(_ body: (String) throws -> Void) throws {
        let path = NSTemporaryDirectory() + "/identity-\(UUID().uuidString)"
        try LocalDirectory.create(path)
        defer { try? FileManager.default.removeItem(atPath: path) }
        try body(path)
    }

    @Test func `a log keeps its name as long as it keeps its segments`() throws {
        try withDirectory { path in
            let first = try LogIdentityFile(directory: path, hasSegments: false)
            #expect(!first.initial.isComplete)
            #expect(try !LogIdentityFile(directory: path, hasSegments: true).initial.isComplete)
            try first.save { $0.isComplete = true }
            try first.save { ($0.stamp, $0.storedThrough) = (7, 5) }
            let second = try LogIdentityFile(directory: path, hasSegments: true)
            #expect(second.id == first.id && second.initial.isComplete)
            #expect(second.initial == first.state && second.initial.stamp == 7)
            let emptied = try LogIdentityFile(directory: path, hasSegments: false)
            #expect(emptied.id != first.id && !emptied.initial.isComplete)
        }
    }

    @Test func `the log of an earlier version is complete, and one with a damaged file is not`()
        throws
    {
        try withDirectory { path in
            #expect(try LogIdentityFile(directory: path, hasSegments: true).initial.isComplete)
            try Data("ab complete\n".utf8).write(to: URL(filePath: path + "/identity"))
            #expect(try LogIdentityFile(directory: path, hasSegments: true).id == "ab")
            try Data([0, 0, 0xFF]).write(to: URL(filePath: path + "/identity"))
            #expect(try !LogIdentityFile(directory: path, hasSegments: true).initial.isComplete)
        }
    }
}
