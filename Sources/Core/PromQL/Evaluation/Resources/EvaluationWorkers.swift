/// Threads that share the work of an evaluation.
public protocol EvaluationWorkers: Sendable {
    /// The number of calls that can run at the same time, including the caller's thread; at least 1.
    var count: Int { get }

    /// Calls the body once for each index below `count`, several at the same time.
    ///
    /// Returns when all calls have returned.
    func forEach(_ count: Int, _ body: @escaping @Sendable (Int) -> Void)
}

/// Runs everything on the caller's thread.
public struct SerialWorkers: EvaluationWorkers {
    public init() {}

    public var count: Int { 1 }

    public func forEach(_ count: Int, _ body: @escaping @Sendable (Int) -> Void) {
        for index in 0..<count { body(index) }
    }
}
