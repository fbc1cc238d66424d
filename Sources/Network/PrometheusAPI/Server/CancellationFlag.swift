internal import Synchronization

/// Tells a thread that the task it works for was cancelled.
public final class CancellationFlag: Sendable {
    private let state = Atomic(false)

    public init() {}

    public var isCancelled: Bool { state.load(ordering: .relaxed) }

    public func cancel() { state.store(true, ordering: .relaxed) }

    /// - Throws: `CancellationError` if the task was cancelled.
    func check() throws {
        if isCancelled { throw CancellationError() }
    }
}
