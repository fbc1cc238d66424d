import Foundation
import ProcessSupport
import TestSupport
import Testing

extension IntegrationTests {
    @Suite struct GreetingTests {}
}

/// What `engram` prints when it is ready.
extension IntegrationTests.GreetingTests {
    @Test(arguments: [
        ("none", "/api/v1/push\n\n"), ("header", "headers: {X-Scope-OrgID: \"anonymous\"}"),
        ("token", "authorization: {credentials_file: token}"),
    ])
    func `the greeting names the page first, and its commands work`(
        mode: String,
        sender: String
    ) throws {
        let engram = try EngramProcess(.engram, ["--auth-mode", mode])
        try engram.start()
        try eventually(within: 60, "greeting") { engram.wholeLog.contains("Grafana") }
        let parts = engram.wholeLog.components(
            separatedBy: "\n\nOpen http://127.0.0.1:\(engram.port) in a browser.\n"
        )
        try #require(parts.count == 2, "\(parts)")
        #expect(parts[0].contains("replayed the log") && parts[1].contains(sender), "\(parts)")

        let lines = parts[1].split(separator: "\n").map { $0.drop { $0 == " " } }
        let create = lines.filter { $0.hasPrefix("engram ") }.joined()
        let query = try #require(lines.first { $0.hasPrefix("curl ") })
        let write = try #require(lines.first { $0.hasPrefix("echo ") })
        #expect(parts[1].contains("/otlp/v1/metrics") && parts[1].contains("engram demo"))
        let programs = URL(fileURLWithPath: try Executable.engram.path).deletingLastPathComponent()
            .path
        // The server learns of a new token within seconds.
        let script = """
            cd "$0"; PATH="$1:$PATH"
            \(create)
            until \(query) | grep '"__name__":"engram_build_info"'; do sleep 0.5; done
            \(write) --fail
            """
        let shell = try RunningProgram(
            command: ["/bin/sh", "-c", script, engram.folder.path, programs],
            log: engram.folder.file("shell")
        )
        #expect(try shell.exitStatus() == 0)
    }
}
