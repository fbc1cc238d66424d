internal import AccessControl
package import AsyncHTTPClient
internal import Foundation

/// The proxies that the environment names, read as curl reads them: `http_proxy`, `https_proxy`, `all_proxy` and
/// `no_proxy`, in lower or upper case.
package struct ProxyVariables {
    private let variables: [String: String]

    package init(_ environment: [String: String]) { variables = environment }

    /// The proxy for a server; nil for a direct connection, which is always used for `localhost` and loopback
    /// addresses.
    ///
    /// - Parameter address: The IP address of the server if it is known; `no_proxy` may name it instead of the host.
    package func proxy(
        for server: ServerURL,
        address: String? = nil
    ) throws -> HTTPClient.Configuration.Proxy? {
        guard let text = self["\(server.scheme)_proxy"] ?? self["all_proxy"],
            !isExempt(server.host, of: server), address.map({ isExempt($0, of: server) }) != true
        else { return nil }
        let url = URLComponents(string: text.contains("://") ? text : "http://" + text)
        guard let url, let host = url.host, !host.isEmpty else {
            // The error omits the variable's value, because it may hold a password and servers log this error.
            throw OutgoingRequests.Failure(
                "the proxy of \(server.scheme)_proxy or all_proxy is not a URL"
            )
        }
        switch url.scheme?.lowercased() {
        case "http":
            var proxy = HTTPClient.Configuration.Proxy.server(host: host, port: url.port ?? 80)
            if let user = url.user {
                proxy.authorization = .basic(username: user, password: url.password ?? "")
            }
            return proxy
        case "socks5", "socks5h", "socks":
            return .socksServer(host: host, port: url.port ?? 1080)
        case let scheme:
            throw OutgoingRequests.Failure(
                "a proxy by \(scheme ?? "") is not supported; use http or socks5"
            )
        }
    }

    private subscript(name: String) -> String? {
        [name, name.uppercased()].lazy.compactMap { variables[$0] }.first { !$0.isEmpty }
    }

    private func isExempt(_ host: String, of server: ServerURL) -> Bool {
        let host = host.lowercased()
        if host == "localhost" || host == "::1" || IPNetwork("127.0.0.0/8")?.contains(host) == true
        {
            return true
        }
        let exceptions = (self["no_proxy"] ?? "").lowercased().split { $0 == "," || $0 == " " }
        return exceptions.contains { exception in
            if exception == "*" { return true }
            if let network = IPNetwork(String(exception)) { return network.contains(host) }
            let name = exception.drop { $0 == "*" }.drop { $0 == "." }
            return host == name || host.hasSuffix("." + name) || server.authority == name
        }
    }
}
