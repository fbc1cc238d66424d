internal import ArgumentParser
internal import QueryClient

/// The options of commands that send requests to a server.
struct ServerOptions: ParsableArguments {
    @Option(parsing: .unconditional, help: "The server; http://127.0.0.1:9009 unless given.")
    var url: String?

    @Option(parsing: .unconditional, help: "The tenant that the requests are for.")
    var tenant: String?

    // Not the token itself, because other users can read the arguments of a process.
    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("A file with the access token to send.", valueName: "file"),
        completion: .file()
    )
    var tokenFile: String?

    func validate() throws { _ = try server }

    /// - Throws: A `ValidationError` if it is not a URL.
    var server: ServerURL {
        get throws { try url.map { try Self.server($0, "--url") } ?? .local }
    }

    /// The access token; nil without a file.
    var token: String? {
        get throws { try tokenFile.map(TextFile.readToken) }
    }

    /// Reads the value of an option.
    static func server(_ text: String, _ option: String) throws -> ServerURL {
        guard let server = ServerURL(text) else {
            throw ValidationError("\(option): \"\(text)\" is not a URL such as http://HOST:PORT")
        }
        return server
    }
}
