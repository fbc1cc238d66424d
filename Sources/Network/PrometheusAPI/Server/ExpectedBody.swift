internal import HTTPTypes
internal import HummingbirdCore
internal import NIOCore
internal import NIOHTTPTypes

/// The body of a request with `Expect: 100-continue`, whose client waits for permission to send it.
///
/// `100 Continue` is sent when a handler begins to read. So if a request is refused because of its URL or headers, the
/// client does not send the body.
struct ExpectedBody: AsyncSequence, Sendable {
    struct Iterator: AsyncIteratorProtocol {
        fileprivate var body: RequestBody.AsyncIterator
        /// The channel to send `100 Continue` on; nil once it has been sent.
        fileprivate var channel: (any Channel)?

        mutating func next() async throws -> ByteBuffer? {
            if let channel {
                self.channel = nil
                try await channel.writeAndFlush(
                    HTTPResponsePart.head(HTTPResponse(status: .continue))
                )
            }
            return try await body.next()
        }
    }

    private let body: RequestBody
    private let channel: any Channel

    func makeAsyncIterator() -> Iterator {
        Iterator(body: body.makeAsyncIterator(), channel: channel)
    }

    /// Returns the request with a body that sends `100 Continue` on its first read, if the client expects that.
    static func answering(_ request: Request, on channel: any Channel) -> Request {
        guard request.headers[.expect]?.lowercased() == "100-continue" else { return request }
        var request = request
        request.body = RequestBody(
            asyncSequence: ExpectedBody(body: request.body, channel: channel)
        )
        return request
    }
}
