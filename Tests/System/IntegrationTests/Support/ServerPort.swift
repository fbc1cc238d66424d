import Foundation
import Glibc
import Synchronization
import TestSupport

/// Ports of 127.0.0.1 that stay free for a server while it is stopped.
///
/// They are below the ports that the system gives to clients, and each call returns another one.
enum ServerPort {
    private static let range = 12_000..<32_000
    private static let next = Mutex(Int.random(in: range))

    static func unused() -> Int {
        while true {
            let candidate = next.withLock { next in
                next = next + 1 < range.upperBound ? next + 1 : range.lowerBound
                return next
            }
            if (try? HTTPConnection(port: candidate, timeout: 1)) == nil { return candidate }
        }
    }

    /// Serves each connection on a thread of its own, until the socket is shut down.
    static func serve(_ listener: Int32, _ serve: @escaping @Sendable (Int32) -> Void) {
        let thread = Thread {
            while true {
                let accepted = accept(listener, nil, nil)
                guard accepted >= 0 else { break }
                let connection = Thread { serve(accepted) }
                connection.start()
            }
            close(listener)
        }
        thread.start()
    }
}
