import Foundation
import TestSupport
import Testing

/// Checks that no test of the first tier (`make test`) sleeps or reads a clock of the machine.
@Suite struct RealTimeTests {
    /// The folders of `Tests` that have the other tiers, or no tests.
    private static let otherFolders = ["System", "Nightly", "Support", "Fixtures"]

    private static let words = [
        "Task.sleep", "Thread.sleep", " sleep(", "usleep(", "nanosleep(", "asyncAfter(",
        "scheduleTask(",
        "ContinuousClock()", "ContinuousClock.now", "Instant.now", "SuspendingClock",
        " .continuous", "SystemClock", "DispatchTime", "NIODeadline.now", " .now", "(.now",
        "Date()", "Date.now", "SinceNow", "systemUptime", "clock_gettime", "gettimeofday",
        "time(nil)",
    ]

    @Test func `the first tier neither sleeps nor reads a real clock`() throws {
        let tests = Checkout.file("Tests")
        let files = try FileManager.default.contentsOfDirectory(atPath: tests.path)
            .filter { !Self.otherFolders.contains($0) && !$0.contains(".") }
            .flatMap { try SourceTree.files(in: tests.appending(path: $0)) }
        #expect(files.count > 100)
        let advice = "use ManualClock or eventually, or move the test to Tests/System"
        for file in files {
            for line in Self.violations(in: file) {
                Issue.record("Tests/\(file.path): \(line.drop { $0 == " " }): \(advice)")
            }
        }
    }

    @Test(arguments: [
        ("try await Task.sleep(for: .seconds(1))", true), ("    sleep(1)", true),
        ("while !isDone { usleep(1000) }", true), ("let start = ContinuousClock.now", true),
        ("#expect(.now - start < limit)", true), ("gate.wait(until: .now + limit)", true),
        ("let now = SystemClock.now()", true), ("let today = Date()", true),
        ("try await clock.sleep(for: .seconds(1))", false), ("let start = clock.now", false),
        ("func sleep(_ duration: Duration) {", false), ("// Task.sleep is not used.", false),
        ("let start = ContinuousClock.Instant.fixed", false), ("let word = \"Date()\"", false),
    ])
    func `the check tells real clocks from others`(line: String, isFound: Bool) {
        let file = SourceTree.File(path: "Core/XTests/X.swift", lines: [line[...]])
        #expect(Self.violations(in: file).count == (isFound ? 1 : 0))
    }

    private static func violations(in file: SourceTree.File) -> [Substring] {
        // Ignore string literals, the interpolation that puts the database's time into SQL, and declarations of `sleep`
        // in test clocks.
        let harmless = /"(?:[^"\\]|\\.)*"|\\\(\.now\)|func sleep/
        return file.lines(with: words).filter { line in
            words.contains(where: String(line).replacing(harmless, with: "").hasBytes)
        }
    }
}
