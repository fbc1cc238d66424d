internal import AsyncHTTPClient
internal import Foundation
internal import NIOCore
internal import NIOHTTP1
package import OutgoingHTTP

/// Reads from the HTTP API of a server.
package struct ServerAPI: Sendable {
    package let server: ServerURL
    private let tenant: String?
    private let token: String?
    private let environment: [String: String]

    /// The time limit for a request and its whole response, in seconds.
    private static let timeout: Int64 = 30
    /// The maximum size of a response in bytes.
    private static let maximumAnswerSize = 256 << 20

    /// - Parameter environment: The environment variables that name proxies, such as `https_proxy`, and trusted
    ///   certificate authorities (`SSL_CERT_FILE`).
    package init(
        _ server: ServerURL,
        tenant: String?,
        token: String?,
        environment: [String: String]
    ) {
        self.server = server
        self.tenant = tenant
        self.token = token
        self.environment = environment
    }

    /// Returns the response body of an endpoint of the Prometheus API.
    ///
    /// - Parameter path: What follows `/api/v1/`.
    package func text(_ path: String, _ parameters: [(String, String)] = []) async throws -> String
    {
        let query = parameters.map { "\(ServerURL.escaped($0))=\(ServerURL.escaped($1))" }.joined(
            separator: "&"
        )
        return try await get("\(server)/api/v1/\(path)?\(query)")
    }

    /// Fetches a page outside the Prometheus API, such as `/metrics`.
    package func page(_ path: String) async throws -> String {
        try await get(server.description.replacing(/\/prometheus$/, with: "") + path)
    }

    /// - Throws: ``QueryFailure`` if the text is not the JSON of that type.
    package func decode<Content: Decodable>(_ text: String) throws -> Content {
        guard let content = try? JSONDecoder().decode(Content.self, from: Data(text.utf8)) else {
            throw QueryFailure(
                "\(server.authority) does not answer as Engram does: \(text.prefix(200))"
            )
        }
        return content
    }

    /// The warning of a server that ignores the tenant; nil if there is none, or if the request fails.
    package func tenantWarning() async -> String? {
        guard tenant != nil else { return nil }
        return try? await response(from: "\(server)/api/v1/query?query=1").warning
    }

    private func get(_ url: String) async throws -> String {
        String(decoding: try await response(from: url).body, as: UTF8.self)
    }

    private func response(from url: String) async throws -> ServerResponse {
        var request = HTTPClientRequest(url: url)
        request.authenticate(server, tenant: tenant, token: token)
        let answer = try await ServerResponse.fetch(
            request,
            from: server,
            environment: environment,
            timeoutSeconds: Double(Self.timeout),
            maximumSize: Self.maximumAnswerSize
        )
        guard answer.status == 200 else {
            throw QueryFailure(status: answer.status, body: answer.body, of: server)
        }
        return answer
    }

    /// How the API of Prometheus wraps its responses.
    package struct Envelope<Content: Decodable>: Decodable {
        package let data: Content
        package let warnings: [String]?
    }
}
