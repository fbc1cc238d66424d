package import ClusterInterface

/// Why a call to another process failed.
package enum TransportError: Error, Equatable, CustomStringConvertible {
    /// The text is not `host:port`.
    case invalidAddress(String)
    /// There is no connection, and nothing was sent.
    case unavailable(peer: String, cause: String)
    /// The connection broke before the response arrived; the call may have been carried out.
    case disconnected(peer: String, cause: String)
    /// The response did not arrive in time; the call may have been carried out.
    case timedOut(peer: String, after: Duration)
    /// The write was not sent, because older writes have been waiting too long for their response.
    case slow(peer: String, after: Duration)
    /// The other process answered with an error that is not an ``IngesterError``.
    case peerFailed(peer: String, cause: String)
    /// The response is invalid.
    case invalidAnswer(peer: String, cause: String)
    /// The message or the response would exceed the limit, in bytes.
    case tooLarge(peer: String, limit: Int)
    /// The address is on another machine, but the settings allow calls without TLS only to local addresses.
    case unprotected(peer: String)
    /// The other process runs another version, which does not support this method or this form of the request.
    case notSupported(peer: String, cause: String)
    /// This client has been stopped.
    case stopped(peer: String)

    package var description: String {
        switch self {
        case .invalidAddress(let text): "\"\(text)\" is not host:port"
        case .unavailable(let peer, let cause): "no connection to \(peer): \(cause)"
        case .disconnected(let peer, let cause): "connection to \(peer) broke: \(cause)"
        case .timedOut(let peer, let time): "\(peer) did not answer within \(time)"
        case .slow(let peer, let time):
            "\(peer) has not answered writes for more than \(time); none are sent until it does"
        case .peerFailed(let peer, let cause): "\(peer) failed: \(cause)"
        case .invalidAnswer(let peer, let cause): "\(peer) sent no valid answer: \(cause)"
        case .tooLarge(let peer, let limit):
            "message from or to \(peer) is larger than \(limit) bytes"
        case .unprotected(let peer):
            "\(peer) is not on this machine, and calls without TLS may not leave it"
        case .notSupported(let peer, let cause): "\(peer) is of another version: \(cause)"
        case .stopped(let peer): "the client of \(peer) has been stopped"
        }
    }
}

extension TransportError: ReplicaError {
    package var isTooLarge: Bool {
        if case .tooLarge = self { true } else { false }
    }

    package var failure: ReplicaFailure {
        switch self {
        case .invalidAddress, .unavailable, .disconnected, .unprotected, .stopped: .unreachable
        case .timedOut, .slow: .timeout
        case .peerFailed, .invalidAnswer, .tooLarge, .notSupported: .other
        }
    }
}
