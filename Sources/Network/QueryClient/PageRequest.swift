internal import AsyncHTTPClient
internal import Foundation
internal import NIOCore
internal import NIOHTTP1
package import OutgoingHTTP

/// A request for one of the pages that a process serves to operators, such as `/metrics`.
package struct PageRequest: Sendable {
    package var server: ServerURL
    /// Sent as bearer token.
    package var token: String?
    /// The time limit for a request and its whole response, in seconds.
    package var timeout = 5.0

    /// The maximum size of a response in bytes.
    private static let maximumAnswerSize = 64 << 20

    package init(_ server: ServerURL, token: String? = nil) {
        self.server = server
        self.token = token
    }

    /// - Parameters:
    ///   - path: The path of the page, beginning with a slash; the server's path prefix is not added.
    ///   - environment: The environment variables; `SSL_CERT_FILE` names the trusted certificate authorities.
    /// - Throws: If there is no response.
    package func get(
        _ path: String,
        environment: [String: String] = [:]
    ) async throws(QueryFailure) -> (status: Int, text: String) {
        let configuration = HTTPClient.Configuration.single(environment: environment)
        var request = HTTPClientRequest(url: "\(server.scheme)://\(server.authority)\(path)")
        if let token { request.headers.add(name: "Authorization", value: "Bearer \(token)") }
        do {
            return try await HTTPClient.withHTTPClient(configuration: configuration) { client in
                let response = try await ServerResponse.fetch(
                    request,
                    with: client,
                    timeoutSeconds: timeout,
                    maximumSize: Self.maximumAnswerSize
                )
                return (response.status, String(decoding: response.body, as: UTF8.self))
            }
        } catch {
            throw QueryFailure(error, of: server, timeout: timeout)
        }
    }
}
