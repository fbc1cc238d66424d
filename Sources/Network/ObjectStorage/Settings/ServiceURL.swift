internal import Foundation
internal import OutgoingHTTP

/// The URL of an S3 service, or of a service that issues credentials.
package struct ServiceURL: Sendable, Equatable, CustomStringConvertible {
    let scheme: String
    /// The host in lower case; an IPv6 address has brackets.
    let host: String
    /// The port; nil for the default port of the scheme.
    let port: Int?
    /// The path, percent-encoded as request signing requires, without a trailing slash.
    let path: String
    /// Whether the name of the bucket goes in front of the host.
    let hasBucketInHost: Bool

    private static let placeholder = "{bucket}."

    /// Parses a URL that has no credentials and no query string; the scheme defaults to `https`.
    package init?(_ text: String) {
        let written = text.contains("://") ? text : "https://" + text
        let plain = written.replacing("://" + Self.placeholder, with: "://", maxReplacements: 1)
        guard let parts = URLComponents(string: plain, encodingInvalidCharacters: false),
            let scheme = parts.scheme?.lowercased(), ["http", "https"].contains(scheme),
            let host = parts.percentEncodedHost?.lowercased(), !host.isEmpty,
            1...65_535 ~= parts.port ?? 1, parts.user == nil, parts.password == nil,
            parts.query == nil, parts.fragment == nil
        else { return nil }
        self.scheme = scheme
        self.host = host
        port = parts.port == (scheme == "https" ? 443 : 80) ? nil : parts.port
        path = parts.path.split(separator: "/").map { "/" + ServerURL.escaped(String($0)) }.joined()
        hasBucketInHost = plain != written
    }

    /// A service of AWS, such as `s3` or `sts`.
    init(aws service: String, region: String, usesFIPS: Bool = false, hasBucketInHost: Bool = false)
    {
        scheme = "https"
        let partitions = [
            ("cn-", "amazonaws.com.cn"), ("eusc-", "amazonaws.eu"), ("us-iso-", "c2s.ic.gov"),
            ("us-isob-", "sc2s.sgov.gov"), ("eu-isoe-", "cloud.adc-e.uk"),
            ("us-isof-", "csp.hci.ic.gov"),
        ]
        let domain = partitions.first { region.hasPrefix($0.0) }?.1 ?? "amazonaws.com"
        // In GovCloud the regular STS endpoints are the FIPS endpoints, so they get no `-fips` suffix.
        let isApart = usesFIPS && !(service == "sts" && region.hasPrefix("us-gov-"))
        host = "\(service)\(isApart ? "-fips" : "").\(region).\(domain)"
        port = nil
        path = ""
        self.hasBucketInHost = hasBucketInHost
    }

    /// The host, with the port if that is not the default one.
    var authority: String { host + (port.map { ":\($0)" } ?? "") }

    package var description: String {
        "\(scheme)://\(hasBucketInHost ? Self.placeholder : "")\(authority)\(path)"
    }
}
