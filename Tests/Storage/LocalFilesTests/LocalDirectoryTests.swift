import Foundation
import Testing

@testable import LocalFiles

@Suite final class LocalDirectoryTests {
    private let path = NSTemporaryDirectory() + "/directory-\(UUID().uuidString)"

    init() throws {
        for name in ["a", "b"] { try LocalDirectory.create("\(path)/\(name)") }
    }

    deinit { try? FileManager.default.removeItem(atPath: path) }

    @Test func `a directory that cannot be opened is not reported as synced`() throws {
        try LocalDirectory.sync(path + "/a")
        #expect(throws: FileLogError.system(operation: "sync", path: path + "/c", code: ENOENT)) {
            try LocalDirectory.sync(path + "/c")
        }
    }

    @Test func `an earlier error of the thread does not fail a list`() throws {
        errno = EIO
        #expect(try LocalDirectory.entries(path).sorted() == [".", "..", "a", "b"])
    }

    @Test(arguments: 0...4)
    func `a read error fails the list instead of shortening it`(goodReads: Int) {
        var remaining = goodReads
        #expect(throws: FileLogError.system(operation: "list", path: path, code: EIO)) {
            try LocalDirectory.entries(path) { stream in
                remaining -= 1
                if remaining >= 0 { return readdir(stream) }
                errno = EIO
                return nil
            }
        }
    }
}
