package import ClusterTransport
package import ConfigurationText
package import HashRing
package import Logging
package import Settings
package import Telemetry

/// The configured transport security for RPC between processes.
package struct RPCSecurity: Sendable {
    package let transport: TransportSecurity
    /// Reloads changed TLS files while the process runs; nil without TLS.
    package let watch: IdentityWatch?

    /// Reads the TLS files, if there are any.
    ///
    /// - Throws: An error that names the configuration key of an invalid file.
    package init(_ configuration: LoadedConfiguration, logger: Logger) throws(ConfigurationError) {
        let rpc = configuration.settings.rpc
        guard rpc.hasTLS else {
            transport = rpc.plaintext ? .plaintext : .plaintextOnLoopback
            watch = nil
            return
        }
        let refusals = HandshakeRefusals(.rpc, logger: logger)
        let identity = try Self.identity(configuration, onRefusal: refusals.note)
        transport = rpc.plaintext ? .mutualOrPlaintext(identity) : .mutual(identity)
        watch = IdentityWatch(identity: identity, logger: logger)
    }

    /// The name under which the ``protection`` check appears in `/ready`.
    package static let condition = "rpc"

    /// A readiness check that fails if an ingester is on another machine, because calls without TLS must stay local.
    ///
    /// It is nil if the configuration allows calls to other machines.
    package var protection: (@Sendable ([RingMember]) -> Readiness.Condition)? {
        guard transport == .plaintextOnLoopback else { return nil }
        return { members in
            let remote = members.first { member in
                NetworkAddress(member.address).map { !$0.isLoopback } ?? true
            }
            guard let remote else { return .ready }
            return .notReady(
                reason:
                    "\(remote.instance) at \(remote.address) is on another machine, and calls to "
                    + "other machines need TLS: \(RPCSettings.remedy)"
            )
        }
    }

    /// Checks that the TLS files are valid, and that the process does not listen to other machines without TLS.
    ///
    /// - Throws: An error that names the configuration key that is invalid or missing.
    package static func check(_ configuration: LoadedConfiguration) throws(ConfigurationError) {
        let rpc = configuration.settings.rpc
        if rpc.hasTLS {
            _ = try identity(configuration) { _ in }
            return
        }
        let (key, listen): (String, NetworkAddress?) =
            switch configuration.executable {
            case .ingester: ("rpc.listen", rpc.listen)
            case .querier: ("querier.rpcListen", rpc.querierListen)
            default: ("", nil)
            }
        guard let listen, !listen.isLoopback, !rpc.plaintext else { return }
        throw .contradiction(
            key: key,
            value: listen.description,
            source: configuration.sources[key] ?? .standard,
            reason: "calls from other machines need TLS: \(RPCSettings.remedy)"
        )
    }

    private static func identity(
        _ configuration: LoadedConfiguration,
        onRefusal: @escaping @Sendable (RefusedHandshake) -> Void
    ) throws(ConfigurationError) -> TransportIdentity {
        let rpc = configuration.settings.rpc
        return try TransportIdentity(
            IdentityFiles(
                certificate: rpc.tlsCertificateFile,
                key: rpc.tlsKeyFile,
                trustRoots: rpc.tlsTrustRootsFile
            ),
            for: .rpc,
            of: configuration,
            serverName: rpc.tlsServerName.isEmpty ? nil : rpc.tlsServerName,
            onRefusal: onRefusal
        )
    }
}
