import Foundation
import Glibc
import Synchronization
import TestSupport

/// Ports of 127.0.0.1 that stay free for a server while it is stopped.
///
/// They are below the ports that the system gives to clients, and each call returns another one. Test processes that
/// run at the same time get different ones.
package enum ServerPort {
    private static let range = 12_000..<32_000
    private static let blockSize = 100
    /// The ports that this process has reserved and not returned yet.
    private static let reserved = Mutex<Range<Int>>(0..<0)

    package static func unused() -> Int {
        while true {
            let candidate = reserved.withLock { ports -> Int in
                if ports.isEmpty { ports = reserveBlock() }
                let first = ports.lowerBound
                ports = (first + 1)..<ports.upperBound
                return first
            }
            if (try? HTTPConnection(port: candidate, timeout: 1)) == nil { return candidate }
        }
    }

    /// Serves each connection on a thread of its own, until the socket is shut down.
    package static func serve(_ listener: Int32, _ serve: @escaping @Sendable (Int32) -> Void) {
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

    /// Reserves a block of ports by listening on its first one until this process ends.
    ///
    /// - Returns: The other ports of the block.
    private static func reserveBlock() -> Range<Int> {
        let firsts = stride(from: range.lowerBound, to: range.upperBound, by: blockSize)
        for first in firsts.shuffled() where (try? LoopbackPort.listen(first)) != nil {
            return (first + 1)..<(first + blockSize)
        }
        preconditionFailure("no block of ports in \(range) is free")
    }
}
