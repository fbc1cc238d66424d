internal import Foundation

/// The configuration file of the packaged systemd service, which commands use if nothing else names a store.
struct InstalledConfiguration {
    /// The error for an installed configuration file that the current user may not read.
    struct Unreadable: Error, CustomStringConvertible {
        let path: String

        var description: String {
            "\(path) cannot be read; run the command with sudo -u engram, "
                + "or name the store with --config, --data-directory or --store-url"
        }
    }

    var path = "/etc/engram/engram.yaml"
    /// The data directory of a server that was started without flags.
    var defaultDirectory = "data"
    var environment = ProcessInfo.processInfo.environment

    /// Returns a `--config` flag that names the installed file.
    ///
    /// The result is nil if the file does not exist. It is also nil if the arguments, the environment or the default
    /// data directory already identify a store or server.
    func flag(beside arguments: [String]) throws(Unreadable) -> String? {
        let flags = [
            "--config", "--data-directory", "--store-url", "--store-url-file", "--url", "--help",
            "-h",
        ]
        let variables = ["ENGRAM_DATA_DIRECTORY", "ENGRAM_STORE_URL", "ENGRAM_STORE_URL_FILE"]
        guard !arguments.contains(where: { flags.contains(String($0.prefix { $0 != "=" })) }),
            variables.allSatisfy({ environment[$0] == nil }),
            access(defaultDirectory + "/engram.db", F_OK) != 0
        else { return nil }
        if access(path, R_OK) == 0 { return "--config=\(path)" }
        if errno == EACCES { throw Unreadable(path: path) }
        return nil
    }
}
