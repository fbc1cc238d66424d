internal import Glibc
internal import NIOCore
internal import NIOPosix

/// `host:port`, where the host is a name, an IPv4 address, or an IPv6 address in brackets.
struct PeerAddress: Equatable {
    var host: String
    var port: Int
    private var kind: Kind

    private enum Kind {
        case name
        case version4
        case version6
    }

    init(_ text: String) throws(TransportError) {
        guard let colon = text.lastIndex(of: ":"),
            let port = UInt16(text[text.index(after: colon)...])
        else { throw .invalidAddress(text) }
        self.port = Int(port)
        var host = text[..<colon]
        if host.hasPrefix("["), host.hasSuffix("]") {
            host = host.dropFirst().dropLast()
            guard host.contains(":"), host.allSatisfy(Self.isVersion6) else {
                throw .invalidAddress(text)
            }
            kind = .version6
        } else {
            guard !host.contains(":"), !host.contains("["), !host.contains("]"),
                !host.contains(where: \.isWhitespace)
            else { throw .invalidAddress(text) }
            kind = Self.isVersion4(host) ? .version4 : .name
        }
        self.host = String(host)
    }

    /// Throws if the host is empty or the port is 0; such an address can be listened on, but not connected to.
    func checkTarget() throws(TransportError) {
        guard !host.isEmpty, port > 0 else { throw .invalidAddress("\(host):\(port)") }
    }

    /// All addresses to connect to; a name is looked up each time.
    func resolve() async throws -> [SocketAddress] {
        guard kind == .name else { return [try SocketAddress(ipAddress: host, port: port)] }
        return try await NIOThreadPool.singleton.runIfActive { try lookUp() }
    }

    /// Blocks until the name servers have answered.
    private func lookUp() throws(CallError) -> [SocketAddress] {
        var hints = addrinfo()
        hints.ai_socktype = CInt(SOCK_STREAM.rawValue)
        var first: UnsafeMutablePointer<addrinfo>?
        let code = getaddrinfo(host, String(port), &hints, &first)
        guard code == 0 else {
            throw CallError(
                .unavailable,
                "\(host) has no address: \(String(cString: gai_strerror(code)))"
            )
        }
        defer { freeaddrinfo(first) }
        var addresses: [SocketAddress] = []
        var next = first
        while let info = next?.pointee {
            next = info.ai_next
            guard let bytes = UnsafeRawPointer(info.ai_addr) else { continue }
            switch info.ai_family {
            case AF_INET: addresses.append(SocketAddress(bytes.load(as: sockaddr_in.self)))
            case AF_INET6: addresses.append(SocketAddress(bytes.load(as: sockaddr_in6.self)))
            default: break
            }
        }
        return addresses
    }

    /// Whether the address is certainly on this machine; `localhost` is the only host name that counts as local.
    var isLoopback: Bool {
        switch kind {
        case .version4: host.hasPrefix("127.")
        case .version6: host == "::1"
        case .name: host == "localhost"
        }
    }

    /// The host if it is a name; nil if it is an IP address.
    var hostName: String? { kind == .name ? host : nil }

    /// The address to listen on; without a host, all IPv4 addresses of this machine.
    func listeningAddress() throws(TransportError) -> SocketAddress {
        let ipAddress =
            switch (kind, host) {
            case (.name, ""), (.name, "*"): "0.0.0.0"
            case (.name, "localhost"): "127.0.0.1"
            default: host
            }
        guard let address = try? SocketAddress(ipAddress: ipAddress, port: port) else {
            throw .invalidAddress("\(host):\(port)")
        }
        return address
    }

    private static func isVersion4(_ host: Substring) -> Bool {
        let parts = host.split(separator: ".", omittingEmptySubsequences: false)
        return parts.count == 4 && parts.allSatisfy { UInt8($0) != nil }
    }

    private static func isVersion6(_ character: Character) -> Bool {
        character.isHexDigit || character == ":" || character == "."
    }
}
