package import AsyncHTTPClient
internal import Foundation
internal import Machine
internal import NIOCore
internal import NIOHTTP1
internal import NIOSSL

/// The HTTP client setup for fetching the key sets that verify tokens, sending alerts and spans, and searching Jaeger.
///
/// Redirects are not followed, because they could lead to addresses that the operator has not configured.
package struct OutgoingRequests: Sendable {
    /// The environment, which names proxies (`https_proxy`) and additional certificate authorities (`SSL_CERT_FILE`).
    package let environment: [String: String]
    /// Longest time without progress: while connecting, sending, and reading the head or the body of the response.
    let silenceLimit: Duration
    /// The timeout for a request and its whole response; unlike ``silenceLimit``, it also ends a response that arrives
    /// very slowly.
    let timeLimit: Duration

    package init(
        environment: [String: String] = ProcessInfo.processInfo.environment,
        silenceLimit: Duration = .seconds(5),
        timeLimit: Duration = .seconds(30)
    ) {
        self.environment = environment
        self.silenceLimit = silenceLimit
        self.timeLimit = timeLimit
    }

    /// Runs `body` with a client for one server.
    ///
    /// If the proxy setting for the server is invalid, each request fails with an error that says so.
    ///
    /// - Parameters:
    ///   - url: The URL of the server; its scheme, host and port decide which proxy is used.
    ///   - address: The IP address to connect to instead of resolving the host. The certificate must still be for the
    ///     host of the URL.
    package func withClient<Value>(
        for url: String,
        address: String? = nil,
        _ body: (Client) async throws -> Value
    ) async throws -> Value {
        let server = URLComponents(string: url)
        let proxy = Result { try self.proxy(for: server, address: address) }
        let silence = TimeAmount(silenceLimit)
        var configuration = HTTPClient.Configuration.outgoing(
            timeout: .init(connect: silence, read: silence, write: silence),
            proxy: try? proxy.get()
        )
        if let address, let host = server?.host { configuration.dnsOverride = [host: address] }
        return try await HTTPClient.withHTTPClient(configuration: configuration) { client in
            try await body(Client(setup: self, client: client, proxy: proxy))
        }
    }

    /// Returns the proxy for a URL, or nil for a direct connection; `no_proxy` may name the host or its IP address.
    private func proxy(
        for url: URLComponents?,
        address: String?
    ) throws -> HTTPClient.Configuration.Proxy? {
        guard var url else { return nil }
        (url.query, url.fragment) = (nil, nil)
        guard let server = url.string.flatMap({ ServerURL($0) }) else { return nil }
        return try ProxyVariables(environment).proxy(for: server, address: address)
    }

    /// The file of `SSL_CERT_FILE`; nil if there is none that can be read.
    private var trustRootsFile: String? {
        environment["SSL_CERT_FILE"].flatMap { access($0, R_OK) == 0 ? $0 : nil }
    }

    /// Rewrites known HTTP client and TLS errors as messages for operators; other errors are returned unchanged.
    private func explained(_ error: any Error) -> any Error {
        switch error {
        case let error as HTTPClientError where error == .connectTimeout:
            return Failure("there is no connection after \(silenceLimit)")
        case let error as HTTPClientError where error == .readTimeout || error == .writeTimeout:
            return Failure("the server was silent for \(silenceLimit)")
        case let error as HTTPClientError where error == .deadlineExceeded:
            return Failure("the response did not end within \(timeLimit)")
        case let error as HTTPClientError
        where error == .invalidProxyResponse || error == .proxyAuthenticationRequired:
            return Failure("the proxy refused the connection; no_proxy names servers without one")
        case let error as NIOSSLError where "\(error)".contains("CERTIFICATE_VERIFY_FAILED"):
            let reason = "the certificate of the server is not trusted, or has expired"
            guard let file = environment["SSL_CERT_FILE"], !file.isEmpty, trustRootsFile == nil
            else { return Failure("\(reason); SSL_CERT_FILE can name its authority") }
            return Failure("\(reason); SSL_CERT_FILE names \(file), which cannot be read")
        default: return error
        }
    }

    /// Sends requests to one server.
    package struct Client: Sendable {
        fileprivate let setup: OutgoingRequests
        fileprivate let client: HTTPClient
        fileprivate let proxy: Result<HTTPClient.Configuration.Proxy?, any Error>

        /// Sends a request, and reads its response within the time limits.
        ///
        /// - Parameters:
        ///   - request: The request. If it has its own TLS configuration, the certificate authorities in
        ///     `SSL_CERT_FILE` are added to that configuration.
        ///   - read: Receives the response, and may read all or only part of the body.
        package func send<Value: Sendable>(
            _ request: HTTPClientRequest,
            read: @escaping @Sendable (HTTPClientResponse) async throws -> Value
        ) async throws -> Value {
            _ = try proxy.get()
            let (request, limit) = (completed(request), setup.timeLimit)
            do {
                return try await client.execute(request, within: limit, read: read)
            } catch {
                throw setup.explained(error)
            }
        }

        private func completed(_ request: HTTPClientRequest) -> HTTPClientRequest {
            var request = request
            request.headers.replaceOrAdd(
                name: "user-agent",
                value: "engram/\(BuildInformation.version)"
            )
            if request.url.lowercased().hasPrefix("https:"), let file = setup.trustRootsFile {
                var tls = request.tlsConfiguration ?? .makeClientConfiguration()
                tls.additionalTrustRoots.append(.file(file))
                request.tlsConfiguration = tls
            }
            return request
        }
    }

    /// The error for a request that did not get a complete response.
    package struct Failure: Error, Equatable, CustomStringConvertible {
        package let description: String

        package init(_ description: String) { self.description = description }
    }
}
