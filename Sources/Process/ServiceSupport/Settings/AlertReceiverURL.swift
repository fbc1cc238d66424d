internal import Foundation

/// Where alerts are sent to: `https://USER:PASSWORD@HOST:PORT/PATH`.
public struct AlertReceiverURL: Sendable, Equatable, CustomStringConvertible {
    /// What the host in the URL stands for.
    public enum Lookup: Sendable {
        /// All servers at the addresses of the host.
        case addresses
        /// All servers in the SRV records of a name such as `_web._tcp.alertmanager`.
        case services
    }

    public let lookup: Lookup
    public let scheme: String
    /// Without the brackets of an IPv6 address.
    public let host: String
    /// nil for that of the scheme.
    public let port: Int?
    /// With the parameters; percent-encoded.
    public let path: String
    public let user: String?
    public let password: String?
    private let text: String

    /// The prefixes of Thanos and Mimir; their last one differs from the second only in who looks up the addresses.
    private static let prefixes = [
        "dns+": Lookup.addresses, "dnssrv+": .services, "dnssrvnoa+": .services,
    ]
    /// The port of Alertmanagers behind `dns+` if the URL has none.
    private static let alertmanagerPort = 9093

    /// Reads a URL of http or https, perhaps with a prefix; nil for anything else.
    ///
    /// After a prefix, the scheme can be left out.
    public init?(_ text: String) {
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

    /// As it was written, without the password.
    public var description: String { StoreURL.masked(text) }

    /// Only scheme, host and port: paths of webhooks are often secret.
    public var origin: String {
        let host = host.contains(":") ? "[\(host)]" : host
        return "\(scheme)://\(host)" + (port.map { ":\($0)" } ?? "")
    }
}

extension ValueType where Value == [AlertReceiverURL] {
    /// A comma-separated list of URLs of Alertmanagers.
    static var alertmanagers: Self {
        list("URLs such as http://127.0.0.1:9093 or dns+alertmanager:9093, separated by commas") {
            AlertReceiverURL($0)
        } format: {
            $0.description
        }
    }

    /// A comma-separated list of URLs with `http` or `https`, shown without their paths.
    static var webhooks: Self {
        list("URLs such as https://pager.example/alerts, separated by commas") { text in
            text.drop { $0 == " " }.lowercased().hasPrefix("http") ? AlertReceiverURL(text) : nil
        } format: {
            $0.origin + ($0.path.isEmpty ? "" : "/***")
        }
    }

    private static func list(
        _ expectation: String,
        read: @escaping @Sendable (String) -> AlertReceiverURL?,
        format: @escaping @Sendable (AlertReceiverURL) -> String
    ) -> Self {
        Self("URLS", expectation, .list) { text in
            let words = text.split(separator: ",").map(String.init)
            let urls = words.compactMap(read)
            return urls.count == words.count ? urls : nil
        } format: {
            $0.map(format).joined(separator: ",")
        }
    }
}
