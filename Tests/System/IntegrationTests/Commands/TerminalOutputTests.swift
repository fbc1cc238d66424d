import ProcessSupport
import TestSupport
import Testing

extension IntegrationTests {
    /// Tests how commands print untrusted text, such as token comments and file names.
    @Suite struct TerminalOutputTests {}
}

extension IntegrationTests.TerminalOutputTests {
    @Test func `control characters reach neither standard output nor standard error`() throws {
        let folder = try ScratchFolder("terminal")
        let program = try Executable.engram.path
        let store = ["--data-directory", folder.file("data")]
        let (raw, shown) = ("a\u{1B}[2J\nb", #"a\u001b[2J\u000ab"#)
        try Command.run(
            [program, "tokens", "create", "--tenant", "a", "--scope", "read", "--comment", raw]
                + store
        )
        #expect(try Command.run([program, "tokens", "list"] + store).contains(shown))
        let overrides = [program, "tenants", "overrides"]
        try Command.run(
            overrides + ["set", "a", #"{"ingestion_rate":5}"#, "--author", raw] + store
        )
        #expect(try Command.run(overrides + ["history", "a"] + store).contains(shown))

        try folder.write("groups: []", to: "\u{1B}[2J.yml")
        let checked = try Command.run([program, "rules", "check", folder.file("\u{1B}[2J.yml")])
        #expect(checked.contains(#"/\u001b[2J.yml"#))
        let error = #expect(throws: TestSupportError.self) { try Command.run([program, raw]) }
        #expect(error?.description.contains(#"Error: "a\u001b[2J"#) == true)
    }
}
