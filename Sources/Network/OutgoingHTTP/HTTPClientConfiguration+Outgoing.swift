package import AsyncHTTPClient

extension HTTPClient.Configuration {
    /// The settings that all HTTP clients of Engram start from.
    package static func outgoing(timeout: Timeout, proxy: Proxy? = nil) -> Self {
        var configuration = HTTPClient.Configuration(
            // Do not follow redirects: they could lead to an address that the user has not configured, and they would
            // drop the body of a form request.
            redirectConfiguration: .disallow,
            timeout: timeout,
            proxy: proxy
        )
        // Disable the HTTP client's tracing, because its spans would contain the URL, which may hold a secret.
        configuration.tracing.tracer = nil
        // Do not retry connections here, because the callers report each failure and decide whether to try again.
        configuration.connectionPool.retryConnectionEstablishment = false
        return configuration
    }
}
