package import Machine

/// A host and a TCP port: `127.0.0.1:9009`, `[::1]:9009`, `ingester-1:9021`.
package struct NetworkAddress: Sendable, Hashable, CustomStringConvertible {
    /// A name or a literal address, without brackets; empty for every interface.
    package var host: String
    /// The port, from 0 to 65535; a server that listens on port 0 gets a free port from the system.
    package var port: Int

    package init(host: String, port: Int) {
        self.host = host
        self.port = port
    }

    /// Reads an address; nil if it is malformed.
    ///
    /// `:9009` means every interface. An IPv6 address needs brackets.
    package init?(_ text: String) {
        guard let colon = text.lastIndex(of: ":") else { return nil }
        let digits = text[text.index(after: colon)...]
        guard digits.utf8.allSatisfy({ $0 >= 0x30 && $0 <= 0x39 }), let port = Int(digits),
            port <= 65_535
        else { return nil }
        var host = text[..<colon]
        if host.hasPrefix("["), host.hasSuffix("]") {
            host = host.dropFirst().dropLast()
            guard !host.isEmpty else { return nil }
        } else if host.contains(":") {
            return nil
        }
        guard host.utf8.allSatisfy(Self.isHostByte) else { return nil }
        self.host = String(host)
        self.port = port
    }

    /// Whether listening here means listening on every interface.
    package var isWildcard: Bool { host.isEmpty || host == "0.0.0.0" || host == "::" }

    /// Whether the host is certainly a loopback address; names other than `localhost` are not resolved.
    package var isLoopback: Bool {
        host == "localhost" || host == "::1"
            || host.hasPrefix("127.") && host.utf8.allSatisfy { $0 <= UInt8(ascii: "9") }
    }

    package var description: String {
        host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
    }

    private static func isHostByte(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "."), UInt8(ascii: "-"),
            UInt8(ascii: "_"), UInt8(ascii: ":"), UInt8(ascii: "%"):
            true
        default: false
        }
    }
}

extension NetworkAddress {
    /// The address to bind a socket to.
    ///
    /// An empty host is replaced by the wildcard address, which covers both IPv4 and IPv6 if the machine supports them.
    package func bound() -> NetworkAddress {
        host.isEmpty ? NetworkAddress(host: HostFacts.wildcard, port: port) : self
    }

    /// The address at which other machines reach a server that listens on this address.
    ///
    /// A wildcard is replaced by the machine's IP address, or by its host name if it has no such address.
    package func reachable(on facts: HostFacts = .current()) -> NetworkAddress {
        isWildcard ? NetworkAddress(host: facts.address ?? facts.name, port: port) : self
    }
}
