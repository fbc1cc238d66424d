import Foundation
import SuiteScheduling
import TestSupport
import Testing

/// Runs the contract tests of `StorageTests` against PostgreSQL behind pgbouncer, in a child process.
@Suite(
    .sideBySide,
    .enabled(
        if: ThrowawayPgBouncer.unavailableReason == nil,
        "pgbouncer or PostgreSQL is not installed"
    )
)
struct PooledContractTests {
    @Test func `the contract of stores holds behind pgbouncer`() throws {
        let tests = try FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")
        // The child fails if a test fails or none matches. Its standard error becomes the text of the error.
        try Command.run([
            "ENGRAM_TEST_STORE=pgbouncer", "sh", "-c", #""$@" >&2"#, "sh", tests,
            "--testing-library", "swift-testing", "--quiet", "--filter",
            #"^StorageTests\..*\(kind:\)"#, "--experimental-maximum-parallelization-width", "4",
        ])
    }
}
