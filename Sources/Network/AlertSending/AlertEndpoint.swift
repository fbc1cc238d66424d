/// Where requests with alerts go.
struct AlertEndpoint: Sendable {
    var url: AlertReceiverURL
    /// The server of ``url`` that gets them; nil to connect by its name.
    var server: FoundServer?
    /// Whether the receiver is a webhook rather than an Alertmanager.
    var isWebhook = false
    /// Whether requests have the token of the common Alertmanagers, which a tenant must not learn.
    var getsToken = false

    /// The suffix that is appended to the path of the URL.
    private var path: String { isWebhook ? "" : "/api/v2/alerts" }

    /// The whole URL, without a user.
    var text: String {
        let host = server?.host ?? url.host
        let port = (server?.port ?? url.port).map { ":\($0)" } ?? ""
        return "\(url.scheme)://\(host.contains(":") ? "[\(host)]" : host)\(port)"
            + (path.isEmpty || !url.path.hasSuffix("/") ? url.path : String(url.path.dropLast()))
            + path
    }
}
