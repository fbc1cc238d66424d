import Foundation
import Glibc
import ProcessSupport
import Synchronization
import TestSupport

/// Takes spans in Zipkin's format.
final class TraceReceiver: Sendable {
    struct Span: Decodable, Sendable {
        let traceId: String
        let id: String
        let parentId: String?
        let name: String
        let localEndpoint: [String: String]
        let tags: [String: String]
    }

    private final class Spans: Sendable {
        let all = Mutex<[Span]>([])
    }

    private let port: Int
    private let listener: Int32
    private let received = Spans()

    init() throws {
        port = try LoopbackPort.free()
        listener = try LoopbackPort.listen(port)
        LoopbackPort.serve(listener) { [received] descriptor in
            let connection = HTTPConnection(accepted: descriptor, timeout: 60)
            while let (_, headers) = try? connection.readHead(),
                let body = try? connection.readBody(headers),
                let spans = try? JSONDecoder().decode([Span].self, from: Data(body))
            {
                received.all.withLock { $0 += spans }
                try? connection.write(
                    Array("HTTP/1.1 202 Accepted\r\nContent-Length: 0\r\n\r\n".utf8)
                )
            }
        }
    }

    deinit { shutdown(listener, Int32(SHUT_RDWR)) }

    var url: String { "http://127.0.0.1:\(port)/api/v2/spans" }

    var spans: [Span] { received.all.withLock { $0 } }

    /// Waits for a span whose path has these names, from the root span down to the span itself.
    ///
    /// - Parameter trace: nil for any.
    @discardableResult
    func awaitSpan(_ names: String..., in trace: String? = nil) throws -> Span {
        var found: Span?
        try eventually(within: 60, "\(names) among \(Set(spans.map { path(of: $0) }))") {
            found = spans.first {
                $0.name == names.last && $0.traceId == trace ?? $0.traceId && path(of: $0) == names
            }
            return found != nil
        }
        guard let found else { throw TestSupportError("no span") }
        return found
    }

    private func path(of span: Span) -> [String] {
        let parent = spans.first { $0.traceId == span.traceId && $0.id == span.parentId }
        return (parent.map { path(of: $0) } ?? []) + [span.name]
    }
}
