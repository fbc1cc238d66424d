import ProcessSupport
import TestSupport
import Testing

extension IntegrationTests {
    /// Tests that samples do not expire right after a restore, because the backup's retention may be outdated.
    @Suite struct RestoredRetentionTests {}
}

extension IntegrationTests.RestoredRetentionTests {
    @Test(arguments: ThrowawayPostgres.unavailableReason == nil ? [false, true] : [false])
    func `restored samples expire only after the change delay`(isPostgres: Bool) throws {
        let folder = try ScratchFolder("retention")
        var store = ["--data-directory", folder.file("data")]
        if isPostgres {
            store += ["--store-url", try ThrowawayPostgres.shared.get().freshDatabase()]
        }
        @discardableResult
        func run(_ words: String...) throws -> String {
            let result = try CommandRun(words + store)
            try #require(result.status == 0, "\(result.text)")
            return result.text
        }
        func importSample(daysAgo days: Int64) throws {
            try folder.write("m 1 \(Moment.now / 1000 - days * 86_400)\n# EOF\n", to: "sample")
            try run("import", folder.file("sample"))
        }
        func compact(delay: String) throws -> String {
            try run("compact", "--limits-retention", "5d", "--limits-retention-change-delay", delay)
        }
        try run("migrate")
        try importSample(daysAgo: 1)
        #expect(try compact(delay: "0").contains("the retention is in force"))
        try importSample(daysAgo: 10)

        if !isPostgres { try run("backup", folder.file("copy")) }
        let restored =
            try isPostgres ? run("restore") : run("restore", folder.file("copy"), "--force")
        #expect(restored.contains("the restored retention may be outdated"))
        #expect(try compact(delay: "1d").contains(" 0 blocks expired"))
        #expect(try compact(delay: "0").contains(" 1 block expired"))
    }
}
