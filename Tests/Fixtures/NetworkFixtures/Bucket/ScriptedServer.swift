import Foundation
import Synchronization
import TestSupport

/// An HTTP server on 127.0.0.1 that answers as a test tells it to.
final class ScriptedServer: Sendable {
    struct Request: Sendable {
        /// `GET /path?query`.
        let line: String
        let headers: [String: String]
        let body: String

        /// The ID of the access key that signed the request.
        var keyID: String? {
            headers["authorization"]?.firstMatch(of: /Credential=([^\/]*)/).map { String($0.1) }
        }
    }

    enum Reply: Sendable {
        /// Sends the bytes and keeps the connection open.
        case raw(String)
        /// Sends the bytes and closes the connection.
        case cut(String)
        case reset
        /// Sends the bytes before reading the request body, and closes the connection.
        case early(String)
        /// Sends the response head, and then one byte every 10 ms.
        case drip(String)

        static let silence = raw("")
        /// The first four bytes of an object of ten.
        static let range = answer(206, "abcd", "Content-Range: bytes 0-3/10")
        static let stored = answer(200, "", "ETag: \"1\"")

        static func answer(_ status: Int, _ body: String = "", _ headers: String...) -> Reply {
            raw(head(status, size: body.utf8.count, headers) + body)
        }

        static func error(_ status: Int, _ code: String, _ message: String = "") -> Reply {
            answer(status, "<Error><Code>\(code)</Code><Message>\(message)</Message></Error>")
        }

        static func head(_ status: Int, size: Int, _ headers: [String] = []) -> String {
            (["HTTP/1.1 \(status) Status", "Content-Length: \(size)"] + headers + ["", ""])
                .joined(separator: "\r\n")
        }
    }

    private final class State: Sendable {
        let requests = Mutex<[Request]>([])
        let connections = Atomic(0)
        let isHeld = Atomic(false)
        let replies = Mutex<[Reply]>([])

        func serve(_ descriptor: Int32) throws {
            connections.add(1, ordering: .relaxed)
            let connection = HTTPConnection(accepted: descriptor, timeout: 120)
            while true {
                let (first, headers) = try connection.readHead()
                let line = first.replacing(" HTTP/1.1", with: "")
                let reply = replies.withLock { $0.count > 1 ? $0.removeFirst() : $0[0] }
                if case .early(let text) = reply { return try connection.write(Array(text.utf8)) }
                let body = String(decoding: try connection.readBody(headers), as: UTF8.self)
                requests.withLock { $0.append(Request(line: line, headers: headers, body: body)) }
                while isHeld.load(ordering: .relaxed) { usleep(1000) }
                switch reply {
                case .raw(let text): try connection.write(Array(text.utf8))
                case .cut(let text), .early(let text): return try connection.write(Array(text.utf8))
                case .reset:
                    var abort = linger(l_onoff: 1, l_linger: 0)
                    let size = socklen_t(MemoryLayout<linger>.size)
                    setsockopt(descriptor, SOL_SOCKET, SO_LINGER, &abort, size)
                    return
                case .drip(let head):
                    try connection.write(Array(head.utf8))
                    while usleep(10_000) == 0 { try connection.write([0]) }
                }
            }
        }
    }

    let port: Int
    private let listener: Int32
    private let state = State()

    /// - Parameter replies: One for each request; the last one is repeated.
    init(_ replies: Reply...) throws {
        port = try LoopbackPort.free()
        listener = try LoopbackPort.listen(port)
        state.replies.withLock { $0 = replies }
        Thread.detachNewThread { [listener, state] in
            while case let descriptor = accept(listener, nil, nil), descriptor >= 0 {
                Thread.detachNewThread { try? state.serve(descriptor) }
            }
            close(listener)
        }
    }

    deinit {
        release()
        shutdown(listener, Int32(SHUT_RDWR))
    }

    var url: String { "http://127.0.0.1:\(port)" }
    var requests: [Request] { state.requests.withLock { $0 } }
    var connections: Int { state.connections.load(ordering: .relaxed) }

    func reply(_ replies: Reply...) { state.replies.withLock { $0 = replies } }

    /// Sends no reply until ``release()``.
    func hold() { state.isHeld.store(true, ordering: .relaxed) }

    func release() { state.isHeld.store(false, ordering: .relaxed) }
}
