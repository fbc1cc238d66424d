import CLibpq
import ClusterInterface

extension StoreError {
    /// Creates the store error for a failed statement.
    ///
    /// An error that may go away without a change to Engram, such as a missing privilege or a full disk, becomes
    /// `unavailable`. If the schema rejects a value, a retry would fail in the same way, so that error becomes
    /// `corrupt`.
    init(_ result: PostgresResult, isAlive: Bool) {
        let code = result.errorCode ?? ""
        let cause = code.isEmpty ? result.errorMessage : "\(result.errorMessage) (SQLSTATE \(code))"
        switch isAlive ? code.prefix(2) : "" {
        case "22", "23": self = .corrupt(cause)
        // The connection has failed, the statement has timed out, or the server is shutting down.
        case "", "08", "57": self = .unavailable(cause)
        default: self = .refused(cause)
        }
    }

    /// The store error for a connection that could not be opened.
    ///
    /// - Parameter message: The message of libpq, which has no code for such errors.
    init(connecting message: String) {
        let hasAnswered = ["FATAL:", "session is read-only"].contains { message.contains($0) }
        let isStartingOrStopping = message.contains("the database system is")
        self = hasAnswered && !isStartingOrStopping ? .refused(message) : .unavailable(message)
    }

    /// The cause of an `unavailable` error without the usual prefix; for other errors, the whole description.
    var cause: String {
        guard case .unavailable(let cause) = self else { return description }
        return cause
    }
}
