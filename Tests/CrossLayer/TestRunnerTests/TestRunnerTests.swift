import Foundation
import TestSupport
import Testing

/// Runs `scripts/run-tests` with a fake test program.
@Suite struct TestRunnerTests {
    private static let script = Checkout.file("scripts/run-tests").path

    private static let passed = """
        ◇ Test run started.
        ◇ Test "good" started.
        ✔ Test "good" passed after 0.001 seconds.

        """
    private static let end = "✔ Test run with 1 test in 1 suite passed after 0.001 seconds.\n"

    private struct Run {
        var status: Int
        var lines: [String]
        /// How often the test program was started.
        var startCount: Int

        /// The last line without the time.
        var verdict: String? { lines.last?.replacing(#/ in [0-9]+ s$/#, with: "") }
    }

    /// - Parameters:
    ///   - output: What the program prints for the group of `PrometheusAPITests`; in the others one test passes.
    ///   - ending: The command that it ends with then.
    private func run(
        _ output: String,
        ending: String = "exit 0",
        pattern: String? = nil,
        isCI: Bool = false
    ) throws -> Run {
        let manager = FileManager.default
        let folder = manager.temporaryDirectory.appending(path: "engram-\(UUID().uuidString)")
        try manager.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? manager.removeItem(at: folder) }
        let program = """
            echo >>'\(folder.path)/starts'
            if [[ $3 == --filter && $4 == *PrometheusAPITests* ]]; then
            cat <<'END'
            \(output)
            END
            \(ending)
            fi
            echo '\(Self.passed + Self.end)'
            """
        for (name, text) in [
            ("engramPackageTests.xctest", program), ("swift", "echo '\(folder.path)'"),
        ] {
            let file = folder.appending(path: name)
            try Data("#!/usr/bin/env bash\n\(text)\n".utf8).write(to: file)
            try manager.setAttributes([.posixPermissions: 0o755], ofItemAtPath: file.path)
        }
        let path = folder.path + ":" + (ProcessInfo.processInfo.environment["PATH"] ?? "")
        let command = [
            "PATH=\(path)", "CI=\(isCI ? "true" : "")", "bash", "-c", #""$@"; echo $?"#, "-",
            Self.script,
        ]
        var lines = try Command.run(command + (pattern.map { [$0] } ?? [])).split(separator: "\n")
            .map(String.init)
        let status = try #require(lines.popLast().flatMap { Int($0) })
        return Run(
            status: status,
            lines: lines,
            startCount: try Data(contentsOf: folder.appending(path: "starts")).count
        )
    }

    @Test func `the last line counts each test once`() throws {
        let run = try run(Self.passed + Self.end)
        #expect(run.status == 0)
        #expect(run.verdict == "Passed: \(run.startCount) passed, 0 failed, 0 skipped")
    }

    @Test func `a test that fails is not run again, and fails the run`() throws {
        let output = """
            ◇ Test "bad" started.
            ✘ Test "bad" recorded an issue at A.swift:1:1: Expectation failed
            ✘ Test "bad" with 2 test cases failed after 0.001 seconds with 1 issue.
            ✘ Test run with 1 test in 1 suite failed after 0.001 seconds with 1 issue.
            """
        let groupCount = try run(Self.passed + Self.end).startCount
        let run = try run(output, ending: "exit 1")
        #expect(run.status == 1 && run.startCount == groupCount)
        #expect(run.verdict == "FAILED: \(groupCount - 1) passed, 1 failed, 0 skipped")
        #expect(run.lines.suffix(2).first == #"  "bad""#)
    }

    @Test(arguments: [("kill -KILL $$", 137), ("exit 1", 1), ("exit 0", 0)])
    func `a group that ends early is never counted as 0 failed`(ending: String, status: Int) throws
    {
        let run = try run(Self.passed + "◇ Test \"fatal\" started.", ending: ending)
        #expect(run.status == 1)
        #expect(
            run.verdict
                == "FAILED: \(run.startCount) passed, 1 failed, 0 skipped; requests ended early with status \(status)"
        )
        #expect(run.lines.suffix(2).first == #"  "fatal" (did not end)"#)
        #expect(!run.lines.contains { $0.hasPrefix("== requests") && $0.contains(" 0 failed") })
    }

    @Test(arguments: [false, true])
    func `a crash outside of any test counts as a failure`(isAfterLastLine: Bool) throws {
        let output = Self.passed + (isAfterLastLine ? Self.end : "")
        let run = try run(output, ending: "kill -KILL $$", pattern: "PrometheusAPITests")
        #expect(run.status == 1)
        #expect(
            run.verdict?.hasPrefix("FAILED: 1 passed, 1 failed, 0 skipped; tests ended") == true
        )
    }

    @Test func `a pattern that matches no test fails`() throws {
        let output = "✔ Test run with 0 tests in 0 suites passed after 0.001 seconds."
        let run = try run(output, ending: "exit 69", pattern: "PrometheusAPITests")
        #expect(run.status == 1 && run.verdict?.hasSuffix("tests matched no test") == true)
    }

    @Test(arguments: [false, true])
    func `skipped tests are counted, and named below their reasons`(isCI: Bool) throws {
        let output = """
            ➜ Suite References skipped: "no reference files"
            ➜ Test "a" skipped: "no reference files"
            ➜ Test "b" skipped: "no reference files"
            ◇ Test "c" started.
            ➜ Test "c" was cancelled after 0.001 seconds: "no network of its own"

            """
        let run = try run(output + Self.end, pattern: "PrometheusAPITests", isCI: isCI)
        #expect(run.status == 0 && run.verdict == "Passed: 0 passed, 0 failed, 3 skipped")
        #expect(
            run.lines.dropLast().suffix(5) == [
                "Skipped (no network of its own):", #"  "c""#,
                "Skipped (no reference files):", #"  "a""#, #"  "b""#,
            ]
        )
    }

    @Test(arguments: [
        (#": "nginx is not installed""#, "nginx is not installed"), (".", "no reason given"),
    ])
    func `a missing program is a skip, and a failure in CI`(comment: String, reason: String) throws
    {
        let output = "➜ Test \"a\" skipped\(comment)\n" + Self.end
        let local = try run(output, pattern: "PrometheusAPITests")
        #expect(local.status == 0 && local.lines.contains("Skipped (\(reason)):"))
        let strict = try run(output, pattern: "PrometheusAPITests", isCI: true)
        #expect(strict.status == 1 && strict.verdict == "FAILED: 0 passed, 1 failed, 0 skipped")
        #expect(strict.lines.suffix(2).first == "  \"a\" (must not be skipped in CI: \(reason))")
    }
}
