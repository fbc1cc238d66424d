internal import CResolver
internal import Glibc
internal import NIOPosix

/// One server behind the name in a URL.
struct FoundServer: Sendable, Hashable {
    /// The host name that the server's TLS certificate must contain.
    var host: String
    /// The IP address; nil to connect by host name.
    var address: String?
    /// The port; nil for the default port of the scheme.
    var port: Int?
}

/// Finds the servers behind the names in URLs.
package struct ServerLookup: Sendable {
    /// The port of a name server on 127.0.0.1 for SRV lookups; nil for the name servers of the system.
    var nameServerPort: UInt16?
    /// Finds the IP addresses of a host; may block.
    var resolve: @Sendable (String) throws -> [String] = { try addresses(of: $0) }

    /// The maximum number of servers that are used for one host name.
    static let maximumCount = 100

    /// - Throws: ``LookupFailure`` if there is no server, `CancellationError` if the task was cancelled.
    func servers(of url: AlertReceiverURL) async throws -> [FoundServer] {
        switch url.lookup {
        case .addresses where Self.needsNoLookup(url.host):
            return [FoundServer(host: url.host, port: url.port)]
        case .addresses:
            return try await Self.offload {
                try resolve(url.host).prefix(Self.maximumCount).map {
                    FoundServer(host: url.host, address: $0, port: url.port)
                }
            }
        case .services:
            return try await Self.offload { try services(of: url.host) }
        }
    }

    /// Whether the host is an IP address, or is `localhost`.
    ///
    /// `localhost` is not looked up because its IPv4 and IPv6 addresses belong to a single server.
    private static func needsNoLookup(_ host: String) -> Bool {
        var address = in6_addr()
        return host.lowercased() == "localhost" || inet_pton(AF_INET, host, &address) == 1
            || inet_pton(AF_INET6, host, &address) == 1
    }

    /// Runs a blocking call on another thread; if the task is cancelled, it stops waiting for the call.
    private static func offload<Value: Sendable>(
        _ work: @escaping @Sendable () throws -> Value
    ) async throws -> Value {
        let (results, result) = AsyncStream.makeStream(of: Result<Value, any Error>.self)
        NIOThreadPool.singleton.submit { _ in
            result.yield(Result { try work() })
            result.finish()
        }
        for await found in results { return try found.get() }
        throw CancellationError()
    }

    private func services(of name: String) throws -> [FoundServer] {
        var records = [engram_service_server](
            repeating: engram_service_server(),
            count: Self.maximumCount
        )
        let count = Int(
            engram_find_service_servers(
                name,
                nameServerPort ?? 0,
                &records,
                Int32(Self.maximumCount)
            )
        )
        guard count > 0 else {
            let reason = count == 0 ? "no servers" : String(cString: hstrerror(Int32(-count)))
            throw LookupFailure(description: "\(name): \(reason.lowercased())")
        }
        var failure: (any Error)?
        let servers = records.prefix(count).flatMap { record -> [FoundServer] in
            let host = withUnsafeBytes(of: record.host) { bytes in
                String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
            }
            do {
                return try Self.addresses(of: host).map {
                    FoundServer(host: host, address: $0, port: Int(record.port))
                }
            } catch {
                // Skip this SRV target; the other targets may still be reachable.
                failure = error
                return []
            }
        }
        if servers.isEmpty, let failure { throw failure }
        return Array(servers.prefix(Self.maximumCount))
    }

    /// Returns either the host's IPv4 addresses or its IPv6 addresses.
    ///
    /// Each address counts as a server of its own, so a server with an address in both families would otherwise get
    /// every alert twice. The family of the first result is used, because `getaddrinfo` sorts the most reachable
    /// addresses first.
    private static func addresses(of host: String) throws -> [String] {
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        let status = getaddrinfo(host, nil, &hints, &list)
        guard status == 0, let first = list else {
            let reason = String(cString: gai_strerror(status)).lowercased()
            throw LookupFailure(description: "\(host): \(reason)")
        }
        defer { freeaddrinfo(first) }
        var addresses: [String] = []
        for entry in sequence(first: first, next: { $0.pointee.ai_next })
        where entry.pointee.ai_family == first.pointee.ai_family {
            var text = [CChar](repeating: 0, count: Int(NI_MAXHOST))
            let size = socklen_t(text.count)
            let (address, length) = (entry.pointee.ai_addr, entry.pointee.ai_addrlen)
            guard getnameinfo(address, length, &text, size, nil, 0, NI_NUMERICHOST) == 0 else {
                continue
            }
            let bytes = text.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }
            addresses.append(String(decoding: bytes, as: UTF8.self))
        }
        return addresses
    }
}

/// No server was found behind a name.
struct LookupFailure: Error, CustomStringConvertible {
    var description: String
}
