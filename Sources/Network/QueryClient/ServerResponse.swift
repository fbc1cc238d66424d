internal import AsyncHTTPClient
internal import NIOCore
internal import NIOHTTP1
internal import OutgoingHTTP

/// The complete response to a single request.
struct ServerResponse: Sendable {
    let status: Int
    let body: [UInt8]
    /// The header `X-Engram-Warning`, which reports that the server ignores the tenant.
    let warning: String?
    let retryAfterSeconds: Int?

    /// Sends a request on a connection of its own.
    ///
    /// - Throws: ``QueryFailure`` if there is no response, or if it exceeds the maximum size.
    static func fetch(
        _ request: HTTPClientRequest,
        from server: ServerURL,
        environment: [String: String],
        timeoutSeconds: Double,
        maximumSize: Int
    ) async throws -> ServerResponse {
        let configuration = try HTTPClient.Configuration.single(
            for: server,
            environment: environment
        )
        do {
            return try await HTTPClient.withHTTPClient(configuration: configuration) { client in
                try await fetch(
                    request,
                    with: client,
                    timeoutSeconds: timeoutSeconds,
                    maximumSize: maximumSize
                )
            }
        } catch {
            throw QueryFailure(error, of: server, timeout: timeoutSeconds)
        }
    }

    /// Sends a request with the given HTTP client, and rethrows that client's errors unchanged.
    static func fetch(
        _ request: HTTPClientRequest,
        with client: HTTPClient,
        timeoutSeconds: Double,
        maximumSize: Int
    ) async throws -> ServerResponse {
        try await client.execute(request, within: .seconds(timeoutSeconds)) { response in
            let body = try await response.body.collect(upTo: maximumSize)
            return ServerResponse(
                status: Int(response.status.code),
                body: Array(buffer: body),
                warning: response.headers.first(name: "X-Engram-Warning"),
                retryAfterSeconds: response.headers.first(name: "Retry-After").flatMap { Int($0) }
            )
        }
    }
}
