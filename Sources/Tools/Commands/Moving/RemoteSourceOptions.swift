internal import ArgumentParser
internal import Glibc
internal import Importing
internal import Machine
internal import OutgoingHTTP
internal import RemoteReading

/// The options of `engram import` for a source that is a server.
struct RemoteSourceOptions: ParsableArguments {
    @Option(
        parsing: .unconditional,
        help: ArgumentHelp(
            "The tenant's name on the source server, if it differs from --tenant.",
            valueName: "tenant"
        )
    )
    var sourceTenant: String?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp(
            """
            A file with the access token for the server. For basic authentication, use the URL \
            https://USER:PASSWORD@HOST.
            """,
            valueName: "file"
        ),
        completion: .file()
    )
    var sourceTokenFile: String?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp(
            "A file with the certificate authorities to trust for the source server.",
            valueName: "file"
        ),
        completion: .file()
    )
    var sourceCaFile: String?

    var isEmpty: Bool { sourceTenant == nil && sourceTokenFile == nil && sourceCaFile == nil }

    /// - Parameter tenant: The tenant into which the samples are imported.
    func source(url: String, tenant: String?) async throws -> any ImportSource {
        // The error omits the URL, because it may contain a password.
        guard let url = ServerURL(url) else {
            throw ValidationError(
                "the source is not a URL such as https://USER:PASSWORD@HOST:PORT/PATH"
            )
        }
        if let sourceCaFile, access(sourceCaFile, R_OK) != 0 {
            throw CommandFailure(
                "cannot read \(sourceCaFile): \(String(cString: strerror(errno)).lowercased())"
            )
        }
        let server = try await ReadServer(
            at: url,
            tenant: sourceTenant ?? tenant,
            token: try sourceTokenFile.map(TextFile.readToken),
            authorities: sourceCaFile,
            options: "--source-tenant, --source-token-file, and the user in the URL"
        )
        return RemoteReadSource(server, now: SystemClock.now())
    }
}
