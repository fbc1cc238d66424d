import Glibc

/// Facts about the machine, for defaults that depend on it.
package struct HostFacts: Sendable {
    /// The host name; never empty.
    package var name: String
    /// The first address that is neither loopback nor link-local, preferring IPv4; nil without a network.
    package var address: String?
    package var resources: ProcessResources

    package init(name: String, address: String?, resources: ProcessResources = .system) {
        self.name = name
        self.address = address
        self.resources = resources
    }

    /// Reads the facts of this machine.
    package static func current() -> Self { Self(name: hostName(), address: firstAddress()) }

    /// The wildcard address to listen on.
    ///
    /// It is `::` if the host has IPv6 with dual-stack sockets, or if the host has only IPv6. Otherwise it is
    /// `0.0.0.0`.
    package static var wildcard: String {
        // Check that `::` resolves with the default hints of `getaddrinfo`, because the HTTP server resolves its
        // address in the same way. With these hints, no IPv6 address resolves if the host's only IPv6 address is
        // loopback.
        var resolved: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo("::", nil, nil, &resolved) == 0 else { return "0.0.0.0" }
        freeaddrinfo(resolved)
        let descriptor = socket(AF_INET6, Int32(SOCK_STREAM.rawValue), 0)
        guard descriptor >= 0 else { return "0.0.0.0" }
        defer { close(descriptor) }
        var (isOnlyVersion6, size) = (Int32(1), socklen_t(MemoryLayout<Int32>.size))
        getsockopt(descriptor, Int32(IPPROTO_IPV6), IPV6_V6ONLY, &isOnlyVersion6, &size)
        return isOnlyVersion6 == 0 || firstAddress()?.contains(":") == true ? "::" : "0.0.0.0"
    }

    private static func hostName() -> String {
        var buffer = [CChar](repeating: 0, count: 256)
        let status = gethostname(&buffer, 255)
        let bytes = buffer.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }
        let name = String(decoding: bytes, as: UTF8.self)
        return status == 0 && !name.isEmpty ? name : "localhost"
    }

    private static func firstAddress() -> String? {
        var list: UnsafeMutablePointer<ifaddrs>?
        guard getifaddrs(&list) == 0 else { return nil }
        defer { freeifaddrs(list) }
        var found: [String] = []
        var next = list
        while let entry = next?.pointee {
            next = entry.ifa_next
            guard let address = entry.ifa_addr, entry.ifa_flags & UInt32(IFF_LOOPBACK) == 0,
                entry.ifa_flags & UInt32(IFF_UP) != 0, let text = text(of: address)
            else { continue }
            found.append(text)
        }
        return address(among: found)
    }

    /// Chooses the first IPv4 address, or else the first IPv6 address; link-local addresses are skipped.
    static func address(among found: [String]) -> String? {
        let routed = found.filter { !$0.hasPrefix("fe80:") && !$0.hasPrefix("169.254.") }
        return routed.first { !$0.contains(":") } ?? routed.first
    }

    /// Formats a socket address numerically; nil if it is not an IP address.
    private static func text(of address: UnsafeMutablePointer<sockaddr>) -> String? {
        let size: Int
        switch Int32(address.pointee.sa_family) {
        case AF_INET: size = MemoryLayout<sockaddr_in>.size
        case AF_INET6: size = MemoryLayout<sockaddr_in6>.size
        default: return nil
        }
        var buffer = [CChar](repeating: 0, count: 128)
        guard getnameinfo(address, socklen_t(size), &buffer, 127, nil, 0, NI_NUMERICHOST) == 0
        else { return nil }
        return String(
            decoding: buffer.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)),
            as: UTF8.self
        )
    }
}
