internal import HTTPTypes

/// Protects against cross-site request forgery: pages of other origins must not change anything.
///
/// A web page can make the browser send a request to any address, including one in the user's private network. The
/// browser reports the source of the request in `Sec-Fetch-Site` and `Origin`, and pages cannot change these headers.
enum SitePolicy {
    /// Why a request that changes state is refused; nil if it may continue.
    static func refusal(of request: HTTPRequest) -> APIError? {
        guard isForeign(request) else { return nil }
        return APIError(
            .badData,
            "a web page of another origin sent this request, and such pages cannot change anything",
            status: .forbidden
        )
    }

    /// Whether a page of another origin sent the request; false for clients other than browsers.
    static func isForeign(_ request: HTTPRequest) -> Bool {
        if let site = fetchSite.flatMap({ request.headerFields[$0] }) {
            return site != "same-origin" && site != "none"
        }
        // Browsers send `Sec-Fetch-Site` only over HTTPS or to localhost, so fall back to `Origin`.
        guard let origin = request.headerFields[.origin] else { return false }
        let host = origin.firstRange(of: "://").map { origin[$0.upperBound...] }
        return host?.lowercased() != request.authority?.lowercased()
    }

    /// Whether the request is a GET from a script or tool, rather than from a browser or a link checker.
    ///
    /// Browsers also send GET without the user's intent, for example to prefetch links and load images. A browser is
    /// recognised by a user agent that begins with `Mozilla/`. Link checkers are excluded because they send HEAD.
    static func isDeliberate(_ request: HTTPRequest) -> Bool {
        request.method == .get && request.headerFields[.userAgent]?.hasPrefix("Mozilla/") != true
    }

    private static let fetchSite = HTTPField.Name("Sec-Fetch-Site")
}
