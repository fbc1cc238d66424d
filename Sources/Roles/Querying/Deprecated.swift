public import ClusterInterface

// Names that programs use which were written against an earlier release. They carry no attribute: inside this target
// they would shadow the types themselves, and every use would be a warning.

/// Is in ClusterInterface.
public typealias IngesterDirectory = ClusterInterface.IngesterDirectory

/// Is in ClusterInterface.
public typealias ReadSet = ClusterInterface.ReadSet

extension Querier {
    /// Has no effect: queries run on the executor that the querier was made with.
    @available(*, deprecated, message: "It has no effect; pass an executor to the initializer.")
    @TaskLocal public static var callersExecutor: (any TaskExecutor)?
}
