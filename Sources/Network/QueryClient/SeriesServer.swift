internal import AsyncHTTPClient
internal import ClusterInterface
internal import Foundation
package import MetricsModel
internal import NIOCore
internal import NIOHTTP1
package import OutgoingHTTP

/// A client that runs queries and writes samples over the HTTP API of a server.
package struct SeriesServer: Sendable {
    /// One series in the result of a query.
    package struct Series: Sendable {
        package var labels: Labels
        /// The timestamps in milliseconds since the Unix epoch, ascending.
        package var timestamps: [Int64]
        /// The values, one for each timestamp.
        package var values: [Double]
        /// Whether some of its points are native histograms, which are left out.
        package var hasHistograms: Bool
    }

    /// The outcome of a write request.
    package struct WriteAnswer: Sendable {
        /// The number of refused samples by reason, as named in the server's metrics, such as `sample-too-old`.
        package var refused: [String: Int] = [:]
        /// The server's error message; empty if everything is stored.
        package var text = ""
    }

    /// The error for a query result that is too large for the client or the server.
    ///
    /// A shorter time range gives a smaller result.
    package struct TooLarge: Error, CustomStringConvertible {
        package var description: String
    }

    /// A group of rules on the server.
    package struct RuleGroup: Sendable, Decodable {
        package var name: String
        /// Its file or namespace.
        package var file: String
        /// The evaluation interval in seconds.
        package var interval: Double
    }

    /// The maximum size of a response in bytes.
    private static let maximumAnswerSize = 32 << 20
    /// The time limit for a request and its whole response, in seconds.
    private static let timeout: Int64 = 150
    /// The maximum number of attempts while the server is busy.
    private static let maximumTries = 30
    /// The longest wait between two tries, in seconds.
    private static let maximumPause = 30

    private let reading: ServerURL
    private let writing: ServerURL
    /// One HTTP client for each server, because a client uses only one proxy, and the servers may need different
    /// proxies.
    private let clients: (reading: HTTPClient, writing: HTTPClient)
    private let tenant: String?
    private let token: String?

    /// Runs the closure with a client for the given servers.
    ///
    /// - Parameters:
    ///   - reading: The server that receives queries.
    ///   - writing: The server that receives samples.
    ///   - environment: The environment variables that name proxies, such as `https_proxy`, and trusted certificate
    ///     authorities (`SSL_CERT_FILE`).
    package static func connect(
        reading: ServerURL,
        writing: ServerURL,
        tenant: String?,
        token: String?,
        environment: [String: String],
        _ body: (SeriesServer) async throws -> Void
    ) async throws {
        let forReads = try HTTPClient.Configuration.single(for: reading, environment: environment)
        let forWrites = try HTTPClient.Configuration.single(for: writing, environment: environment)
        try await HTTPClient.withHTTPClient(configuration: forReads) { reader in
            try await HTTPClient.withHTTPClient(configuration: forWrites) { writer in
                try await body(
                    SeriesServer(
                        reading: reading,
                        writing: writing,
                        clients: (reader, writer),
                        tenant: tenant,
                        token: token
                    )
                )
            }
        }
    }

    /// The rule groups that the server evaluates.
    package func ruleGroups() async throws -> [RuleGroup] {
        struct Content: Decodable { var groups: [RuleGroup] }
        return try await get("rules?type=record", as: Content.self).groups
    }

    /// Sends a GET request to a route below `/api/v1/`, and returns the `data` member of the response.
    package func get<Content: Decodable>(_ path: String, as _: Content.Type) async throws -> Content
    {
        var request = HTTPClientRequest(url: "\(reading)/api/v1/\(path)")
        authorize(&request, for: reading)
        let answer = try await send(request, to: reading, with: clients.reading)
        guard answer.status == 200 else { throw Self.failure(answer, of: reading) }
        return try JSONDecoder().decode(ServerAPI.Envelope<Content>.self, from: Data(answer.body))
            .data
    }

    /// Evaluates an expression at each step; `start`, `end` and `step` are in milliseconds.
    ///
    /// If `start` equals `end`, the request is an instant query, and otherwise a range query.
    ///
    /// - Throws: ``TooLarge`` or ``QueryFailure``.
    package func evaluate(
        _ expression: String,
        from start: Int64,
        through end: Int64,
        step: Int64
    ) async throws -> (series: [Series], warnings: [String]) {
        var query = Query(expression, server: reading)
        query.time =
            start == end
            ? .instant(Self.seconds(start))
            : .range(start: Self.seconds(start), end: Self.seconds(end), step: Self.seconds(step))
        query.tenant = tenant
        query.token = token
        let answer = try await send(query.request, to: reading, with: clients.reading)
        // The server returns 422 if the query exceeds a limit on data read, memory or response size. Other errors of
        // evaluation have the same status, so they are thrown as `TooLarge` too.
        if answer.status == 422 {
            throw TooLarge(description: "\(Self.failure(answer, of: reading))")
        }
        guard answer.status == 200, let content = try? QueryAnswer(answer.body),
            let result = content.data?.result
        else { throw Self.failure(answer, of: reading) }
        return (Series.all(in: result), content.warnings ?? [])
    }

    /// Writes samples.
    ///
    /// - Parameter body: A remote-write 1.0 request, compressed.
    package func write(_ body: [UInt8]) async throws -> WriteAnswer {
        var request = HTTPClientRequest(url: "\(writing)/api/v1/write")
        request.method = .POST
        request.headers.add(name: "Content-Type", value: "application/x-protobuf")
        request.headers.add(name: "Content-Encoding", value: "snappy")
        request.headers.add(name: "X-Prometheus-Remote-Write-Version", value: "0.1.0")
        authorize(&request, for: writing)
        request.body = .bytes(ByteBuffer(bytes: body))
        let answer = try await send(request, to: writing, with: clients.writing)
        if (200..<300).contains(answer.status) { return WriteAnswer() }
        let text = String(decoding: answer.body, as: UTF8.self)
            .trimmingCharacters(in: .whitespacesAndNewlines)
        let refused = Self.refusals(in: text)
        guard answer.status == 400, !refused.isEmpty else {
            throw Self.failure(answer, of: writing)
        }
        return WriteAnswer(refused: refused, text: text)
    }

    /// The counts at the end of a text such as `…, the rest is stored: sample-too-old 3, label_invalid 1`.
    static func refusals(in text: String) -> [String: Int] {
        guard let start = text.range(of: "the rest is stored: ", options: .backwards) else {
            return [:]
        }
        let counts = text[start.upperBound...].split(separator: ", ").compactMap { entry in
            let words = entry.split(separator: " ")
            return words.count == 2 ? Int(words[1]).map { (String(words[0]), $0) } : nil
        }
        return Dictionary(counts, uniquingKeysWith: +)
    }

    private func authorize(_ request: inout HTTPClientRequest, for server: ServerURL) {
        if let tenant { request.headers.add(name: "X-Scope-OrgID", value: tenant) }
        if let user = server.user {
            request.setBasicAuth(username: user, password: server.password ?? "")
        }
        if let token {
            request.headers.replaceOrAdd(name: "Authorization", value: "Bearer \(token)")
        }
    }

    /// Sends a request, and retries it after status 429 or 503, up to `maximumTries` attempts.
    private func send(
        _ request: HTTPClientRequest,
        to server: ServerURL,
        with client: HTTPClient
    ) async throws -> (status: Int, body: [UInt8]) {
        for attempt in 1... {
            let response: ServerResponse
            do {
                response = try await ServerResponse.fetch(
                    request,
                    with: client,
                    timeoutSeconds: Double(Self.timeout),
                    maximumSize: Self.maximumAnswerSize
                )
            } catch is NIOTooManyBytesError {
                throw TooLarge(
                    description:
                        "an answer of \(server) has more than \(Self.maximumAnswerSize) bytes"
                )
            } catch {
                throw QueryFailure(error, of: server, timeout: Double(Self.timeout))
            }
            let isBusy = [429, 503].contains(response.status)
            guard isBusy, attempt < Self.maximumTries else {
                return (response.status, response.body)
            }
            let pause = response.retryAfterSeconds ?? 1
            // A busy server says in `Retry-After` how long to wait, so the wait does not grow with each attempt.
            // `Backoff` only keeps the wait between 1 second and `maximumPause`.
            let backoff = Backoff(first: .seconds(1), longest: .seconds(Self.maximumPause))
            try await Task.sleep(for: backoff.wait(afterFailures: 1, atLeast: .seconds(pause)))
        }
        preconditionFailure("the loop ends only by returning")
    }

    private static func failure(
        _ answer: (status: Int, body: [UInt8]),
        of server: ServerURL
    ) -> QueryFailure {
        QueryFailure(status: answer.status, body: answer.body, of: server)
    }

    /// Formats milliseconds as seconds with three decimals.
    private static func seconds(_ milliseconds: Int64) -> String {
        String(format: "%.3f", Double(milliseconds) / 1000)
    }
}

extension SeriesServer.Series {
    fileprivate static func all(in result: QueryAnswer.Result) -> [Self] {
        switch result {
        case .matrix(let series):
            series.map { Self($0.metric.labels, $0.values ?? [], $0.histograms?.isEmpty == false) }
        case .vector(let elements):
            elements.map {
                Self($0.metric.labels, $0.value.map { [$0] } ?? [], $0.histogram != nil)
            }
        case .single(let point): [Self([:], [point], false)]
        case .none: []
        }
    }

    private init(_ labels: Labels, _ points: [QueryAnswer.FloatPoint], _ hasHistograms: Bool) {
        self.init(
            labels: labels,
            timestamps: points.map { Int64(($0.time * 1000).rounded()) },
            values: points.map { Double($0.text) ?? .nan },
            hasHistograms: hasHistograms
        )
    }
}
