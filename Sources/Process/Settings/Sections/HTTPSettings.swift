package import ConfigurationText

/// The HTTP server of every executable.
package struct HTTPSettings: Sendable, Equatable {
    /// The address to listen on; the default is the loopback interface for `engram`, and all interfaces for the other
    /// executables.
    package var listen = NetworkAddress(host: "127.0.0.1", port: 9009)
    /// The accepted names in the `Host` header; empty for the default rule of `HostPolicy`.
    package var hostNames: [String] = []
    /// Origins of web pages that may read responses; `*` is every origin.
    package var corsOrigins: [String] = []
    /// How long requests are served while `/ready` already reports that the process is stopping.
    ///
    /// The default is zero because `engram` usually runs alone, so its clients have no other server to go to.
    package var drainDelay = Duration.zero
    /// The maximum number of open connections; 0 derives it from `process.memory`.
    package var maximumConnections = 0
    /// The file with the server certificate; it must be set together with the key file, or not at all.
    package var tlsCertificateFile = ""
    package var tlsKeyFile = ""
    /// The file with the certificate authorities for client certificates; empty if clients need no certificate.
    package var tlsTrustRootsFile = ""

    /// The URL scheme of the server.
    package var scheme: String { tlsCertificateFile.isEmpty ? "http" : "https" }

    static let keys = [
        ConfigurationKey(
            "http.listen",
            \.http.listen,
            .address,
            """
            Address and port of the HTTP server. `:9009` is that port on every interface, by IPv4 and IPv6; port 0 is any \
            free port.
            """
        ),
        ConfigurationKey(
            "http.hostNames",
            \.http.hostNames,
            .hostNames,
            """
            Host names that the server accepts in the `Host` header; `*` allows every name. Requests for other names \
            get status 421, but IP addresses and `localhost` are always allowed. If the list is empty and the server \
            listens only on loopback, it guards against DNS rebinding: it refuses any name with a dot and the server's \
            port, except the machine's own name.
            """
        ),
        ConfigurationKey(
            "http.corsOrigin",
            \.http.corsOrigins,
            .origins,
            """
            Origins whose web pages may read responses in a browser (CORS); `*` allows every origin. This setting \
            never lets pages of other sites change data.
            """
        ),
        ConfigurationKey(
            "http.maxConnections",
            \.http.maximumConnections,
            .integer(0...1_000_000),
            """
            Maximum number of open HTTP connections; further clients wait. 0 allows one for each \
            256 KiB of `process.memory`. The server never uses more than half of the limit of open files.
            """
        ),
        ConfigurationKey(
            "http.drainDelay",
            \.http.drainDelay,
            .duration(.zero...Duration.seconds(300)),
            for: [.engram, .distributor, .querier],
            """
            How long the process serves requests after SIGTERM, while `/ready` answers 503. It should be longer than a \
            load balancer takes to stop sending requests to the process.
            """
        ),
        ConfigurationKey(
            "http.tlsCertificateFile",
            \.http.tlsCertificateFile,
            .optionalPath,
            """
            PEM file with the certificate of the HTTP server, and with any intermediate certificates. Together \
            with `http.tlsKeyFile` it turns on TLS; see docs/operation/tls.md. Changed files are loaded within seconds, \
            without a restart.
            """
        ),
        ConfigurationKey(
            "http.tlsKeyFile",
            \.http.tlsKeyFile,
            .optionalPath,
            "PEM file with the private key of the certificate, without a passphrase."
        ),
        ConfigurationKey(
            "http.tlsTrustRootsFile",
            \.http.tlsTrustRootsFile,
            .optionalPath,
            """
            PEM file with certificate authorities. If it is set, every client needs a certificate from one of \
            them, also for `/ready`.
            """
        ),
    ]
}
