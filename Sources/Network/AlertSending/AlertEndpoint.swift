/// Where requests with alerts go.
struct AlertEndpoint: Sendable {
    var url: AlertReceiverURL
    /// The server that DNS discovery found for ``url``; nil to connect to the host name in the URL.
    var server: FoundServer?
    /// Whether the receiver is a webhook rather than an Alertmanager.
    var isWebhook = false
    /// Whether requests carry the bearer token that is configured for the Alertmanagers shared by all tenants.
    ///
    /// The token must not leak to a tenant's own receiver.
    var getsToken = false

    /// The suffix that is appended to the path of the URL.
    private var path: String { isWebhook ? "" : "/api/v2/alerts" }

    /// The request URL, without user name and password.
    var text: String {
        let host = server?.host ?? url.host
        let port = (server?.port ?? url.port).map { ":\($0)" } ?? ""
        return "\(url.scheme)://\(host.contains(":") ? "[\(host)]" : host)\(port)"
            + (path.isEmpty || !url.path.hasSuffix("/") ? url.path : String(url.path.dropLast()))
            + path
    }
}
