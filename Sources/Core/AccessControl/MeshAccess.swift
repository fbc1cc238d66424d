/// Identifies the workload of a service mesh that sent a request, and determines its permissions.
package struct MeshAccess: Sendable, Equatable {
    /// The networks of trusted proxies.
    package var proxies: [IPNetwork] = []
    /// The access rules; the first rule that matches an identity applies.
    package var rules: [MeshRule] = []

    /// The source addresses of sidecars: loopback, and the address that Istio uses for IPv6.
    private static let sidecars = ["127.0.0.0/8", "::1", "::6"].compactMap(IPNetwork.init)

    package init() {}

    /// Whether some of the proxies are sidecars, which are not trusted on connections with TLS.
    package var hasSidecars: Bool {
        proxies.contains { proxy in Self.sidecars.contains(where: proxy.overlaps) }
    }

    /// - Parameters:
    ///   - header: The value of `x-forwarded-client-cert`.
    ///   - peer: The address that the request comes from.
    ///   - hasTLS: Whether the connection has TLS. A sidecar passes TLS through unread, so the header then comes from
    ///     the client and cannot be trusted.
    package func caller(
        forwarded header: String,
        by peer: String,
        hasTLS: Bool
    ) throws(AccessRefusal) -> Caller {
        guard proxies.contains(where: { $0.contains(peer) }) else { throw .unknownProxy }
        guard !hasTLS || !Self.sidecars.contains(where: { $0.contains(peer) }) else {
            throw .sidecarWithTLS
        }
        guard let identity = ForwardedCertificate(lastOf: header)?.identity else {
            throw .noIdentity
        }
        for rule in rules {
            if let caller = rule.caller(identity) { return caller }
        }
        throw .foreignIdentity(identity)
    }
}
