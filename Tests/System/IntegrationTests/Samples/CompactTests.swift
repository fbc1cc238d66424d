import ProcessSupport
import TestSupport
import Testing

extension IntegrationTests {
    @Suite struct CompactTests {}
}

extension IntegrationTests.CompactTests {
    @Test func `engram compact beside a running engram is refused, and says who compacts`() throws {
        let engram = try EngramProcess.single()
        #expect(try engram.compact().exitStatus() == 1)
        let reason = engram.folder.tail(of: "compact")
        #expect(reason.contains("/compactor/status shows what is due"), "\(reason)")
        let list = try Command.run([
            try Executable.engram.path, "blocks", "list", "--data-directory",
            engram.folder.file("data"),
        ])
        #expect(list.contains("total"))

        // Nothing that a killed process leaves behind stops the command.
        engram.killNow()
        #expect(try engram.compact().exitStatus() == 0)
    }

    @Test func `engram compact does not lower the priority of its merges`() throws {
        let engram = try EngramProcess.single(["--compactor-interval", "24h"])
        try OldDays.write(day: 0, to: engram)
        try engram.flush()
        try #require(try engram.stop() == 0)

        let compact = try engram.compact()
        var seen: Set<Int32> = []
        try eventually(within: 60, "end of engram compact", every: 0.02) {
            seen.formUnion(compact.threadNiceness())
            return !compact.isRunning
        }
        let output = engram.folder.tail(of: "compact")
        #expect(output.contains("1 merge, "), "\(output)")
        let own = try #require(RunningProgram.niceness(ofThread: 0))
        #expect(seen.max() == own)
    }
}
