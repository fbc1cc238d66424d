internal import ArgumentParser
internal import ConfigurationText
internal import Foundation
internal import OutgoingHTTP
internal import QueryClient
internal import Settings

/// A command that sends requests to a server and has ``ServerOptions``.
///
/// ``EngramCommand`` normally moves all configuration flags behind `--`, so that ArgumentParser does not parse them.
/// For these commands it leaves `--config` in front, so that the flag sets ``ServerOptions/config``.
protocol ServerCommand: AsyncParsableCommand {}

/// The options of commands that send requests to a server.
struct ServerOptions: ParsableArguments {
    @Option(
        parsing: .unconditional,
        help: "The server; ENGRAM_URL or http://127.0.0.1:9009 unless given."
    )
    var url: String?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp(
            "The configuration of the server, in place of --url.",
            valueName: "file"
        ),
        completion: .file(extensions: ["yaml", "yml"])
    )
    var config: String?

    @Option(parsing: .unconditional, help: "The tenant that the requests are for.")
    var tenant: String?

    // The option names a file rather than the token, because other users can read the arguments of a process.
    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("A file with the access token to send.", valueName: "file"),
        completion: .file()
    )
    var tokenFile: String?

    func validate() throws {
        guard url == nil || config == nil else {
            throw ValidationError("--url cannot be used with --config")
        }
        _ = try server
    }

    /// - Throws: A `ValidationError` if the server's address is not a valid URL.
    var server: ServerURL {
        get throws {
            if let url { return try Self.server(url, "--url") }
            if let config { return try Self.server(configuredIn: config) }
            return try Self.serverOfEnvironment ?? .local
        }
    }

    /// The access token from the token file; nil if no file is given.
    var token: String? {
        get throws { try tokenFile.map(TextFile.readToken) }
    }

    var api: ServerAPI {
        get throws {
            ServerAPI(
                try server,
                tenant: tenant,
                token: try token,
                environment: ProcessInfo.processInfo.environment
            )
        }
    }

    /// The server URL in the environment variable `ENGRAM_URL`; nil if the variable is not set.
    static var serverOfEnvironment: ServerURL? {
        get throws {
            let text = getenv("ENGRAM_URL").map { String(cString: $0) } ?? ""
            return text.isEmpty ? nil : try server(text, "ENGRAM_URL")
        }
    }

    /// Prints a warning of the server, if there is one.
    static func show(warning: String?) {
        if let warning { printError("Warning: \(TerminalText.field(warning))\n") }
    }

    /// Parses a server URL.
    ///
    /// `option` is the name of the flag or variable that supplied the URL, for use in the error message.
    static func server(_ text: String, _ option: String) throws -> ServerURL {
        guard let server = ServerURL(text) else {
            // Mask the user information, which may contain a password.
            let shown = text.replacing(/.*@/, with: "***@")
            throw ValidationError("\(option): \"\(shown)\" is not a URL such as http://HOST:PORT")
        }
        return server
    }

    /// The URL at which this machine reaches a local server with the given HTTP settings.
    static func server(listeningAs http: HTTPSettings) throws -> ServerURL {
        var address = http.listen
        if address.isWildcard { address.host = "127.0.0.1" }
        return try server("\(http.scheme)://\(address)", "http.listen")
    }

    private static func server(configuredIn file: String) throws -> ServerURL {
        let loaded: LoadedConfiguration
        do {
            loaded = try Configuration.load(
                executable: .engram,
                arguments: ["--config=\(file)"],
                environment: ProcessInfo.processInfo.environment
            )
        } catch {
            throw ValidationError("--config: \(error)")
        }
        return try server(listeningAs: loaded.settings.http)
    }
}
