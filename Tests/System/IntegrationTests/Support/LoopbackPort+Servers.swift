import Foundation
import Glibc
import TestSupport

extension LoopbackPort {
    /// The URL of a PostgreSQL that refuses connections.
    static func absentDatabase() throws -> String {
        "postgres://nobody@127.0.0.1:\(try free())/none"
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
