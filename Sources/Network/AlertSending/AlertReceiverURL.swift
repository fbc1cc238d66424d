internal import ConfigurationText
internal import Foundation

/// Where alerts are sent to: `https://USER:PASSWORD@HOST:PORT/PATH`.
package struct AlertReceiverURL: Sendable, Equatable, CustomStringConvertible {
    /// How the host in the URL is resolved.
    package enum Lookup: Sendable {
        /// The alerts go to every address that the host name resolves to.
        case addresses
        /// The alerts go to every server in the SRV records of the host name, such as `_web._tcp.alertmanager`.
        case services
    }

    package let lookup: Lookup
    package let scheme: String
    /// The host, without the brackets of an IPv6 address.
    package let host: String
    /// The port; nil for the default port of the scheme.
    package let port: Int?
    /// The percent-encoded path, including the query parameters.
    package let path: String
    package let user: String?
    package let password: String?
    private let text: String

    /// The DNS discovery prefixes of Thanos and Mimir.
    ///
    /// In those systems, `dnssrvnoa+` differs from `dnssrv+` only in which resolver looks up the addresses.
    private static let prefixes = [
        "dns+": Lookup.addresses, "dnssrv+": .services, "dnssrvnoa+": .services,
    ]
    /// The port that is used for an Alertmanager URL with the prefix `dns+` and no port.
    private static let alertmanagerPort = 9093

    /// Parses an HTTP or HTTPS URL with an optional prefix such as `dns+`; nil for anything else.
    ///
    /// After a prefix, the scheme can be omitted.
    package init?(_ text: String) {
        let text = text.trimmingCharacters(in: .whitespaces)
        let prefix = Self.prefixes.keys.first { text.lowercased().hasPrefix($0) }
        var url = String(text.dropFirst(prefix?.count ?? 0))
        if prefix != nil, !url.contains("://") { url = "http://" + url }
        guard let parts = URLComponents(string: url, encodingInvalidCharacters: false),
            let scheme = parts.scheme?.lowercased(), ["http", "https"].contains(scheme),
            let host = parts.host?.trimmingCharacters(in: ["[", "]"]), !host.isEmpty,
            parts.fragment == nil, parts.port.map({ 1...65_535 ~= $0 }) ?? true
        else { return nil }
        lookup = prefix.flatMap { Self.prefixes[$0] } ?? .addresses
        self.scheme = scheme
        self.host = host
        port = parts.port ?? (prefix == "dns+" ? Self.alertmanagerPort : nil)
        path = parts.percentEncodedPath + (parts.percentEncodedQuery.map { "?" + $0 } ?? "")
        user = parts.user
        password = parts.password
        self.text = text
    }

    /// The URL as it was written, without the password.
    package var description: String { StoreURL.masked(text) }

    /// Masks the passwords in a list of URLs, even if the list is invalid; each URL may be preceded by `TENANT=`.
    package static func masked(list: String) -> String {
        let items = list.split(separator: ",").map(String.init)
        // If a URL has no scheme or its password contains a comma, the password cannot be located, so mask everything.
        guard items.allSatisfy({ $0.contains("://") || !$0.contains("@") }) else { return "***" }
        return items.map(StoreURL.masked).joined(separator: ",")
    }

    /// The URL reduced to scheme, host and port: paths of webhooks are often secret.
    package var origin: String {
        let host = host.contains(":") ? "[\(host)]" : host
        return "\(scheme)://\(host)" + (port.map { ":\($0)" } ?? "")
    }
}
