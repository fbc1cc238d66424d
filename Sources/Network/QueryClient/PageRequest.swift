internal import AsyncHTTPClient
internal import Foundation
internal import NIOCore
internal import NIOHTTP1
package import OutgoingHTTP

/// A request for a page of a process that is meant for operators, such as `/metrics`.
package struct PageRequest: Sendable {
    package var server: ServerURL
    /// Sent as bearer token.
    package var token: String?
    /// The timeout until the response headers arrive, in seconds.
    package var timeout = 5.0

    /// The maximum size of a response in bytes.
    private static let maximumAnswerSize = 64 << 20

    package init(_ server: ServerURL, token: String? = nil) {
        self.server = server
        self.token = token
    }

    /// - Parameters:
    ///   - path: Begins with a slash; the prefix of the server is not added.
    ///   - environment: Names trusted authorities: `SSL_CERT_FILE`.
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
                let answer = try await client.execute(
                    request,
                    timeout: .milliseconds(Int64(timeout * 1000))
                )
                let body = try await answer.body.collect(upTo: Self.maximumAnswerSize)
                return (Int(answer.status.code), String(buffer: body))
            }
        } catch {
            throw QueryFailure(error, of: server, timeout: timeout)
        }
    }
}
