internal import PromQL

/// Runs the queries of a script over one kind of storage.
protocol ScriptSource: Sendable {
    /// Whether this source prints a rewritten query and parses it again, which changes the source positions in
    /// annotations.
    var printsQueries: Bool { get }

    /// Runs one query.
    ///
    /// - Throws: ``StorageFault`` if the storage itself is at fault; any other error means that the query
    ///   failed.
    func answer(_ query: ScriptQuery) async throws -> QueryResult
}

/// One query and how it is run.
struct ScriptQuery: Sendable {
    /// The text in the script.
    var text: String
    /// The syntax tree to run instead of parsing `text`; nil to run `text`.
    var expression: Expression?
    /// The start of the query's time range; like `end` and `step`, it is in milliseconds.
    ///
    /// A step of 0 means an instant query.
    var start: Int64
    var end: Int64
    var step: Int64
}

/// An error that fails a case even if the script expects the query to fail.
struct StorageFault: Error, Equatable {
    var reason: String
}
