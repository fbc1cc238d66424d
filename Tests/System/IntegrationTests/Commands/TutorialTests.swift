import Foundation
import ProcessSupport
import TestSupport
import Testing

extension IntegrationTests {
    @Suite struct TutorialTests {}
}

extension IntegrationTests.TutorialTests {
    @Test func `the commands of the tutorial succeed, and print what it shows`() throws {
        let (folder, address) = (
            try ScratchFolder("tutorial"), "127.0.0.1:\(try LoopbackPort.free())"
        )
        let page = try ManualPage("docs/guides/tutorial.md")
        let script = page.code(in: "sh").joined(separator: "\n").replacing(
            "127.0.0.1:9009",
            with: address
        )
        let programs = URL(fileURLWithPath: try Executable.engram.path).deletingLastPathComponent()
            .path
        // The server must not outlive a command that fails or hangs.
        let start = "trap 'jobs -p | xargs -r kill' EXIT; cd \"$0\"\n"
        let shell = try RunningProgram(
            command: ["timeout", "90", "bash", "-ec", start + script, folder.path],
            environment: [
                "PATH": programs + ":/usr/bin:/bin", "ENGRAM_HTTP_LISTEN": address,
                "ENGRAM_URL": "http://" + address,
            ],
            log: folder.file("log")
        )
        let status = try shell.exitStatus(within: 120)
        let output = try String(contentsOfFile: folder.file("log"), encoding: .utf8)
        #expect(status == 0 && page.code(in: "text").count == 3, "\(output)")
        for line in page.code(in: "text") {
            let pattern = line.split(separator: "…").map { "\\Q\($0)\\E" }.joined(separator: ".*")
            #expect(output.contains(try Regex(pattern)), "\(line)")
        }
    }
}
