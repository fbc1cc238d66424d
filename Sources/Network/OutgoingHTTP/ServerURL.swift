internal import Foundation

/// Where a server is: `https://HOST:PORT/PREFIX`.
package struct ServerURL: Sendable, Equatable, CustomStringConvertible {
    package let scheme: String
    /// The host, without the brackets of an IPv6 address.
    package let host: String
    package let port: Int
    /// The path prefix before `/api/v1`, without a trailing slash.
    package private(set) var prefix: String
    /// Whether ``prefix`` is the default, because the URL had no path.
    private var isPrefixAssumed: Bool
    /// The user in `https://USER:PASSWORD@HOST`.
    package let user: String?
    package let password: String?

    /// The default address of a single-process server on this machine.
    package static let local = ServerURL(scheme: "http", host: "127.0.0.1", port: 9009)

    private init(scheme: String, host: String, port: Int) {
        self.scheme = scheme
        self.host = host
        self.port = port
        prefix = Self.standardPrefix
        isPrefixAssumed = true
        user = nil
        password = nil
    }

    private static let standardPrefix = "/prometheus"

    /// Parses an HTTP or HTTPS URL; nil for anything else.
    ///
    /// Without a path, the prefix is `/prometheus`.
    package init?(_ text: String) {
        guard let parts = URLComponents(string: text, encodingInvalidCharacters: false),
            let scheme = parts.scheme?.lowercased(), ["http", "https"].contains(scheme),
            let host = parts.host?.trimmingCharacters(in: ["[", "]"]), !host.isEmpty,
            parts.query == nil, parts.fragment == nil
        else { return nil }
        let port = parts.port ?? (scheme == "https" ? 443 : 80)
        guard 1...65_535 ~= port else { return nil }
        self.scheme = scheme
        self.host = host
        self.port = port
        let path = parts.percentEncodedPath.replacing(/\/+$/, with: "")
        prefix = path.isEmpty ? Self.standardPrefix : path
        isPrefixAssumed = path.isEmpty
        user = parts.user
        password = parts.password
    }

    /// The same server with an empty prefix before `/api/v1`; nil if the URL had an explicit path.
    package var atRoot: ServerURL? {
        guard isPrefixAssumed else { return nil }
        var root = self
        root.prefix = ""
        root.isPrefixAssumed = false
        return root
    }

    /// `http://HOST:PORT`.
    package var origin: String { "\(scheme)://\(authority)" }

    /// `HOST:PORT`.
    package var authority: String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }

    /// The URL without credentials.
    package var description: String { "\(scheme)://\(authority)\(prefix)" }

    /// Percent-encodes everything except letters, digits and `-._~`.
    package static func escaped(_ text: String) -> String {
        text.addingPercentEncoding(withAllowedCharacters: unreserved) ?? ""
    }

    private static let unreserved = CharacterSet(
        charactersIn: "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~"
    )
}
