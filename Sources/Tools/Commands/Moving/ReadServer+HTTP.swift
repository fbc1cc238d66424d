internal import Foundation
internal import OutgoingHTTP
internal import QueryClient
internal import RemoteReading

extension ReadServer {
    /// Connects to a server and locates its remote-read endpoint.
    ///
    /// - Parameters:
    ///   - authorities: The path of a PEM file of CA certificates, which overrides `SSL_CERT_FILE`.
    ///   - options: The names of the command's tenant and token options, for the error message after status 401 or 403.
    init(
        at server: ServerURL,
        tenant: String?,
        token: String?,
        authorities: String? = nil,
        options: String
    ) async throws {
        var environment = ProcessInfo.processInfo.environment
        if let authorities { environment["SSL_CERT_FILE"] = authorities }
        let connection = try ServerConnection(
            server,
            tenant: tenant,
            token: token,
            environment: environment
        )
        do {
            try await self.init(HTTPTransport(connection: connection), path: connection.path) {
                wait,
                failure in
                ProgressLine.interrupt(
                    with: "trying again in \(ProgressLine.time(wait / .seconds(1))): \(failure)"
                )
                try await Task.sleep(for: wait)
            }
        } catch let failure as ReadFailure where failure.status == 401 || failure.status == 403 {
            throw CommandFailure("\(failure)\ncheck \(options)")
        }
    }
}

private struct HTTPTransport: ReadTransport {
    let connection: ServerConnection

    var origin: String { connection.server.origin }

    func send(_ path: String, body: [UInt8]?) async throws -> ServerReply {
        let answer = try await connection.send(path, body: body)
        return ServerReply(
            status: answer.status,
            contentType: answer.contentType,
            hasMarkedEnd: answer.hasMarkedEnd,
            retryAfter: answer.retryAfter,
            next: answer.next
        )
    }
}
