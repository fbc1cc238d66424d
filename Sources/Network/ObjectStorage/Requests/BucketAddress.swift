internal import Foundation

/// Where the requests for a bucket go.
struct BucketAddress: Sendable, Equatable {
    let scheme: String
    /// The value of the header `Host`.
    private(set) var authority: String
    /// The part of the URL path before `/KEY`; empty if the bucket name is in the host name.
    let path: String
    /// Redirects may lead only to this host and its subdomains.
    private let domain: String

    /// - Parameter endpoint: The URL of the S3 service; nil for AWS.
    init(bucket: String, endpoint: ServiceURL?, region: String, usesFIPS: Bool = false) {
        // The wildcard certificates of AWS cover one DNS label, so a bucket name with dots has to go into the path.
        let fitsInHost = bucket.wholeMatch(of: /[a-z0-9\-]{3,63}/) != nil
        let service =
            endpoint
            ?? ServiceURL(
                aws: "s3",
                region: region,
                usesFIPS: usesFIPS,
                hasBucketInHost: fitsInHost
            )
        scheme = service.scheme
        authority = (service.hasBucketInHost ? bucket + "." : "") + service.authority
        path = service.path + (service.hasBucketInHost ? "" : "/" + bucket)
        domain =
            endpoint?.host ?? service.host.split(separator: ".").dropFirst(2).joined(separator: ".")
    }

    var origin: String { "\(scheme)://\(authority)" }

    /// Returns the address after a redirect.
    ///
    /// Returns nil if `location` has another scheme, a host outside ``domain``, or a path that does not begin with
    /// ``path``.
    func redirected(to location: String) -> BucketAddress? {
        guard let target = ServiceURL(String(location.prefix { $0 != "?" })),
            target.scheme == scheme, target.host == domain || target.host.hasSuffix("." + domain),
            (target.path + "/").hasPrefix(path + "/")
        else { return nil }
        var address = self
        address.authority = target.authority
        return address
    }
}
