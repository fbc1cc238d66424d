/// Sends requests to one server, with the client's tenant and credentials.
package protocol ReadTransport {
    /// `http://HOST:PORT`, without credentials.
    var origin: String { get }

    /// Sends a GET, or a remote read POST if there is a body, and returns when the head of the response has arrived.
    ///
    /// - Parameter path: The request path, which begins with a slash and may end with a query string.
    func send(_ path: String, body: [UInt8]?) async throws -> ServerReply
}

/// A response whose body is still arriving.
package struct ServerReply {
    package var status: Int
    package var contentType: String
    /// Whether a truncated body can be detected; false if only closing the connection marks its end.
    package var hasMarkedEnd: Bool
    /// The header `Retry-After`, in seconds.
    package var retryAfter: Int?
    /// The next bytes of the body, and nil at its end; throws if the connection fails.
    package var next: () async throws -> [UInt8]?

    package init(
        status: Int,
        contentType: String,
        hasMarkedEnd: Bool = true,
        retryAfter: Int? = nil,
        next: @escaping () async throws -> [UInt8]?
    ) {
        self.status = status
        self.contentType = contentType
        self.hasMarkedEnd = hasMarkedEnd
        self.retryAfter = retryAfter
        self.next = next
    }

    var isStream: Bool { contentType.lowercased().hasPrefix("application/x-streamed-protobuf") }

    /// The next bytes of the body.
    ///
    /// - Throws: ``ReadFailure`` or `CancellationError`.
    func part() async throws -> [UInt8]? {
        do {
            return try await next()
        } catch {
            try Task.checkCancellation()
            throw ReadFailure(.transient, "\(error)")
        }
    }

    /// The whole body.
    func body(limit: Int) async throws -> [UInt8] {
        var body: [UInt8] = []
        while let part = try await part() {
            body += part
            guard body.count <= limit else {
                throw ReadFailure(.tooMuch, "the answer has more than \(limit) bytes")
            }
        }
        return body
    }
}
