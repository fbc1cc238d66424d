internal import ClusterInterface
public import PromQL

/// Why a query failed.
public enum QueryError: Error, CustomStringConvertible {
    /// The query or a parameter is invalid; the string is shown to the client as the error message.
    case badData(String)
    case parse(ParseError)
    case evaluation(EvaluationError)
    /// A limit of this process was reached.
    case limit(String)
    case timeout(String)
    case cancelled
    /// Too many queries are waiting.
    case tooManyWaiting(limit: Int)
    /// An ingester or other process that a complete answer needs does not answer.
    case unavailable(String)
    /// The store does not answer; the text has the reason.
    case storeAway(String)
    /// Stored bytes are damaged.
    case damaged(String)

    public var description: String {
        switch self {
        case .badData(let text), .limit(let text), .timeout(let text), .unavailable(let text),
            .storeAway(let text), .damaged(let text):
            text
        case .parse(let error): String(describing: error)
        case .evaluation(let error): String(describing: error)
        case .cancelled: "query was canceled in query execution"
        case .tooManyWaiting(let limit):
            "too many outstanding requests: \(limit) queries wait already"
        }
    }
}

extension QueryError {
    /// The query error for an error of the store.
    init(_ error: StoreError) {
        switch error {
        case .corrupt, .missing: self = .damaged(error.description)
        case .unavailable: self = .storeAway(error.description)
        default: self = .unavailable(error.description)
        }
    }

    /// Runs `work` and translates errors of the store into query errors.
    static func translating<Value>(_ work: () async throws -> Value) async throws -> Value {
        do {
            return try await work()
        } catch let error as StoreError {
            throw QueryError(error)
        }
    }
}
