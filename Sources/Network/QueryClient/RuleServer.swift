internal import AsyncHTTPClient
internal import Foundation
internal import NIOCore
internal import NIOHTTP1
package import OutgoingHTTP

/// The rule groups on a server, through its configuration API.
package struct RuleServer: Sendable {
    package var server: ServerURL
    package var tenant: String?
    /// Sent as bearer token.
    package var token: String?
    /// The time limit for a request and its whole response, in seconds.
    package var timeout = 30.0

    /// The maximum size of a response in bytes.
    private static let maximumAnswerSize = 256 << 20

    package init(_ server: ServerURL = .local) {
        self.server = server
    }

    /// Returns all groups by namespace as YAML, except for the groups from the server's `rules.directory`.
    package func groups(environment: [String: String]) async throws -> String {
        try await send(.GET, "?source=api&objectives=true", nil, environment)
    }

    /// Creates or replaces a group.
    ///
    /// - Parameter group: The rule group as YAML.
    package func write(
        _ group: String,
        to namespace: String,
        environment: [String: String]
    ) async throws {
        _ = try await send(.POST, "/" + ServerURL.escaped(namespace), group, environment)
    }

    /// Deletes a group.
    ///
    /// - Returns: The server's warnings, for example that the group stays active because a file in the server's
    ///   `rules.directory` also defines it.
    package func delete(
        _ group: String,
        from namespace: String,
        environment: [String: String]
    ) async throws -> [String] {
        struct Response: Decodable { var warnings: [String]? }
        let path = "/\(ServerURL.escaped(namespace))/\(ServerURL.escaped(group))"
        let body = try await send(.DELETE, path, nil, environment)
        return (try? JSONDecoder().decode(Response.self, from: Data(body.utf8)))?.warnings ?? []
    }

    /// - Returns: The body of a successful response.
    private func send(
        _ method: HTTPMethod,
        _ path: String,
        _ body: String?,
        _ environment: [String: String]
    ) async throws -> String {
        var request = HTTPClientRequest(url: "\(server)/config/v1/rules\(path)")
        request.method = method
        request.authenticate(server, tenant: tenant, token: token)
        if let body {
            request.headers.add(name: "Content-Type", value: "application/yaml")
            request.body = .bytes(ByteBuffer(string: body))
        }
        let answer = try await ServerResponse.fetch(
            request,
            from: server,
            environment: environment,
            timeoutSeconds: timeout,
            maximumSize: Self.maximumAnswerSize
        )
        guard (200..<300).contains(answer.status) else {
            throw QueryFailure(status: answer.status, body: answer.body, of: server)
        }
        return String(decoding: answer.body, as: UTF8.self)
    }
}
