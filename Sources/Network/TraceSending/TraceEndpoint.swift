internal import ConfigurationText
internal import Foundation

/// Where spans are sent to: `https://USER:PASSWORD@HOST:PORT/PATH`.
package struct TraceEndpoint: Sendable, Equatable {
    /// The URL as it was written.
    package let text: String
    /// The URL reduced to scheme, host and port, for the log.
    package let origin: String
    let user: String?
    let password: String?
    /// The percent-encoded path; ``parameters`` is percent-encoded too, and begins with `?`.
    private let path: String
    private let parameters: String

    /// Parses an HTTP or HTTPS URL; nil for anything else.
    package init?(_ text: String) {
        guard let parts = URLComponents(string: text, encodingInvalidCharacters: false),
            let scheme = parts.scheme?.lowercased(), ["http", "https"].contains(scheme),
            let host = parts.encodedHost, !host.isEmpty, parts.fragment == nil,
            parts.port.map({ 1...65_535 ~= $0 }) ?? true
        else { return nil }
        self.text = text
        origin = "\(scheme)://\(host)" + (parts.port.map { ":\($0)" } ?? "")
        (user, password) = (parts.user, parts.password)
        path = parts.percentEncodedPath
        parameters = parts.percentEncodedQuery.map { "?" + $0 } ?? ""
    }

    /// Returns the request URL without credentials; if the endpoint has no path, the format's default path is used.
    package func url(for format: TraceFormat) -> String {
        origin + (path.isEmpty ? format.path : path) + parameters
    }

    /// Returns a URL with its password and its query parameters masked, even if the URL is not valid.
    package static func masked(_ text: String) -> String {
        let text = text.contains("://") || !text.contains("@") ? StoreURL.masked(text) : "***"
        return text.firstIndex(of: "?").map { text[...$0] + "***" } ?? text
    }
}
