import Foundation
import ProcessSupport
import TestSupport
import Testing

extension IntegrationTests {
    @Suite struct FirstStepsTests {}
}

/// What new users are told when they try something that does not work.
extension IntegrationTests.FirstStepsTests {
    /// Runs a shell command beside a new server at `$ADDRESS`, and returns all that it prints.
    private func output(of command: String, serverFlags: [String] = []) throws -> String {
        let engram = try EngramProcess(.engram, ["--auth-mode", "none"] + serverFlags)
        try engram.start()
        let script = "cd \"$0\"; ENGRAM=$1; ADDRESS=127.0.0.1:\(engram.port); \(command) 2>&1"
        let shell = try RunningProgram(
            command: ["/bin/sh", "-c", script, engram.folder.path, try Executable.engram.path],
            log: engram.folder.file("shell")
        )
        _ = try shell.exitStatus()
        return engram.folder.tail(of: "shell")
    }

    @Test(arguments: [
        "curl -s -d 'hello 1' http://$ADDRESS/api/v1/push",
        "$ENGRAM import http://$ADDRESS/metrics --data-directory imported",
    ])
    func `text in the wrong place leads to the text route`(command: String) throws {
        #expect(try output(of: command).contains("/api/v1/import/prometheus"))
    }

    @Test func `the retention of a new store is not called a change`() throws {
        let text = try output(
            of: "$ENGRAM status retention --url http://$ADDRESS",
            serverFlags: ["--limits-retention", "30d"]
        )
        #expect(text.contains("The retention is new"))
    }

    @Test(arguments: ["query 1", "export --format json --output exported"])
    func `a command warns if the server ignores its tenant`(command: String) throws {
        let text = try output(of: "$ENGRAM \(command) --url http://$ADDRESS --tenant team-a")
        #expect(text.contains("Warning: tenant team-a is ignored"))
    }

    @Test func `the demo names the flag if its port is taken`() throws {
        let text = try output(of: "$ENGRAM demo --past 30m --http-listen $ADDRESS")
        #expect(text.contains("Error: cannot listen") && text.contains("--http-listen"))
        #expect(!text.contains("service failed"))
    }
}
