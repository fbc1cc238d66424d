internal import NIOSSL

/// The certificate authorities that are trusted beside those of the system, as read from their files.
struct TrustRoots: Sendable {
    let files: [NamedFile]
    let tls: TLSConfiguration
    private let texts: [String]

    init(_ settings: S3Settings, _ variables: AWSVariables) throws(S3SetupError) {
        let own = variables.file(
            settings.tlsTrustRootsFile,
            key: "objects.tlsTrustRootsFile",
            variable: "AWS_CA_BUNDLE"
        )
        // `SSL_CERT_FILE` is shared with other programs and may not be meant for Engram. If the file is invalid, ignore
        // it instead of refusing to start.
        let general = variables.file("SSL_CERT_FILE").flatMap { (try? Self(files: [$0]))?.files }
        try self.init(files: (own.map { [$0] } ?? []) + (general ?? []))
    }

    private init(files: [NamedFile]) throws(S3SetupError) {
        var tls = TLSConfiguration.makeClientConfiguration()
        var texts: [String] = []
        for file in files {
            let text = try file.read()
            guard let roots = try? NIOSSLCertificate.fromPEMBytes(Array(text.utf8)), !roots.isEmpty
            else { throw file.error("it has no certificate in PEM") }
            tls.additionalTrustRoots.append(.certificates(roots))
            texts.append(text)
        }
        self.files = files
        self.tls = tls
        self.texts = texts
    }

    /// Reloads the roots from their files; nil if they have not changed.
    func changed() throws(S3SetupError) -> TrustRoots? {
        try files.map { file throws(S3SetupError) in try file.read() } == texts
            ? nil : TrustRoots(files: files)
    }
}
