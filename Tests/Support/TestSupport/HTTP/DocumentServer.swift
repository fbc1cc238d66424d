import Foundation
import Glibc
import Synchronization

/// An HTTP server on 127.0.0.1 that answers every request with the same document.
package final class DocumentServer: Sendable {
    private final class State: Sendable {
        let answer: Mutex<(status: Int, body: String)>
        let requests = Atomic(0)
        let last = Mutex((headers: [String: String](), body: ""))

        init(_ body: String) { answer = Mutex((200, body)) }

        func serve(_ descriptor: Int32) {
            let connection = HTTPConnection(accepted: descriptor, timeout: 60)
            guard let (_, headers) = try? connection.readHead(),
                let received = try? connection.readBody(headers)
            else { return }
            last.withLock { $0 = (headers, String(decoding: received, as: UTF8.self)) }
            let (status, body) = answer.withLock { answer in
                requests.add(1, ordering: .relaxed)
                return answer
            }
            let type = body.hasPrefix("<") ? "Content-Type: text/html\r\n" : ""
            let head =
                "HTTP/1.1 \(status) Answer\r\nConnection: close\r\n\(type)"
                + "Content-Length: \(body.utf8.count)\r\n\r\n"
            try? connection.write(Array((head + body).utf8))
        }
    }

    package let port: Int
    private let listener: Int32
    private let state: State

    package init(_ body: String) throws {
        port = try LoopbackPort.free()
        let listener = try LoopbackPort.listen(port)
        let state = State(body)
        (self.listener, self.state) = (listener, state)
        let thread = Thread {
            while true {
                let connection = accept(listener, nil, nil)
                guard connection >= 0 else { break }
                state.serve(connection)
            }
            close(listener)
        }
        thread.start()
    }

    deinit { shutdown(listener, Int32(SHUT_RDWR)) }

    /// The number of requests so far.
    package var requests: Int { state.requests.load(ordering: .relaxed) }

    /// The body of the last request.
    package var lastBody: String { state.last.withLock { $0.body } }

    /// The headers of the last request, with names in lower case.
    package var lastHeaders: [String: String] { state.last.withLock { $0.headers } }

    /// - Returns: The number of requests that were served before this change of the response.
    @discardableResult
    package func answer(_ body: String, status: Int = 200) -> Int {
        state.answer.withLock { answer in
            answer = (status, body)
            return requests
        }
    }
}
