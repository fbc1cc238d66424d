internal import AsyncHTTPClient
internal import NIOCore
internal import NIOHTTP1
package import OutgoingHTTP

/// A PromQL query to a server.
package struct Query: Sendable, Equatable {
    /// The evaluation time or range of the query, as text; the client leaves its validation to the server.
    package enum Time: Sendable, Equatable {
        /// An instant query at the given time; nil means now.
        case instant(String?)
        case range(start: String, end: String, step: String)
    }

    /// How the result is printed.
    package enum Layout: Sendable, Equatable {
        /// A line for each series with all its labels, for scripts.
        case table
        /// A compact layout for people to read.
        case pretty
        /// The response of the server as it is.
        case json
        case csv
    }

    package var expression: String
    package var server: ServerURL
    /// Sent as `X-Scope-OrgID`.
    package var tenant: String?
    /// Sent as bearer token.
    package var token: String?
    package var time = Time.instant(nil)
    package var layout = Layout.table
    /// Whether to ask the server for the plan of the query as well.
    package var explains = false
    /// The time limit for a request and its whole response, in seconds.
    package var timeout = 150.0

    /// The maximum size of a response in bytes.
    private static let maximumAnswerSize = 1 << 30

    package init(_ expression: String, server: ServerURL = .local) {
        self.expression = expression
        self.server = server
    }

    /// Sends the query and formats the response.
    ///
    /// - Parameter environment: The environment variables that name proxies, such as `https_proxy`, and trusted
    ///   certificate authorities (`SSL_CERT_FILE`).
    /// - Throws: ``QueryFailure`` if there is no response.
    package func run(environment: [String: String] = [:]) async throws -> QueryOutput {
        let answer = try await ServerResponse.fetch(
            request,
            from: server,
            environment: environment,
            timeoutSeconds: timeout,
            maximumSize: Self.maximumAnswerSize
        )
        var output = TerminalAnswer.output(status: answer.status, body: answer.body, to: self)
        output.tenantWarning = answer.warning
        return output
    }

    var request: HTTPClientRequest {
        let endpoint = if case .range = time { "query_range" } else { "query" }
        var request = HTTPClientRequest(url: "\(server)/api/v1/\(endpoint)")
        request.method = .POST
        request.headers.add(name: "Content-Type", value: "application/x-www-form-urlencoded")
        request.authenticate(server, tenant: tenant, token: token)
        request.body = .bytes(ByteBuffer(string: form))
        return request
    }

    /// The parameters, percent-encoded.
    var form: String {
        var parameters = [("query", expression)]
        switch time {
        case .instant(let time): if let time { parameters.append(("time", time)) }
        case .range(let start, let end, let step):
            parameters += [("start", start), ("end", end), ("step", step)]
        }
        if explains { parameters.append(("explain", "1")) }
        return parameters.map { "\($0.0)=\(ServerURL.escaped($0.1))" }.joined(separator: "&")
    }
}

extension HTTPClientRequest {
    /// Adds `X-Scope-OrgID` and `Authorization`; a token takes precedence over the credentials in the URL.
    mutating func authenticate(_ server: ServerURL, tenant: String?, token: String?) {
        if let tenant { headers.add(name: "X-Scope-OrgID", value: tenant) }
        if let user = server.user { setBasicAuth(username: user, password: server.password ?? "") }
        if let token { headers.replaceOrAdd(name: "Authorization", value: "Bearer \(token)") }
    }
}

/// What `engram query` prints.
package struct QueryOutput: Sendable, Equatable {
    package var standardOutput = ""
    /// Warnings and errors.
    package var standardError = ""
    package var isSuccess = true
    /// Whether a result in the `pretty` layout has no series, in which case the caller has to tell the user.
    package var lacksSeries = false
    /// The server's warning that the tenant named in the request was ignored; nil if there is none.
    package var tenantWarning: String?
}
