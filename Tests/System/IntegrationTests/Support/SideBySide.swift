import Dispatch
import Glibc
import Testing

/// Runs a few of the nested suites at once, and each test on a thread that it may block.
///
/// Whole suites wait for their turn, so that the wait is neither part of a test's duration nor of its time limit.
struct SideBySide: SuiteTrait, TestTrait, TestScoping {
    private static let queue = SuiteQueue()

    /// A high descriptor that stays open.
    ///
    /// In a child, Foundation closes descriptors only up to the highest one that was open a moment before. Without this
    /// one, a server could inherit a pipe that another test has just opened, and that test would wait for its end.
    private static let highestDescriptor = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 1000)

    var isRecursive: Bool { true }

    func scopeProvider(for test: Test, testCase: Test.Case?) -> SideBySide? {
        let isNestedSuite = test.isSuite && test.id.nameComponents.count == 2
        return isNestedSuite || testCase != nil ? self : nil
    }

    func provideScope(
        for test: Test,
        testCase: Test.Case?,
        performing function: @Sendable () async throws -> Void
    ) async throws {
        _ = Self.highestDescriptor
        guard test.isSuite else {
            return try await withTaskExecutorPreference(BlockingExecutor()) { try await function() }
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

/// Runs a task outside Swift's pool, which has only one thread for each core.
private final class BlockingExecutor: TaskExecutor {
    private let queue = DispatchQueue(label: "blocking test")

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        queue.async { job.runSynchronously(on: self.asUnownedTaskExecutor()) }
    }
}

extension Tag {
    /// Marks a suite whose tests start clusters of their own; ``SuiteQueue`` runs fewer of those at once.
    @Tag static var startsClusters: Tag
}
