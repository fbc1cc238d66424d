import Foundation
import Glibc
import Synchronization

/// An HTTP server on 127.0.0.1 whose responses have a head, and a body that never ends.
package final class StallingServer: Sendable {
    private final class Count: Sendable {
        let value = Atomic(0)
    }

    package let port: Int
    private let listener: Int32
    private let count = Count()

    /// - Parameter drips: Whether it sends a byte of the body every 10 ms, instead of nothing.
    package init(status: Int = 200, drips: Bool = false) throws {
        port = try LoopbackPort.free()
        listener = try LoopbackPort.listen(port)
        let thread = Thread { [listener, count] in
            while true {
                let descriptor = accept(listener, nil, nil)
                guard descriptor >= 0 else { break }
                let connection = Thread {
                    try? Self.serve(descriptor, status: status, drips: drips, count)
                }
                connection.start()
            }
            close(listener)
        }
        thread.start()
    }

    deinit { shutdown(listener, Int32(SHUT_RDWR)) }

    /// The number of requests so far.
    package var requests: Int { count.value.load(ordering: .relaxed) }

    /// Ends when the client closes the connection.
    private static func serve(_ descriptor: Int32, status: Int, drips: Bool, _ count: Count) throws
    {
        let connection = HTTPConnection(accepted: descriptor, timeout: 600)
        _ = try connection.readBody(try connection.readHead().headers)
        count.value.add(1, ordering: .relaxed)
        let head = "HTTP/1.1 \(status) Answer\r\nContent-Length: 100000\r\n\r\n"
        try connection.write(Array(head.utf8))
        while drips {
            try connection.write([UInt8(ascii: " ")])
            usleep(10_000)
        }
        _ = try connection.readHead()
    }
}
