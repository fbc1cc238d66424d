internal import Glibc
internal import HTTPTypes
internal import Hummingbird
internal import NIOCore

/// Protects against DNS rebinding, which lets a foreign web page read from a server that listens only locally.
///
/// The page's host name first resolves to the attacker's server and then to Engram. The browser treats both as the same
/// origin, so the page could read every response. But the browser still sends the page's host name in `Host`.
package struct HostPolicy: Sendable {
    private let names: [String]
    private let isLocal: Bool
    private let machine: String

    /// - Parameters:
    ///   - names: The names of this server, in lower case; `*` is any name, and `*.DOMAIN` any subdomain.
    ///   - isLocal: Whether the server listens on loopback only.
    package init(names: [String] = [], isLocal: Bool) {
        self.init(names: names, isLocal: isLocal, machine: Self.machineName)
    }

    /// - Parameter machine: The name of this machine.
    init(names: [String], isLocal: Bool, machine: String) {
        self.names = names
        self.isLocal = isLocal
        self.machine = machine.lowercased()
    }

    /// Whether the server answers for every host name.
    var allowsAll: Bool { names.isEmpty ? !isLocal : names.contains("*") }

    /// Whether the server accepts a request with this `Host` header.
    ///
    /// If no host names are configured, the server refuses only a `Host` that could come from a DNS rebinding attack.
    /// In such an attack, the `Host` contains a dot, as every public DNS name does. It also contains this server's
    /// port, because the browser connects directly. Requests through a proxy carry the proxy's port, and are allowed.
    ///
    /// - Parameters:
    ///   - authority: The value of `Host`; nil if there is none.
    ///   - port: The port that the client has connected to; nil if it is unknown.
    func allows(_ authority: String?, port: Int?) -> Bool {
        guard !allowsAll, let authority, !authority.isEmpty else { return true }
        let (host, named) = Self.parts(of: authority)
        if Self.isAddress(host) || host == "localhost" || host.hasSuffix(".localhost") {
            return true
        }
        guard names.isEmpty else { return names.contains { Self.matches(host, $0) } }
        return !host.contains(".") || (named ?? 80) != port || host == machine
    }

    /// The host in lower case without a trailing dot, and the port if there is one.
    private static func parts(of authority: String) -> (host: String, port: Int?) {
        let text = authority.lowercased()
        guard !text.hasPrefix("[") else { return (text, nil) }
        let parts = text.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
        let host = parts[0].hasSuffix(".") ? parts[0].dropLast() : parts[0]
        return (String(host), parts.count > 1 ? Int(parts[1]) : nil)
    }

    private static func isAddress(_ host: String) -> Bool {
        host.hasPrefix("[") || host.utf8.allSatisfy { $0 == 0x2E || (0x30...0x39).contains($0) }
    }

    private static func matches(_ host: String, _ name: String) -> Bool {
        name.hasPrefix("*.") ? host.hasSuffix(name.dropFirst()) : host == name
    }

    private static var machineName: String {
        var name = [CChar](repeating: 0, count: 256)
        guard gethostname(&name, name.count - 1) == 0 else { return "" }
        return String(decoding: name.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
    }
}

/// Refuses requests for hosts that the server does not answer for.
struct HostMiddleware: RouterMiddleware {
    let policy: HostPolicy

    func handle(
        _ request: Request,
        context: APIContext,
        next: (Request, APIContext) async throws -> Response
    ) async throws -> Response {
        let host = request.head.authority
        guard policy.allows(host, port: context.connection?.localAddress?.port) else {
            return APIError(
                .badData,
                "this server does not answer for the host \"\(host ?? "")\"; if that is one of its names, add it to "
                    + "http.hostNames",
                status: .misdirectedRequest
            ).response()
        }
        return try await next(request, context)
    }
}
