internal import Hummingbird
internal import HummingbirdCore
internal import Logging
internal import NIOCore
internal import NIOHTTPTypesHTTP1

/// HTTP/1 connections that notice when their client goes away, even during a request.
///
/// As in most servers, a client that closes only its sending half is treated as gone.
struct WatchedConnections: ServerChildChannel {
    /// One connection and its client.
    struct Value: ServerChildChannelValue {
        let connection: HTTP1Channel.Value
        let client: ClientPresence

        var channel: any Channel { connection.channel }
    }

    private let connections: HTTP1Channel
    private let isStopping: @Sendable () -> Bool

    /// They grow until a usual write request is read at once; it then need not be copied.
    private static let readBuffers = AdaptiveRecvByteBufferAllocator(
        minimum: 2 << 10,
        initial: 2 << 10,
        maximum: 256 << 10
    )

    /// - Parameter isStopping: Whether each connection has to end with its next response.
    init(_ connections: HTTP1Channel, isStopping: @escaping @Sendable () -> Bool) {
        self.connections = connections
        self.isStopping = isStopping
    }

    func setup(channel: any Channel, logger: Logger) -> EventLoopFuture<Value> {
        let client = ClientPresence()
        let (connections, isStopping) = (connections, isStopping)
        return channel.eventLoop.makeCompletedFuture {
            try channel.syncOptions?.setOption(.recvAllocator, value: Self.readBuffers)
            // Before all other handlers, so that none of them can delay the event.
            try channel.pipeline.syncOperations.addHandler(DepartureHandler(client))
        }.flatMap {
            connections.setup(channel: channel, logger: logger)
        }.flatMapThrowing { connection in
            let pipeline = channel.pipeline.syncOperations
            let codec = try pipeline.handler(type: HTTP1ToHTTPServerCodec.self)
            let closing = GracefulClose(
                stallTimeout: HTTPServer.idleTimeout,
                isStopping: isStopping
            )
            try pipeline.addHandler(closing, position: .before(codec))
            return Value(connection: connection, client: client)
        }
    }

    func handle(value: Value, logger: Logger) async {
        await ClientPresence.$current.withValue(value.client) {
            await connections.handle(value: value.connection, logger: logger)
        }
    }
}

/// Tells when a connection ends.
private final class DepartureHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let client: ClientPresence

    init(_ client: ClientPresence) { self.client = client }

    /// The server allows half-closed connections, so this event comes first.
    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case .inputClosed? = event as? ChannelEvent { client.leave() }
        context.fireUserInboundEventTriggered(event)
    }

    func channelInactive(context: ChannelHandlerContext) {
        client.leave()
        context.fireChannelInactive()
    }
}
