/// An error that says why an ingester has not stored a batch.
public protocol ReplicaError: Error {
    var failure: ReplicaFailure { get }

    /// Whether the batch is larger than any ingester accepts, so that a retry cannot succeed.
    var isTooLarge: Bool { get }
}

extension ReplicaError {
    public var isTooLarge: Bool { false }
}

/// The kinds of failed writes to one ingester; the raw values are used as label values of metrics.
public enum ReplicaFailure: String, Sendable, CaseIterable {
    /// There is no connection, or it broke.
    case unreachable
    /// The answer did not come in time.
    case timeout
    /// The ingester is starting, leaving or read-only.
    case notAccepting = "not_accepting"
    /// The ingester, or the queue of writes to it, is full.
    case overloaded
    /// The ingester cannot write its log.
    case storageFailed = "storage_failed"
    case other

    public init(_ error: any Error) { self = (error as? any ReplicaError)?.failure ?? .other }
}

extension IngesterError: ReplicaError {
    /// The phrase in an error message that shows that a tenant has used up its share of an ingester's memory.
    ///
    /// The ingester as a whole is not out of memory in this case. Ingesters of all versions use the same phrase.
    package static let shareOfMemory = "its share of ingester.maxMemory"

    public var failure: ReplicaFailure {
        switch self {
        case .notAcceptingWrites, .notAcceptingReads: .notAccepting
        case .storageFailed: .storageFailed
        case .overloaded: .overloaded
        case .invalidRequest: .other
        }
    }
}
