/// Why a query failed.
public enum EvaluationError: Error, Hashable, Sendable, CustomStringConvertible {
    /// The query cannot be evaluated on this data, for example because two elements have the same labels.
    case execution(message: String)
    /// The query is invalid with the given query parameters.
    ///
    /// The message is the same as in Prometheus.
    case invalidQuery(message: String)
    /// The query needed more samples in memory at the same time than allowed.
    case tooManySamples(limit: Int)
    /// The query exceeded its own memory limit, or the limit for all queries together.
    case outOfMemory(MemoryLimitExceeded)
    /// Samples could not be read.
    case unreadable(description: String)
    /// The time limit was reached.
    case timedOut
    /// The client cancelled the query.
    case cancelled

    /// The error message for clients.
    public var message: String {
        switch self {
        case .execution(let message), .invalidQuery(let message): message
        case .tooManySamples:
            "query processing would load too many samples into memory in query execution"
        case .outOfMemory(let limit): limit.description
        case .unreadable(let description): description
        case .timedOut: "query timed out in expression evaluation"
        case .cancelled: "query was canceled in expression evaluation"
        }
    }

    public var description: String { message }

    static let duplicateLabels = EvaluationError.execution(
        message: "vector cannot contain metrics with the same labelset"
    )
}
