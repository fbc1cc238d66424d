internal import Glibc
package import Testing

/// Runs a few suites of a process at once, and the tests of each suite in turn, on threads that they may block.
///
/// Every suite of the system tier has this trait. Whole suites wait for their turn, so that the wait is neither part of
/// a test's duration nor of its time limit.
package struct SideBySide: SuiteTrait, TestTrait, TestScoping {
    private static let queue = SuiteQueue()

    /// A file descriptor with a high number that stays open, so that child processes do not inherit other descriptors.
    ///
    /// When Foundation starts a child, it closes descriptors only up to the highest one that was open a moment before.
    /// Without this high descriptor, a server could inherit a pipe that another test has just opened. That test would
    /// then keep waiting for the pipe to close.
    private static let highestDescriptor = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 1000)

    /// The nesting level of the suites that wait for their turn; a suite at the top level has 1.
    fileprivate let level: Int

    package var isRecursive: Bool { true }

    package func scopeProvider(for test: Test, testCase: Test.Case?) -> SideBySide? {
        let waitsForTurn = test.isSuite && test.id.nameComponents.count == level
        return waitsForTurn || testCase != nil ? self : nil
    }

    package func provideScope(
        for test: Test,
        testCase: Test.Case?,
        performing function: @Sendable () async throws -> Void
    ) async throws {
        _ = Self.highestDescriptor
        guard test.isSuite else {
            return try await withTaskExecutorPreference(BlockingExecutor.shared) {
                try await function()
            }
        }
        try await Self.queue.run(startsClusters: test.tags.contains(.startsClusters)) {
            try await ParallelizationTrait.serialized.provideScope(
                for: test,
                testCase: nil,
                performing: function
            )
        }
    }
}

extension Trait where Self == SideBySide {
    /// Runs this suite beside a few others.
    package static var sideBySide: Self { SideBySide(level: 1) }

    /// Runs each suite that is nested in this one beside a few others.
    package static var nestedSideBySide: Self { SideBySide(level: 2) }
}

extension Tag {
    /// Marks a suite whose tests start clusters of their own; ``SuiteQueue`` runs fewer of those at once.
    @Tag package static var startsClusters: Tag
}
