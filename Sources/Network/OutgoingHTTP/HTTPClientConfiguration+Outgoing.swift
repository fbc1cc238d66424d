package import AsyncHTTPClient

extension HTTPClient.Configuration {
    /// The settings that all HTTP clients of Engram start from.
    package static func outgoing(timeout: Timeout, proxy: Proxy? = nil) -> Self {
        var configuration = HTTPClient.Configuration(
            // A redirect leads to an address that the user has not named, and a form would arrive without its content.
            redirectConfiguration: .disallow,
            timeout: timeout,
            proxy: proxy
        )
        // The spans of the HTTP client would have the URL, which may hold a secret.
        configuration.tracing.tracer = nil
        // The callers report each failure, and decide whether to try again.
        configuration.connectionPool.retryConnectionEstablishment = false
        return configuration
    }
}
