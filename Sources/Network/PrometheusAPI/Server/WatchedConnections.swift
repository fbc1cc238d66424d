internal import Hummingbird
internal import HummingbirdCore
internal import Logging
internal import NIOCore
internal import NIOHTTPTypesHTTP1
internal import Scheduling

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
    private let ledger: MemoryLedger
    private let isStopping: @Sendable () -> Bool

    /// - Parameter isStopping: Whether each connection has to end with its next response.
    init(
        _ connections: HTTP1Channel,
        ledger: MemoryLedger,
        isStopping: @escaping @Sendable () -> Bool
    ) {
        self.ledger = ledger
        self.connections = connections
        self.isStopping = isStopping
    }

    func setup(channel: any Channel, logger: Logger) -> EventLoopFuture<Value> {
        let client = ClientPresence()
        let (connections, isStopping) = (connections, isStopping)
        return channel.eventLoop.makeCompletedFuture {
            // Add this handler before all others, so that none of them can delay the disconnect event.
            try channel.pipeline.syncOperations.addHandler(DepartureHandler(client))
        }.flatMap {
            connections.setup(channel: channel, logger: logger)
        }.flatMapThrowing { connection in
            let pipeline = channel.pipeline.syncOperations
            let codec = try pipeline.handler(type: HTTP1ToHTTPServerCodec.self)
            let memory = ConnectionMemory(ledger, isHTTP1: true)
            // Close the connection after a request with a long head, because the decoder's buffer has then grown and
            // never shrinks.
            let closing = GracefulClose(stallTimeout: HTTPServer.idleTimeout) {
                isStopping() || memory.hasLargeDecoder
            }
            let departure = try pipeline.handler(type: DepartureHandler.self)
            try pipeline.addHandler(memory, position: .after(departure))
            try pipeline.addHandlers([RequestProgress(memory), closing], position: .before(codec))
            return Value(connection: connection, client: client)
        }
    }

    func handle(value: Value, logger: Logger) async {
        await ClientPresence.$current.withValue(value.client) {
            await connections.handle(value: value.connection, logger: logger)
        }
    }
}

/// Notifies the ``ClientPresence`` when its connection ends.
private final class DepartureHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let client: ClientPresence

    init(_ client: ClientPresence) { self.client = client }

    /// Handles `inputClosed`, which arrives before `channelInactive` because the server allows half-closed connections.
    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case .inputClosed? = event as? ChannelEvent { client.leave() }
        context.fireUserInboundEventTriggered(event)
    }

    func channelInactive(context: ChannelHandlerContext) {
        client.leave()
        context.fireChannelInactive()
    }
}
