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
            get status 421, but IP addresses and `localhost` are always allowed. If the list is empty, every name is \
            allowed, unless the server listens only on loopback. Such a server guards against DNS rebinding: it \
            refuses a `Host` that both contains a dot and names the server's port, unless the name is the machine's own.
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
            Maximum number of open HTTP connections; further clients wait. With 0, the maximum is one connection per \
            256 KiB of `process.memory`. In either case, it is capped at half of the process's open file limit.
            """
        ),
        ConfigurationKey(
            "http.drainDelay",
            \.http.drainDelay,
            .duration(.zero...Duration.seconds(300)),
            for: [.engram, .distributor, .querier],
            """
            How long the process keeps serving requests after SIGTERM. During this delay, `/ready` answers 503. Make \
            the delay long enough for your load balancer to stop sending requests to the process.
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
            PEM file with certificate authorities. If it is set, every client must present a certificate issued by one \
            of these authorities, even to request `/ready`.
            """
        ),
    ]
}
