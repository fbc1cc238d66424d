import Foundation
import ProcessSupport
import TestSupport
import Testing

extension IntegrationTests {
    @Suite struct InterruptedRestoreTests {
        private let folder: ScratchFolder
        private let store: [String]

        init() throws {
            folder = try ScratchFolder("restore")
            store = ["--data-directory", folder.file("restored")]
            for words in [["migrate"], ["backup", folder.file("copy")]] {
                let run = try CommandRun(words + ["--data-directory", folder.file("data")])
                try #require(run.status == 0, "\(run.text)")
            }
        }

        private func killRestore(onceItCreates name: String) throws {
            let restore = try RunningProgram(
                command: [try Executable.engram.path, "restore", folder.file("copy"), "--force"]
                    + store,
                environment: [:],
                log: folder.file("log")
            )
            defer { restore.killNow() }
            let deadline = ContinuousClock.now + .seconds(60)
            while access(folder.file("restored/\(name)"), F_OK) != 0 {
                try #require(.now < deadline)
                sleepSeconds(0.0001)
            }
        }

        @Test func `a restored file reports its loss as soon as it can be opened`() throws {
            try killRestore(onceItCreates: "engram.db")
            let losses = try CommandRun(["losses"] + store).text
            #expect(losses.contains("earlier state"), "\(losses)")
            let files = try FileManager.default.contentsOfDirectory(atPath: folder.file("restored"))
            #expect(!files.contains { $0.contains("restoring") }, "\(files)")
        }

        @Test func `a store stays blocked if the second attempt at a restore is killed too`() throws
        {
            try #require(try CommandRun(["migrate"] + store).status == 0)
            try folder.write("", to: "restored/engram.db.restoring")
            // Opening a pipe without a writer blocks the restore before it copies anything.
            try FileManager.default.removeItem(atPath: folder.file("copy/engram.db"))
            try #require(mkfifo(folder.file("copy/engram.db"), 0o600) == 0)
            try killRestore(onceItCreates: "wal.restoring")
            #expect(try CommandRun(["migrate"] + store).text.contains("a restore has not finished"))
        }

        @Test(arguments: [false, true])
        func `a failed restore neither blocks a store nor unblocks it`(isBlocked: Bool) throws {
            try #require(try CommandRun(["migrate"] + store).status == 0)
            if isBlocked { try folder.write("", to: "restored/engram.db.restoring") }
            try folder.write("damage", to: "copy/engram.db")
            #expect(
                try CommandRun(["restore", folder.file("copy"), "--force"] + store).status == 1
            )
            let opened = try CommandRun(["migrate"] + store)
            #expect(opened.status == (isBlocked ? 1 : 0))
            #expect(opened.text.contains("a restore has not finished") == isBlocked)
        }
    }
}
