internal import AsyncHTTPClient
internal import Foundation
internal import NIOCore
internal import NIOPosix
internal import OutgoingHTTP

/// A failed request to a server, with a message for the user.
package struct QueryFailure: Error, Equatable, CustomStringConvertible {
    package let description: String
    /// Whether the server has answered that it serves no such path.
    package private(set) var isNotFound = false

    init(_ description: String) { self.description = description }

    /// Describes an error response.
    init(status: Int, body: [UInt8], of server: ServerURL) {
        let message =
            (try? QueryAnswer(body))?.error
            ?? String(decoding: body.prefix(2000), as: UTF8.self).trimmingCharacters(
                in: .whitespacesAndNewlines
            )
        description = "\(server): status \(status): \(RefusalText.text(message, status: status))"
        isNotFound = status == 404
    }

    /// - Parameter timeout: The timeout of the request in seconds.
    init(_ error: any Error, of server: ServerURL, timeout: Double) {
        let server = server.authority
        description =
            switch error {
            // Connections to an IP address fail with `IOError`, and connections to a name with `NIOConnectionError`.
            case let error as IOError: Self.text(of: error, at: server)
            case let error as NIOConnectionError: Self.text(of: error)
            case let error as HTTPClientError: Self.text(of: error, of: server, timeout)
            case _ where "\(error)".contains("CERTIFICATE_VERIFY_FAILED"):
                "this machine does not trust the certificate of \(server); SSL_CERT_FILE can name its authority"
            default: "no answer from \(server): \(error)"
            }
    }

    /// Describes a failed connection by the address that was tried; if a proxy is used, that is the proxy's address.
    private static func text(of error: NIOConnectionError) -> String {
        guard let refusal = error.connectionErrors.lazy.compactMap({ $0.error as? IOError }).first
        else { return "cannot find the host \(error.host)" }
        return text(of: refusal, at: "\(error.host):\(error.port)")
    }

    private static func text(of error: IOError, at address: String) -> String {
        if error.errnoCode == ECONNRESET || error.errnoCode == EPIPE {
            return "\(address) closed the connection before its answer ended"
        }
        let reason = String(cString: strerror(error.errnoCode)).lowercased()
        return "cannot connect to \(address): \(reason)"
    }

    private static func text(
        of error: HTTPClientError,
        of server: String,
        _ timeout: Double
    ) -> String {
        switch error {
        case .connectTimeout: "cannot connect to \(server): no answer within 5 seconds"
        case .deadlineExceeded: "\(server) did not answer within \(timeout) seconds"
        case .remoteConnectionClosed: "\(server) closed the connection before its answer ended"
        case .invalidProxyResponse: "the proxy refused to connect to \(server)"
        case .proxyAuthenticationRequired:
            "the proxy needs a user and a password: http://USER:PASSWORD@HOST:PORT"
        default: "no answer from \(server): \(error.shortDescription.lowercased())"
        }
    }
}
