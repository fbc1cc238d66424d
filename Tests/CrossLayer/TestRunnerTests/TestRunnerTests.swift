import Foundation
import Testing

/// Checks how `scripts/run-tests` interprets the events and the exit of a test process.
@Suite struct TestRunnerTests {
    private static let hang = "exec tail -f /dev/null"
    private let package: FakePackage

    init() throws { package = try FakePackage() }

    @Test func `a test that fails is counted once, is not run again, and stops no other`() throws {
        try package.add(
            events: [.started("bad"), .issue("bad"), .issue("bad"), .ended("bad"), .runEnded],
            ending: "exit 1"
        )
        try package.add("BTests")
        let run = try package.run()
        #expect(run.status == 1)
        #expect(run.targets == ["ATests", "BTests"])
        #expect(run.verdict == "FAILED: 1 passed, 1 failed, 0 skipped")
        let message = "ATests/A.swift:7:9: Expectation failed"
        #expect(run.lines.starts(with: ["✘ ATests.bad", message]))
        #expect(run.lines(below: "Failed:", count: 2) == ["ATests.bad", message])
    }

    @Test func `known issues and warnings are not failures`() throws {
        try package.add(events: [
            .started("a"), .issue("a", symbol: "passWithKnownIssue"),
            .issue("a", symbol: "warning"), .ended("a"), .runEnded,
        ])
        #expect(try package.run().verdict == "Passed: 1 passed, 0 failed, 0 skipped")
    }

    @Test(arguments: [
        ("kill -KILL $$", "signal 9"), ("exit 1", "status 1"), ("exit 0", "status 0"),
    ])
    func `a crash names the unfinished tests and shows the output`(
        ending: String,
        cause: String
    ) throws {
        try package.add(
            events: [.started("a"), .started("b"), .planned("waiting")],
            ending: "echo Fatal error: oops >&2; " + ending
        )
        let run = try package.run()
        #expect(run.status == 1)
        let message = "did not end: ATests ended unexpectedly with \(cause)"
        let expected = ["ATests.a", message, "ATests.b", message]
        #expect(run.lines(below: "Failed:", count: 4) == expected)
        #expect(run.lines.contains("ATests.waiting"))
        #expect(run.lines.contains("Fatal error: oops"))
    }

    @Test(arguments: [false, true])
    func `a crash outside of any test counts as a failure`(isAfterLastEvent: Bool) throws {
        let events: [FakeEvent] = [.started("a"), .ended("a"), .runEnded]
        try package.add(events: events.dropLast(isAfterLastEvent ? 0 : 1), ending: "kill -KILL $$")
        let run = try package.run()
        #expect(run.status == 1)
        #expect(run.verdict == "FAILED: 1 passed, 1 failed, 0 skipped")
    }

    @Test func `a process that hangs is killed`() throws {
        try package.add(events: [], ending: Self.hang)
        let run = try package.run("--timeout", "0")
        #expect(run.status == 1)
        #expect(run.lines.contains("ATests made no progress for 0 s"))
    }

    @Test func `an interruption starts no further target and leaves no process`() throws {
        let server = "setsid sh -c '\(Self.hang)' & printf '%s\\n' $! $$ >processes"
        try package.add(events: [.started("a")], ending: "\(server); kill -INT $PPID; \(Self.hang)")
        try package.add("BTests")
        let run = try package.run("--grace", "0")
        #expect(run.status == 130)
        #expect(run.targets == ["ATests"])
        let exist = try package.lines(of: "processes")
            .map { FileManager.default.fileExists(atPath: "/proc/" + $0) }
        #expect(exist == [false, false])
    }

    @Test func `the slowest tests are listed with their own times`() throws {
        try package.add(events: [
            .started("a"), .started("b"), .ended("b", at: 2), .started("cases", at: 2),
            FakeEvent(kind: "testCaseStarted", test: "cases", second: 2),
            FakeEvent(kind: "testCaseEnded", test: "cases", second: 7),
            .ended("cases", at: 7), .started("c", at: 7), .ended("c", at: 8), .ended("a", at: 9),
            .runEnded,
        ])
        let expected = [
            "9.0 s  ATests.a", "5.0 s  ATests.cases", "2.0 s  ATests.b", "1.0 s  ATests.c",
        ]
        #expect(try package.run().lines(below: "Slowest tests:", count: 4) == expected)
    }

    @Test(arguments: [false, true])
    func `skipped tests are counted, and named below their reasons`(isCI: Bool) throws {
        try package.add(events: [
            .skipped("Suite", because: "no files"), .skipped("a", because: "no files"),
            .skipped("b", because: "no files"),
            .started("c"), .cancelled("c", because: "no network"), .runEnded,
        ])
        let run = try package.run(isCI: isCI)
        #expect(run.status == 0)
        #expect(run.verdict == "Passed: 0 passed, 0 failed, 3 skipped")
        let expected = ["ATests.a", "ATests.b", "Skipped (no network):", "ATests.c"]
        #expect(run.lines(below: "Skipped (no files):", count: 4) == expected)
    }

    @Test(arguments: ["nginx is not installed", nil])
    func `a missing program or reason is a skip, and a failure in CI`(comment: String?) throws {
        try package.add(events: [.skipped("a", because: comment), .runEnded])
        let reason = comment ?? "no reason given"
        let local = try package.run()
        #expect(local.status == 0)
        #expect(local.lines.contains("Skipped (\(reason)):"))
        let strict = try package.run(isCI: true)
        #expect(strict.status == 1)
        #expect(strict.verdict == "FAILED: 0 passed, 1 failed, 0 skipped")
        #expect(strict.lines.contains("must not be skipped in CI: \(reason)"))
    }
}
