internal import AsyncHTTPClient
internal import NIOCore
internal import NIOSSL
internal import OutgoingHTTP

extension HTTPClient.Configuration {
    /// The client configuration for requests to one server, with a connect timeout of 5 seconds.
    ///
    /// - Parameter environment: The environment variables. As for curl, `SSL_CERT_FILE` names a PEM file with the
    ///   trusted certificate authorities; without it, the system's authorities are trusted.
    static func single(environment: [String: String], proxy: Proxy? = nil) -> Self {
        var tls = TLSConfiguration.makeClientConfiguration()
        if let file = environment["SSL_CERT_FILE"], !file.isEmpty { tls.trustRoots = .file(file) }
        var configuration = Self.outgoing(timeout: .init(connect: .seconds(5)), proxy: proxy)
        configuration.tlsConfiguration = tls
        return configuration
    }

    /// The configuration for requests to a server through the proxy that the environment names for it.
    ///
    /// - Throws: ``QueryFailure`` if that proxy is invalid.
    static func single(for server: ServerURL, environment: [String: String]) throws -> Self {
        do {
            let proxy = try ProxyVariables(environment).proxy(for: server)
            return single(environment: environment, proxy: proxy)
        } catch {
            throw QueryFailure("\(error)")
        }
    }
}
