internal import AsyncHTTPClient
internal import NIOCore
internal import NIOSSL

extension HTTPClient.Configuration {
    /// For one request to a server of Engram.
    ///
    /// - Parameter environment: `SSL_CERT_FILE` names a PEM file with the trusted authorities, as for curl; without it,
    ///   those of the system are trusted.
    static func single(environment: [String: String], proxy: Proxy? = nil) -> Self {
        var tls = TLSConfiguration.makeClientConfiguration()
        if let file = environment["SSL_CERT_FILE"], !file.isEmpty { tls.trustRoots = .file(file) }
        var configuration = HTTPClient.Configuration(
            tlsConfiguration: tls,
            // A redirected form would arrive without its content.
            redirectConfiguration: .disallow,
            timeout: .init(connect: .seconds(5)),
            proxy: proxy
        )
        configuration.connectionPool.retryConnectionEstablishment = false
        return configuration
    }
}
