import Foundation
import ProcessSupport
import TestSupport
import Testing

extension IntegrationTests {
    @Suite struct ManPageTests {}
}

/// Installation and packaging parse the help texts, so a change of their layout can break both.
extension IntegrationTests.ManPageTests {
    @Test func `the help texts become a man page with all levels of commands`() throws {
        let folder = try ScratchFolder("man")
        let programs = URL(fileURLWithPath: try Executable.engram.path).deletingLastPathComponent()
        let script = Checkout.file("scripts/packaging/write_manuals.py")
        try Command.run(["python3", script.path, programs.path, folder.path])
        let page = try Command.run(["zcat", folder.file("man/man1/engram.1.gz")])
        for command in ["serve", "tenants overrides set", "parse"] {
            #expect(page.contains(".SS engram \(command)\n"))
        }
    }
}
