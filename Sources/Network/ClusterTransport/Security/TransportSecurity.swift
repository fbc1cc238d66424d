internal import NIOCore
internal import NIOSSL
internal import NIOTLS

/// How the calls between processes are protected.
package enum TransportSecurity: Sendable, Equatable {
    /// No encryption, and only loopback addresses are allowed, so calls cannot reach or come from other machines.
    case plaintextOnLoopback
    /// No encryption; for networks that nobody else can reach, or that encrypt by themselves.
    case plaintext
    /// TLS 1.3 with certificates on both sides.
    case mutual(TransportIdentity)
    /// Like ``mutual(_:)``, but also accepts incoming calls without TLS; for use while a cluster migrates to TLS.
    case mutualOrPlaintext(TransportIdentity)

    /// Whether the outgoing calls of this process use TLS.
    var protectsCalls: Bool {
        switch self {
        case .plaintext, .plaintextOnLoopback: false
        case .mutual, .mutualOrPlaintext: true
        }
    }

    /// - Throws: ``TransportError/unprotected(peer:)`` if the address needs protection and there is none.
    func check(_ address: PeerAddress, _ text: String) throws(TransportError) {
        guard self == .plaintextOnLoopback, !address.isLoopback else { return }
        throw .unprotected(peer: text)
    }

    /// Adds TLS to an accepted connection that has no other handlers yet.
    ///
    /// Must be called on the channel's event loop.
    func protectAccepted(_ channel: any Channel) throws {
        let pipeline = channel.pipeline.syncOperations
        switch self {
        case .plaintext, .plaintextOnLoopback: break
        case .mutual(let identity): try identity.protectAccepted(channel)
        case .mutualOrPlaintext(let identity):
            let handler = FirstByteHandler { context in
                try context.pipeline.syncOperations.addHandlers(
                    identity.serverHandlers,
                    position: .after(context.handler)
                )
            }
            try pipeline.addHandler(handler)
        }
    }

    /// Adds TLS to a connection that is about to be made and has no other handlers yet.
    ///
    /// Must be called on the channel's event loop.
    ///
    /// - Parameter host: The host name of the server; nil if the server is called by its IP address, which must then be
    ///   in the server's certificate.
    func protectCalling(_ channel: any Channel, host: String?) throws {
        switch self {
        case .plaintext, .plaintextOnLoopback: break
        case .mutual(let identity), .mutualOrPlaintext(let identity):
            let name = identity.serverName ?? host
            let handler = try NIOSSLClientHandler(
                context: identity.contexts.client,
                serverHostname: name
            )
            try channel.pipeline.syncOperations.addHandlers([
                handler, HandshakeWatch(.client, identity, expecting: name),
            ])
        }
    }
}

/// The certificate of the server that was called does not have the expected name.
struct WrongNameError: Error, CustomStringConvertible {
    /// The expected host name; nil if an IP address was called.
    let name: String?

    var description: String {
        "its certificate does not have the \(name.map { "name \"\($0)\"" } ?? "IP address") that was "
            + "called; set rpc.tlsServerName to a name that the certificates of all ingesters have"
    }
}

/// Reports a failed handshake; removes itself after a successful one.
final class HandshakeWatch: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = ByteBuffer

    private let side: RefusedHandshake.Side
    private let identity: TransportIdentity
    private let name: String?
    private var isTold = false

    /// - Parameter name: The name that a client expects in the server's certificate; nil if it expects the server's IP
    ///   address.
    init(
        _ side: RefusedHandshake.Side,
        _ identity: TransportIdentity,
        expecting name: String? = nil
    ) {
        self.side = side
        self.identity = identity
        self.name = name
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        context.fireUserInboundEventTriggered(event)
        if let event = event as? TLSUserEvent, case .handshakeCompleted = event {
            context.pipeline.syncOperations.removeHandler(self, promise: nil)
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        let isNameWrong = error as? NIOSSLExtraError == .failedToValidateHostname
        let error: any Error = isNameWrong ? WrongNameError(name: name) : error
        // Ignore a peer that just closes the connection, as port scanners and health checks do.
        if !isTold, error as? NIOSSLError != .uncleanShutdown {
            isTold = true
            let peer = context.remoteAddress.map { "\($0)" } ?? "unknown"
            identity.report(
                RefusedHandshake(side: side, peer: peer, cause: ConnectionFault.text(error))
            )
        }
        context.fireErrorCaught(error)
    }
}
