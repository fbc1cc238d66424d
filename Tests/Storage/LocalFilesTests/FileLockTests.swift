import Dispatch
import LocalFiles
import Testing

@testable import StorageFixtures

@Suite struct FileLockTests {
    @Test func `a lock that is released soon is waited for`() throws {
        let directory = try ScratchDirectory()
        let first = try #require(try FileLock(directory.path + "/lock"))
        DispatchQueue.global().asyncAfter(deadline: .now() + 0.3) { first.release() }
        #expect(try FileLock(directory.path + "/lock") != nil)
    }
}
