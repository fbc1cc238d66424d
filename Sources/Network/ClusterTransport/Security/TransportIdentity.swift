package import NIOCore
internal import NIOSSL
internal import Synchronization

/// The certificate and key of this process and the trusted authorities; changed files are read again.
///
/// A connection keeps the certificates that were valid when it began. If the changed files are invalid, the previous
/// certificates stay in use.
package final class TransportIdentity: Sendable {
    /// The port that the identity protects; the raw value appears in the names of configuration keys and metrics.
    package enum Purpose: String, Sendable {
        /// Calls between processes, with TLS 1.3 and certificates on both sides.
        case rpc
        /// Requests to the HTTP server, with TLS 1.2 or 1.3; clients need a certificate only if there are trust roots.
        case http
    }

    /// The result of checking the files for changes.
    package enum Look: Sendable, Equatable {
        /// The files have not changed since the last check.
        case unchanged
        /// New connections use the changed files.
        case replaced
        /// The changed files are invalid, and the previous ones stay in use; returned once for each change.
        case refused(IdentityError)
    }

    /// The name that the certificate of every called server must contain; nil to expect the host in the server's
    /// address.
    let serverName: String?
    package let purpose: Purpose
    private let files: IdentityFiles
    private let onRefusal: @Sendable (RefusedHandshake) -> Void
    private let state: Mutex<State>

    private struct State {
        var contexts: IdentityContexts
        /// The result of reading the files when they were last accepted or refused.
        ///
        /// ``look(now:)`` detects changes by comparing a new read with this result.
        var last: Result<IdentityBytes, IdentityError>
        /// File contents whose key and certificate did not match at the last check.
        ///
        /// A mismatch is reported only when it is seen twice, because one file may be replaced before the other.
        var unfit: IdentityBytes?
    }

    /// Reads the files.
    ///
    /// - Parameters:
    ///   - now: The current time in milliseconds since 1970.
    ///   - onRefusal: Called for each connection whose TLS handshake failed. It must not block.
    /// - Throws: If the files cannot be read, or are not a valid identity that other processes would accept.
    package init(
        _ files: IdentityFiles,
        for purpose: Purpose = .rpc,
        serverName: String? = nil,
        now: Int64,
        onRefusal: @escaping @Sendable (RefusedHandshake) -> Void = { _ in }
    ) throws(IdentityError) {
        self.purpose = purpose
        self.files = files
        self.serverName = serverName
        self.onRefusal = onRefusal
        let bytes = try files.read()
        state = Mutex(
            State(
                contexts: try IdentityContexts(bytes, files, for: purpose, now: now),
                last: .success(bytes)
            )
        )
    }

    /// The earliest expiry time in this process's certificate chain, in seconds since 1970.
    package var notAfter: Int64 { state.withLock { $0.contexts.notAfter } }

    /// For each certificate file, the expiry of the certificate that has to be replaced first.
    package var ends: [CertificateEnd] { state.withLock { $0.contexts.ends } }

    /// The serial number of this process' certificate, in hexadecimal digits.
    package var serialNumber: String { state.withLock { $0.contexts.serialNumber } }

    /// Checks the files for changes; called repeatedly by one task.
    ///
    /// The check compares the file contents, because modification times can miss a change behind a symbolic link or
    /// within one tick of the file system's clock. A key that does not match the certificate is reported only if the
    /// next check finds the same files.
    package func look(now: Int64) -> Look {
        let found = Result { () throws(IdentityError) in try files.read() }
        guard state.withLock({ $0.last != found }) else { return .unchanged }
        let contexts = Result { () throws(IdentityError) in
            try IdentityContexts(try found.get(), files, for: purpose, now: now)
        }
        return state.withLock { state in
            if case .failure(.mismatch) = contexts, let bytes = try? found.get(),
                state.unfit != bytes
            {
                state.unfit = bytes
                return .unchanged
            }
            state.last = found
            state.unfit = nil
            switch contexts {
            case .success(let contexts):
                state.contexts = contexts
                return .replaced
            case .failure(let error): return .refused(error)
            }
        }
    }

    /// Adds TLS to an accepted connection that has no other handlers yet.
    ///
    /// Must be called on the channel's event loop.
    package func protectAccepted(_ channel: any Channel) throws {
        try channel.pipeline.syncOperations.addHandlers(serverHandlers)
    }

    var serverHandlers: [any ChannelHandler] {
        [NIOSSLServerHandler(context: contexts.server), HandshakeWatch(.server, self)]
    }

    var contexts: IdentityContexts { state.withLock { $0.contexts } }

    func report(_ refused: RefusedHandshake) { onRefusal(refused) }
}

extension TransportIdentity: Equatable {
    package static func == (left: TransportIdentity, right: TransportIdentity) -> Bool {
        left === right
    }
}

/// A connection whose TLS handshake failed.
package struct RefusedHandshake: Sendable, Equatable {
    /// The role of this process in the connection.
    package enum Side: String, Sendable, CaseIterable {
        /// This process has accepted the connection.
        case server
        /// This process has made the connection.
        case client
    }

    package var side: Side
    /// The address of the other process, if it is known.
    package var peer: String
    package var cause: String
}
