package import ConfigurationText

/// RPC between the processes of a cluster.
package struct RPCSettings: Sendable, Equatable {
    package var listen = NetworkAddress(host: "", port: 9021)
    /// The address at which a querier accepts query parts from other queriers; nil for the default.
    package var querierListen: NetworkAddress?
    /// The file with the certificate; it must be set together with the key file and the trust roots, or not at all.
    package var tlsCertificateFile = ""
    package var tlsKeyFile = ""
    package var tlsTrustRootsFile = ""
    /// The name that a server's certificate must have; if empty, the host of the server's address is expected.
    package var tlsServerName = ""
    /// Whether calls without TLS may leave the machine.
    package var plaintext = false

    /// Whether calls use TLS.
    package var hasTLS: Bool { !tlsCertificateFile.isEmpty }

    /// Returns ``querierListen``, or its default for the given HTTP address.
    package func querierAddress(beside http: NetworkAddress) -> NetworkAddress {
        if let querierListen { return querierListen }
        guard hasTLS || plaintext else { return NetworkAddress(host: "127.0.0.1", port: 0) }
        // The RPC server can only listen on an IP address, so a host name is replaced by all interfaces.
        let isAddress =
            http.isLoopback || http.host.contains(":") || !http.host.contains(where: \.isLetter)
        return NetworkAddress(host: isAddress ? http.host : "", port: 0)
    }

    /// A message that says what an operator has to do before calls can leave the machine.
    package static let remedy =
        "set rpc.tlsCertificateFile, rpc.tlsKeyFile and rpc.tlsTrustRootsFile; or set rpc.plaintext to true "
        + "if no one else has access to the network"

    static let keys = [
        ConfigurationKey(
            "rpc.listen",
            \.rpc.listen,
            .address,
            for: [.ingester],
            """
            Address and port on which distributors and queriers reach this ingester. To listen on an address other \
            than loopback, set either the `rpc.tls…` files or `rpc.plaintext`.
            """
        ),
        ConfigurationKey(
            "rpc.tlsCertificateFile",
            \.rpc.tlsCertificateFile,
            .optionalPath,
            for: Executable.cluster,
            """
            PEM file with the certificate of this process, and with any intermediate certificates. Together \
            with `rpc.tlsKeyFile` and `rpc.tlsTrustRootsFile` it turns on TLS 1.3 with certificates on both \
            ends; see docs/operation/tls.md. Changed files are loaded within seconds, without a restart.
            """
        ),
        ConfigurationKey(
            "rpc.tlsKeyFile",
            \.rpc.tlsKeyFile,
            .optionalPath,
            for: Executable.cluster,
            "PEM file with the private key of the certificate, without a passphrase."
        ),
        ConfigurationKey(
            "rpc.tlsTrustRootsFile",
            \.rpc.tlsTrustRootsFile,
            .optionalPath,
            for: Executable.cluster,
            """
            PEM file with the certificate authorities that are trusted. Anyone with a certificate from one of \
            them can write and read, so use an authority that issues certificates for this cluster only.
            """
        ),
        ConfigurationKey(
            "rpc.tlsServerName",
            \.rpc.tlsServerName,
            .name(orEmpty: true),
            for: [.distributor, .querier],
            """
            The name that this process expects in the certificates of ingesters and queriers. Set it if these servers \
            do not have fixed addresses. If it is empty, each certificate must name the host or IP address that its \
            server advertises (`ring.advertise` for an ingester).
            """
        ),
        ConfigurationKey(
            "rpc.plaintext",
            \.rpc.plaintext,
            .boolean,
            for: Executable.cluster,
            """
            Whether Engram's processes may call each other across machines without TLS. With neither this setting nor \
            the `rpc.tls…` files, ingesters can be reached only on loopback. With both, an ingester accepts calls with \
            and without TLS, so that a running cluster can switch to TLS.
            """
        ),
    ]
}
