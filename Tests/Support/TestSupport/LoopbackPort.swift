import Glibc
import Synchronization

/// Ports of 127.0.0.1 for servers that cannot bind port 0, or that have to come back on their port.
package enum LoopbackPort {
    /// These ports are below those that Linux gives to clients and to servers that bind port 0.
    private static let range = 12_000..<32_000
    private static let blockSize = 100
    /// The ports that this process has reserved and that ``free()`` has not handed out yet.
    private static let reserved = Mutex<Range<Int>>(0..<0)

    /// Returns a port that nothing listens on.
    ///
    /// No other call returns it while this process lives, not even in another test process.
    package static func free() throws -> Int {
        try reserved.withLock { ports in
            while true {
                guard let port = ports.popFirst() else {
                    ports = try reserveBlock()
                    continue
                }
                guard let descriptor = try? bind(port) else { continue }
                close(descriptor)
                return port
            }
        }
    }

    /// Listens on a port of 127.0.0.1.
    ///
    /// - Returns: A socket that child processes do not inherit.
    package static func listen(_ port: Int) throws -> Int32 {
        let descriptor = try bind(port)
        guard Glibc.listen(descriptor, 64) == 0 else {
            let error = errno
            close(descriptor)
            throw TestSupportError("listen on \(port): \(error)")
        }
        return descriptor
    }

    /// Reserves a block of ports by listening on its first one until this process ends.
    ///
    /// - Returns: The other ports of the block.
    private static func reserveBlock() throws -> Range<Int> {
        let firsts = stride(from: range.lowerBound, to: range.upperBound, by: blockSize)
        for first in firsts.shuffled() where (try? listen(first)) != nil {
            return (first + 1)..<(first + blockSize)
        }
        throw TestSupportError("no block of ports in \(range) is free")
    }

    private static func bind(_ port: Int) throws -> Int32 {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { throw TestSupportError("socket: \(errno)") }
        // With `SO_REUSEADDR`, only a listening socket makes the port count as taken. Otherwise an old connection would
        // block the port too, and so would a copy of this socket in a child process that is just starting.
        var on: Int32 = 1
        setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &on, socklen_t(MemoryLayout<Int32>.size))
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = UInt16(port).bigEndian
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        let result = withUnsafePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { generic in
                Glibc.bind(descriptor, generic, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
        guard result == 0 else {
            let error = errno
            close(descriptor)
            throw TestSupportError("bind to \(port): \(error)")
        }
        return descriptor
    }
}
