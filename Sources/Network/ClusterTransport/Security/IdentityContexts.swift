internal import NIOSSL

/// The TLS contexts for servers and clients, built from this process's certificate, key and trusted authorities.
struct IdentityContexts: Sendable {
    let server: NIOSSLContext
    let client: NIOSSLContext
    /// The earliest expiry time in this process's certificate chain, in seconds since 1970.
    let notAfter: Int64
    /// For each certificate file, the expiry of the certificate that has to be replaced first.
    let ends: [CertificateEnd]
    /// The serial number of this process' certificate, in hexadecimal digits.
    let serialNumber: String

    /// - Parameter now: The current time in milliseconds since 1970; a certificate chain that has expired by then is an
    ///   error.
    init(
        _ bytes: IdentityBytes,
        _ files: IdentityFiles,
        for purpose: TransportIdentity.Purpose,
        now: Int64
    ) throws(IdentityError) {
        let chain = try Self.certificates(bytes.certificate, .certificate, files)
        var roots: [NIOSSLCertificate] = []
        if let trusted = bytes.trustRoots {
            roots = try Self.certificates(trusted, .trustRoots, files)
        }
        let key: NIOSSLPrivateKey
        do {
            key = try NIOSSLPrivateKey(bytes: bytes.key, format: .pem)
        } catch {
            throw .invalid(.key, path: files.key, reason: "\(error)")
        }
        notAfter = chain.map { Int64($0.notValidAfter) }.min() ?? 0
        guard notAfter > now / 1000 else {
            throw .expired(path: files.certificate, notAfter: notAfter, now: now / 1000)
        }
        ends = [(files.certificate, chain), (files.path(of: .trustRoots), roots)]
            .compactMap { path, certificates in
                certificates.map { certificate in
                    CertificateEnd(
                        path: path,
                        notBefore: Int64(certificate.notValidBefore),
                        notAfter: Int64(certificate.notValidAfter)
                    )
                }.min { $0.noticeAt < $1.noticeAt }
            }
        serialNumber = chain[0].serialNumber.hexadecimal
        do {
            let serving =
                switch purpose {
                case .rpc: Self.serving(chain, key, roots)
                case .http: Self.servingHTTP(chain, key, roots)
                }
            server = try NIOSSLContext(configuration: serving)
            client = try NIOSSLContext(configuration: Self.calling(chain, key, roots))
        } catch {
            throw .mismatch(certificate: files.certificate, key: files.key, reason: "\(error)")
        }
    }

    /// Requires TLS 1.3 and HTTP/2; both ends are Engram, so older versions are not needed.
    private static func common(_ configuration: TLSConfiguration) -> TLSConfiguration {
        var configuration = configuration
        configuration.minimumTLSVersion = .tlsv13
        configuration.applicationProtocols = ["h2"]
        return configuration
    }

    private static func serving(
        _ chain: [NIOSSLCertificate],
        _ key: NIOSSLPrivateKey,
        _ roots: [NIOSSLCertificate]
    ) -> TLSConfiguration {
        common(
            .makeServerConfigurationWithMTLS(
                certificateChain: chain.map { .certificate($0) },
                privateKey: .privateKey(key),
                trustRoots: .certificates(roots)
            )
        )
    }

    /// Returns the configuration of the HTTP server, which also accepts TLS 1.2 because its clients vary widely.
    private static func servingHTTP(
        _ chain: [NIOSSLCertificate],
        _ key: NIOSSLPrivateKey,
        _ roots: [NIOSSLCertificate]
    ) -> TLSConfiguration {
        var configuration = TLSConfiguration.makeServerConfiguration(
            certificateChain: chain.map { .certificate($0) },
            privateKey: .privateKey(key)
        )
        configuration.minimumTLSVersion = .tlsv12
        configuration.applicationProtocols = ["h2", "http/1.1"]
        if !roots.isEmpty {
            configuration.trustRoots = .certificates(roots)
            // A client certificate must come from a trusted CA, but may have any name.
            configuration.certificateVerification = .noHostnameVerification
        }
        return configuration
    }

    private static func calling(
        _ chain: [NIOSSLCertificate],
        _ key: NIOSSLPrivateKey,
        _ roots: [NIOSSLCertificate]
    ) -> TLSConfiguration {
        var configuration = TLSConfiguration.makeClientConfiguration()
        configuration.certificateChain = chain.map { .certificate($0) }
        configuration.privateKey = .privateKey(key)
        configuration.trustRoots = .certificates(roots)
        configuration.certificateVerification = .fullVerification
        return common(configuration)
    }

    private static func certificates(
        _ bytes: [UInt8],
        _ part: IdentityFiles.Part,
        _ files: IdentityFiles
    ) throws(IdentityError) -> [NIOSSLCertificate] {
        let found: [NIOSSLCertificate]
        do {
            found = try NIOSSLCertificate.fromPEMBytes(bytes)
        } catch {
            throw .invalid(part, path: files.path(of: part), reason: "\(error)")
        }
        guard !found.isEmpty else {
            throw .invalid(part, path: files.path(of: part), reason: "it has none")
        }
        return found
    }
}

extension [UInt8] {
    fileprivate var hexadecimal: String {
        reduce(into: "") { text, byte in
            text += (byte < 16 ? "0" : "") + String(byte, radix: 16)
        }
    }
}
