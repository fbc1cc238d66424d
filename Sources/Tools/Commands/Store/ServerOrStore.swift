internal import ArgumentParser
internal import Glibc
internal import OutgoingHTTP

/// The options of commands that look at a server, at its store, or at both.
struct ServerOrStore: ParsableArguments {
    @Option(
        parsing: .unconditional,
        help: "The server's URL. The default is ENGRAM_URL, or the address in the configuration."
    )
    var url: String?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("A file with an access token for all tenants.", valueName: "file"),
        completion: .file()
    )
    var tokenFile: String?

    @OptionGroup var flags: ConfigurationFlags

    func validate() throws { _ = try server }

    /// The server from `--url` or `ENGRAM_URL`; nil if its address must come from the configuration.
    var server: ServerURL? {
        get throws {
            if let url { return try ServerOptions.server(url, "--url") }
            // Flags take precedence over variables.
            return has(["--config", "--http-listen"]) ? nil : try ServerOptions.serverOfEnvironment
        }
    }

    /// Whether a flag or an environment variable is set that may say where the store is.
    var namesStore: Bool {
        has(["--config", "--data-directory"]) || getenv("ENGRAM_DATA_DIRECTORY") != nil
            || namesStoreURL
    }

    /// Whether the options specify a store URL, but no server address and no way to derive one.
    var namesOnlyStoreURL: Bool {
        get throws {
            guard try server == nil, !has(["--config", "--http-listen"]) else { return false }
            return getenv("ENGRAM_HTTP_LISTEN") == nil
                && namesStoreURL
        }
    }

    /// The access token from the token file; nil if no file is given.
    var token: String? {
        get throws { try tokenFile.map(TextFile.readToken) }
    }

    private var namesStoreURL: Bool {
        has(["--store-url", "--store-url-file"]) || getenv("ENGRAM_STORE_URL") != nil
            || getenv("ENGRAM_STORE_URL_FILE") != nil
    }

    private func has(_ names: [String]) -> Bool { names.contains(where: flags.has) }
}
