package import ClusterTransport
package import ConfigurationText
package import Logging
internal import Machine
package import Settings

extension TransportIdentity {
    /// Reads the TLS files that the configuration names for a port.
    ///
    /// - Throws: An error that names the configuration key of an invalid file.
    convenience init(
        _ files: IdentityFiles,
        for purpose: Purpose,
        of configuration: LoadedConfiguration,
        serverName: String? = nil,
        onRefusal: @escaping @Sendable (RefusedHandshake) -> Void
    ) throws(ConfigurationError) {
        do throws(IdentityError) {
            try self.init(
                files,
                for: purpose,
                serverName: serverName,
                now: SystemClock.now(),
                onRefusal: onRefusal
            )
        } catch {
            let name =
                switch error.part {
                case .certificate: "tlsCertificateFile"
                case .key: "tlsKeyFile"
                case .trustRoots: "tlsTrustRootsFile"
                }
            let key = "\(purpose.rawValue).\(name)"
            throw .invalidValue(
                key: key,
                value: files.path(of: error.part),
                source: configuration.sources[key] ?? .standard,
                reason: error.description
            )
        }
    }

    /// The identity of the HTTP server; nil if it has no TLS.
    ///
    /// - Parameter logger: The logger for failed handshakes; nil to only check the files.
    /// - Throws: An error that names the configuration key of an invalid file.
    package static func http(
        _ configuration: LoadedConfiguration,
        logger: Logger? = nil
    ) throws(ConfigurationError) -> TransportIdentity? {
        let http = configuration.settings.http
        guard !http.tlsCertificateFile.isEmpty else { return nil }
        let refusals = logger.map { HandshakeRefusals(.http, logger: $0) }
        return try TransportIdentity(
            IdentityFiles(
                certificate: http.tlsCertificateFile,
                key: http.tlsKeyFile,
                trustRoots: http.tlsTrustRootsFile.isEmpty ? nil : http.tlsTrustRootsFile
            ),
            for: .http,
            of: configuration,
            onRefusal: { refusals?.note($0) }
        )
    }
}
