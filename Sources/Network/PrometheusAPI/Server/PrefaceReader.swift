internal import NIOCore
internal import NIOTLS

/// Detects HTTP/2 on a plaintext connection from its first bytes (RFC 9113, 3.3), and then removes itself.
///
/// It reports the protocol with the same event as a TLS handshake, so both kinds of connections share their setup.
final class PrefaceReader: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer

    private static let preface = Array("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8)

    /// The bytes received so far, kept as long as they match the beginning of the HTTP/2 preface.
    private var received: ByteBuffer?

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        received.setOrWriteImmutableBuffer(unwrapInboundIn(data))
        guard let bytes = received else { return }
        let isLikePreface = zip(bytes.readableBytesView, Self.preface).allSatisfy { $0 == $1 }
        guard !isLikePreface || bytes.readableBytes >= Self.preface.count else { return }
        received = nil
        context.fireUserInboundEventTriggered(
            TLSUserEvent.handshakeCompleted(
                negotiatedProtocol: isLikePreface ? HTTP2Connections.protocolName : nil
            )
        )
        context.fireChannelRead(wrapInboundOut(bytes))
        context.pipeline.syncOperations.removeHandler(context: context, promise: nil)
    }

    /// Closes a connection that has no request yet, if the server stops or the client will send nothing more.
    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if event is ChannelShouldQuiesceEvent || event as? ChannelEvent == .inputClosed {
            context.close(promise: nil)
        }
        context.fireUserInboundEventTriggered(event)
    }
}
