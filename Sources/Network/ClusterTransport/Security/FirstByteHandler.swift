internal import NIOCore

/// Detects from the first byte whether an accepted connection uses TLS, and adds the TLS handler if it does.
///
/// It holds back `channelActive` until that byte arrives, because the HTTP/2 handler would otherwise start writing
/// before TLS is added.
final class FirstByteHandler: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = ByteBuffer

    /// The record type of a TLS handshake, and so the first byte of a TLS connection; plain HTTP/2 starts with a
    /// letter.
    private static let handshakeRecord: UInt8 = 22

    private let protect: (ChannelHandlerContext) throws -> Void
    /// Whether later handlers still have to be told that the connection is open.
    private var isHeldBack = false

    /// - Parameter protect: Adds TLS after this handler.
    init(protect: @escaping (ChannelHandlerContext) throws -> Void) { self.protect = protect }

    func channelActive(context: ChannelHandlerContext) { isHeldBack = true }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let bytes = unwrapInboundIn(data)
        guard let first = bytes.getInteger(at: bytes.readerIndex, as: UInt8.self) else { return }
        if first == Self.handshakeRecord {
            do {
                try protect(context)
            } catch {
                context.close(promise: nil)
                return
            }
        }
        release(context)
        context.fireChannelRead(data)
        context.pipeline.syncOperations.removeHandler(self, promise: nil)
    }

    func channelInactive(context: ChannelHandlerContext) {
        release(context)
        context.fireChannelInactive()
    }

    private func release(_ context: ChannelHandlerContext) {
        guard isHeldBack else { return }
        isHeldBack = false
        context.fireChannelActive()
    }
}
