internal import MetricsModel
internal import NIOCore
internal import NIOHTTP2
internal import Scheduling

/// Widens the flow-control windows of a connection, so that a distant client can send more than 64 KiB in a round trip.
///
/// Hummingbird has no setting for the window sizes (RFC 9113, 6.9). A stream gets its large window only when its
/// request handler reads a long body, and only if enough memory is free.
///
/// It is an error to send WINDOW_UPDATE for a stream whose last frame has arrived, but Hummingbird does not report that
/// arrival. So this handler reads the frame headers before Hummingbird gets them.
final class HTTP2Windows: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    /// The window of one stream.
    struct Stream {
        fileprivate let id: UInt32
        fileprivate let connection: HTTP2Windows
        /// The number of bytes that were passed to the request handler since the last window update.
        fileprivate var passedSize = 0

        mutating func notePassedOn(_ size: Int) {
            passedSize += size
            if connection.widen(id, after: passedSize) { passedSize = 0 }
        }
    }

    static let streamSize = 1 << 20
    /// The size of the connection window in bytes.
    ///
    /// This window does not limit memory use, because it is replenished as soon as bytes arrive.
    private static let connectionSize = 16 << 20
    private static let (prefaceSize, headSize) = (24, 9)

    private let ledger: MemoryLedger
    private var channel: (any Channel)?
    /// The number of bytes to skip before the next frame header.
    private var skipSize = HTTP2Windows.prefaceSize
    private var head = ByteBuffer()
    /// The unused part, in bytes, of the connection window that this handler has granted to the client.
    private var credit = 0
    /// The streams whose latest frame was DATA without END_STREAM.
    private var sending: Set<UInt32> = []
    private var open: Set<UInt32> = []
    private var claims: [UInt32: MemoryClaim] = [:]

    init(_ ledger: MemoryLedger) { self.ledger = ledger }

    func handlerAdded(context: ChannelHandlerContext) { channel = context.channel }

    func handlerRemoved(context: ChannelHandlerContext) { (channel, claims) = (nil, [:]) }

    func window(of stream: any Channel) throws -> Stream? {
        guard let found = try stream.syncOptions?.getOption(HTTP2StreamChannelOptions.streamID)
        else { return nil }
        let id = UInt32(Int(found))
        open.insert(id)
        stream.closeFuture.assumeIsolated().whenComplete { [self] _ in
            open.remove(id)
            sending.remove(id)
            claims[id] = nil
        }
        return Stream(id: id, connection: self)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        var bytes = unwrapInboundIn(data)
        while bytes.readableBytes > skipSize {
            bytes.moveReaderIndex(forwardBy: exchange(&skipSize, with: 0))
            let count = min(Self.headSize - head.readableBytes, bytes.readableBytes)
            if let part = bytes.readSlice(length: count) { head.writeImmutableBuffer(part) }
            readHead()
        }
        skipSize -= bytes.readableBytes
        context.fireChannelRead(data)
        sending.formIntersection(open)
    }

    private func readHead() {
        guard
            let (start, flags, stream) = head.readMultipleIntegers(as: (UInt32, UInt8, UInt32).self)
        else { return }
        head.clear()
        let (type, id) = (start & 0xFF, stream & 0x7FFF_FFFF)
        let (data, headers, reset, endStream): (UInt32, UInt32, UInt32, UInt8) = (0, 1, 3, 1)
        skipSize = Int(start >> 8)
        if type == data { credit = max(0, credit - skipSize) }
        if type == data, flags & endStream == 0 {
            sending.insert(id)
        } else if type == data || type == headers || type == reset {
            sending.remove(id)
        }
    }

    /// - Returns: Whether a WINDOW_UPDATE was sent for the stream.
    private func widen(_ id: UInt32, after passedSize: Int) -> Bool {
        if credit < Self.connectionSize / 2 {
            send(Self.connectionSize - exchange(&credit, with: Self.connectionSize), to: 0)
        }
        guard sending.contains(id),
            passedSize >= (claims[id] == nil ? 16 << 10 : Self.streamSize / 8)
        else { return false }
        guard claims[id] == nil else {
            send(passedSize, to: id)
            return true
        }
        // Large windows are only an optimization, so they are granted only while connections use less than half of
        // their memory limit. The other half is left for long request heads.
        guard ledger.size(of: .connections) < ledger.limit(of: .connections) / 2 else {
            return false
        }
        claims[id] = ledger.claim(of: .anonymous, for: .connections)
        claims[id]?.add(Self.streamSize)
        send(Self.streamSize, to: id)
        return true
    }

    private func send(_ size: Int, to id: UInt32) {
        let frame = HTTP2Frame(
            streamID: HTTP2StreamID(Int(id)),
            payload: .windowUpdate(windowSizeIncrement: size)
        )
        channel?.writeAndFlush(frame, promise: nil)
    }
}
