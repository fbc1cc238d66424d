internal import AsyncHTTPClient
internal import NIOCore
internal import NIOHTTP1
package import OutgoingHTTP

/// Sends the same queries to two servers, one after the other, and compares their responses and response times.
package struct ServerComparison: Sendable {
    /// A server with the tenant and the token to send to it.
    package struct Side: Sendable {
        package var server: ServerURL
        /// Sent as `X-Scope-OrgID`.
        package var tenant: String?
        /// Sent as bearer token.
        package var token: String?

        package init(_ server: ServerURL, tenant: String? = nil, token: String? = nil) {
            self.server = server
            self.tenant = tenant
            self.token = token
        }
    }

    /// The outcome of one query.
    package struct Outcome: Sendable {
        package var query: ComparedQuery
        /// Descriptions of the differences between the two responses; empty if they agree.
        package var differences: [String]
        /// How long each server took to respond; nil if it returned an error or did not respond.
        package var durations: (first: Duration?, second: Duration?)
        /// Whether the agreement says little, because both responses are errors or both have no series.
        package var isEmpty = false
        /// The error with which the first server has answered.
        package var error: String?
    }

    package var first: Side
    package var second: Side
    /// The evaluation time or range for queries that do not specify one.
    package var time: Query.Time
    /// Two values are equal if they differ by at most this fraction of the larger one.
    package var tolerance = 1e-6
    /// Labels that only one of the servers has.
    package var ignoredLabels: [String] = []
    /// The time limit for a request and its whole response, in seconds.
    package var timeout = 150.0

    /// The maximum size of a response in bytes; two responses are in memory at the same time.
    private static let maximumAnswerSize = 64 << 20

    package init(_ first: Side, _ second: Side, time: Query.Time) {
        self.first = first
        self.second = second
        self.time = time
    }

    /// Fetches the most expensive recent queries from the first server.
    ///
    /// - Throws: ``QueryFailure``.
    package func topQueries(
        limit: Int,
        environment: [String: String]
    ) async throws -> [ComparedQuery] {
        try await with(first, environment) { client in
            let path = "status/top_queries?limit=\(limit)"
            let (status, body) = try await answer(client.request(to: path), from: client)
            guard status == 200, let queries = try? ComparedQuery.read(topQueries: body) else {
                throw QueryFailure(
                    "\(client.side.server) has no list of its last queries; name a file with --queries"
                )
            }
            return queries
        }
    }

    /// Sends each query to both servers.
    ///
    /// - Parameter take: Called with each outcome as soon as it is known.
    /// - Throws: ``QueryFailure`` if a server cannot be reached at all.
    package func run(
        _ queries: [ComparedQuery],
        environment: [String: String],
        _ take: (Outcome) -> Void
    ) async throws {
        try await with(first, environment) { first in
            try await with(second, environment) { second in
                for (index, query) in queries.enumerated() {
                    // Alternate which server is asked first, because the second request may benefit from a cache that
                    // both servers use.
                    let isFirstFirst = index.isMultiple(of: 2)
                    let early = await ask(query, isFirstFirst ? first : second)
                    let late = await ask(query, isFirstFirst ? second : first)
                    take(outcome(query, isFirstFirst ? (early, late) : (late, early)))
                }
            }
        }
    }

    /// A server with its connection.
    private struct Client {
        var side: Side
        let connection: HTTPClient

        /// - Parameter path: The path below `/api/v1`.
        func request(to path: String) -> HTTPClientRequest {
            var request = HTTPClientRequest(url: "\(side.server)/api/v1/\(path)")
            request.authenticate(side.server, tenant: side.tenant, token: side.token)
            return request
        }
    }

    private typealias Answer = (result: Result<QueryAnswer, QueryFailure>, duration: Duration?)

    private func outcome(_ query: ComparedQuery, _ answers: (Answer, Answer)) -> Outcome {
        var comparison = AnswerComparison()
        comparison.tolerance = query.tolerance ?? tolerance
        comparison.ignoredLabels = ignoredLabels
        comparison.rangeStart = query.rangeStart
        let differences =
            switch (answers.0.result, answers.1.result) {
            case (.success(let first), .success(let second)):
                comparison.differences(first, second)
            case (let first, let second):
                [("A", first), ("B", second)].compactMap { name, result in
                    if case .failure(let failure) = result { "\(name): \(failure)" } else { nil }
                }
            }
        return Outcome(
            query: query,
            differences: differences,
            durations: (answers.0.duration, answers.1.duration),
            isEmpty: differences.isEmpty
                && (try? answers.0.result.get()).map(comparison.hasValues) != true,
            error: (try? answers.0.result.get())?.error
        )
    }

    private func ask(_ compared: ComparedQuery, _ client: Client) async -> Answer {
        var query = Query(compared.expression, server: client.side.server)
        query.tenant = client.side.tenant
        query.token = client.side.token
        query.time = compared.time ?? time
        let began = ContinuousClock.now
        do throws(QueryFailure) {
            let (status, body) = try await answer(query.request, from: client)
            let duration = ContinuousClock.now - began
            guard let read = try? QueryAnswer(body) else {
                throw QueryFailure("status \(status), and not an answer of the query API")
            }
            return (.success(read), read.data == nil ? nil : duration)
        } catch {
            return (.failure(error), nil)
        }
    }

    private func answer(
        _ request: HTTPClientRequest,
        from client: Client
    ) async throws(QueryFailure) -> (status: Int, body: [UInt8]) {
        do {
            let response = try await ServerResponse.fetch(
                request,
                with: client.connection,
                timeoutSeconds: timeout,
                maximumSize: Self.maximumAnswerSize
            )
            return (response.status, response.body)
        } catch is NIOTooManyBytesError {
            throw QueryFailure("the answer has more than \(Self.maximumAnswerSize >> 20) MiB")
        } catch {
            throw QueryFailure(error, of: client.side.server, timeout: timeout)
        }
    }

    /// Runs the body with a connection that stays open, so that connection setup is not measured.
    private func with<Value>(
        _ side: Side,
        _ environment: [String: String],
        _ body: (Client) async throws -> Value
    ) async throws -> Value {
        let configuration = try HTTPClient.Configuration.single(
            for: side.server,
            environment: environment
        )
        return try await HTTPClient.withHTTPClient(configuration: configuration) { connection in
            var client = Client(side: side, connection: connection)
            client.side.server = try await found(client)
            return try await body(client)
        }
    }

    /// Detects the path prefix of the server's query API, and returns the URL with that prefix.
    ///
    /// Prometheus usually serves its API at the root, and other servers serve it below `/prometheus`.
    private func found(_ client: Client) async throws -> ServerURL {
        // Send the probe even if the URL has an explicit path and needs no detection, so that an unreachable server is
        // noticed at once.
        guard try await lacksQueries(client), let root = client.side.server.atRoot else {
            return client.side.server
        }
        var other = client
        other.side.server = root
        guard try await !lacksQueries(other) else {
            throw QueryFailure("\(root) does not answer queries")
        }
        return root
    }

    /// Whether `/api/v1/query` returns 404.
    ///
    /// The request contains no query, so a server that has this path responds with a different error status.
    private func lacksQueries(_ client: Client) async throws -> Bool {
        try await answer(client.request(to: "query"), from: client).status == 404
    }
}
