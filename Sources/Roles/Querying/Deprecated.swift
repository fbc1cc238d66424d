public import ClusterInterface

// Aliases for programs that were written against an earlier release. They are not marked as deprecated, because they
// shadow the original types inside this target. Every use of these types here would then cause a warning.

/// An alias of the type in ClusterInterface.
public typealias IngesterDirectory = ClusterInterface.IngesterDirectory

/// An alias of the type in ClusterInterface.
public typealias ReadSet = ClusterInterface.ReadSet

extension Querier {
    /// Has no effect: queries run on the executor that the querier was made with.
    @available(*, deprecated, message: "It has no effect; pass an executor to the initializer.")
    @TaskLocal public static var callersExecutor: (any TaskExecutor)?
}
