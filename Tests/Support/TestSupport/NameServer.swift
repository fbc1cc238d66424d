import Foundation
import Glibc
import Synchronization

/// A DNS server on 127.0.0.1 that answers every query with the SRV records of one local service.
package final class NameServer: Sendable {
    private final class State: Sendable {
        /// The ports of the servers; if there are none, the response is NXDOMAIN.
        let servers: Mutex<[Int]>

        init(_ servers: [Int]) { self.servers = Mutex(servers) }

        /// The answer to a message with one question.
        func answer(_ request: [UInt8]) -> [UInt8]? {
            guard request.count > 12, let end = request[12...].firstIndex(of: 0),
                end + 5 <= request.count
            else { return nil }
            let servers = servers.withLock { $0 }
            // The header has the ID of the request, one question, and one answer for each server.
            let status: UInt8 = servers.isEmpty ? 3 : 0
            var answer = Array(request[..<2]) + [0x81, 0x80 | status, 0, 1]
            answer += [0, UInt8(servers.count), 0, 0, 0, 0]
            answer += request[12..<end + 5]
            let host = [9] + Array("localhost".utf8) + [0]
            for port in servers {
                // Each record begins with a pointer to the name in the question, type SRV, class IN, and a TTL of 0.
                answer += [0xC0, 12, 0, 33, 0, 1, 0, 0, 0, 0, 0, UInt8(6 + host.count)]
                answer += [0, 0, 0, 0, UInt8(port >> 8), UInt8(port & 0xFF)] + host
            }
            return answer
        }
    }

    package let port: Int
    private let descriptor: Int32
    private let state: State

    /// - Parameter servers: Their ports.
    package init(servers: [Int]) throws {
        let descriptor = socket(AF_INET, Int32(SOCK_DGRAM.rawValue), 0)
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        let failed = withUnsafeMutablePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { generic in
                bind(descriptor, generic, length) != 0
                    || getsockname(descriptor, generic, &length) != 0
            }
        }
        guard !failed else { throw TestSupportError("bind: \(errno)") }
        let state = State(servers)
        (self.descriptor, self.state) = (descriptor, state)
        port = Int(UInt16(bigEndian: address.sin_port))
        let thread = Thread {
            while Self.answerNext(descriptor, state) {}
            close(descriptor)
        }
        thread.start()
    }

    deinit { shutdown(descriptor, Int32(SHUT_RDWR)) }

    /// - Parameter ports: None if the service is gone.
    package func setServers(_ ports: [Int]) { state.servers.withLock { $0 = ports } }

    /// - Returns: Whether the socket is still open.
    private static func answerNext(_ descriptor: Int32, _ state: State) -> Bool {
        var client = sockaddr_storage()
        var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
        var buffer = [UInt8](repeating: 0, count: 1500)
        return withUnsafeMutablePointer(to: &client) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { generic in
                let count = recvfrom(descriptor, &buffer, buffer.count, 0, generic, &length)
                // An empty message comes when the socket is shut down.
                guard count > 0 else { return false }
                if let answer = state.answer(Array(buffer[..<count])) {
                    sendto(descriptor, answer, answer.count, 0, generic, length)
                }
                return true
            }
        }
    }
}
