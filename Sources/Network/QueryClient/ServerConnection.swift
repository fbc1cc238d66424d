internal import AsyncHTTPClient
internal import Foundation
internal import NIOCore
internal import NIOHTTP1
package import OutgoingHTTP

/// Sends requests to one server and streams their responses, as remote read needs.
package final class ServerConnection: Sendable {
    /// A response whose head has arrived.
    package struct Answer {
        package let status: Int
        package let contentType: String
        /// Whether the response marks the end of its body, so that a truncated body can be detected.
        ///
        /// HTTP/2 always marks the end. HTTP/1 marks it with `Content-Length` or chunked encoding; without them, the
        /// body ends when the connection closes.
        package let hasMarkedEnd: Bool
        /// The header `Retry-After`, in seconds.
        package let retryAfter: Int?
        /// The next bytes of the body, and nil at its end; throws ``QueryFailure``.
        package let next: () async throws -> [UInt8]?
    }

    package let server: ServerURL
    private let tenant: String?
    private let token: String?
    private let client: HTTPClient

    /// The read timeout: the maximum number of seconds without a received byte.
    ///
    /// It is well above the two minutes or so after which servers themselves give up on a request.
    private static let silenceLimit: Int64 = 600

    /// - Parameter environment: The environment variables that name proxies, such as `https_proxy`, and trusted
    ///   certificate authorities (`SSL_CERT_FILE`).
    package init(
        _ server: ServerURL,
        tenant: String?,
        token: String?,
        environment: [String: String]
    ) throws {
        self.server = server
        self.tenant = tenant
        self.token = token
        var configuration = try HTTPClient.Configuration.single(
            for: server,
            environment: environment
        )
        configuration.timeout.read = .seconds(Self.silenceLimit)
        client = HTTPClient(configuration: configuration)
    }

    deinit { client.shutdown { [client] _ in withExtendedLifetime(client) {} } }

    /// The path of the server's URL as it was given, without a trailing slash.
    package var path: String { server.atRoot == nil ? server.prefix : "" }

    /// Sends a GET request, or a remote read POST if there is a body.
    ///
    /// - Parameter path: The request path, from the root of the server.
    /// - Throws: ``QueryFailure``.
    package func send(_ path: String, body: [UInt8]?) async throws -> Answer {
        var request = HTTPClientRequest(url: server.origin + path)
        request.authenticate(server, tenant: tenant, token: token)
        if let body {
            request.method = .POST
            request.headers.add(name: "Content-Type", value: "application/x-protobuf")
            request.headers.add(name: "Content-Encoding", value: "snappy")
            request.headers.add(name: "X-Prometheus-Remote-Read-Version", value: "0.1.0")
            request.body = .bytes(ByteBuffer(bytes: body))
        }
        let response = try await explaining {
            try await client.execute(request, timeout: .seconds(Self.silenceLimit))
        }
        var parts = response.body.makeAsyncIterator()
        let headers = response.headers
        return Answer(
            status: Int(response.status.code),
            contentType: headers.first(name: "Content-Type") ?? "",
            hasMarkedEnd: response.version.major > 1 || headers.contains(name: "Content-Length")
                || headers.contains(name: "Transfer-Encoding"),
            retryAfter: headers.first(name: "Retry-After").flatMap { Int($0) }
        ) {
            try await self.explaining { try await parts.next().map(Array.init(buffer:)) }
        }
    }

    private func explaining<Value>(_ body: () async throws -> Value) async throws -> Value {
        do {
            return try await body()
        } catch {
            try Task.checkCancellation()
            throw QueryFailure(error, of: server, timeout: Double(Self.silenceLimit))
        }
    }
}
