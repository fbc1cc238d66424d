internal import ArgumentParser
internal import ConfigurationText
internal import Foundation
internal import Machine
internal import Services

/// `engram demo`.
struct DemoCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "demo",
        abstract: "Run a server with a made-up mesh and an incident.",
        discussion: """
            The server has a small Istio mesh with history, rules and an ongoing incident. Its \
            data is in a temporary folder, which is removed when it stops.

            It takes flags of the server, such as --http-listen and --ui-trace-link, but none that \
            name a store, and no configuration file. Of the ENGRAM_ variables it reads only those \
            that begin with ENGRAM_HTTP_ or ENGRAM_UI_.
            """
    )

    @Option(
        help: ArgumentHelp("How much history to generate, from 30m to 31d.", valueName: "duration")
    )
    var past = "7d6h"

    @OptionGroup(visibility: .hidden) var flags: ConfigurationFlags

    /// The flags that the demo refuses, because they would bring in real data or hide that the demo's data is
    /// simulated.
    private static let refusedFlags = [
        "--config", "--data-directory", "--store-url", "--store-url-file", "--rules-directory",
        "--auth-mode",
        "--ui-notice",
    ]

    func validate() throws {
        _ = try pastMilliseconds
        if let flag = Self.refusedFlags.first(where: flags.has) {
            throw ValidationError("demo has its own data and settings, so it does not take \(flag)")
        }
    }

    func run() async throws {
        let folder = FileManager.default.temporaryDirectory.appending(path: "engram-demo-\(UUID())")
            .path
        // Load the configuration before creating the folder, because an invalid flag ends the process and would leave
        // the folder behind.
        let configuration = ServiceMain.load(
            .engram,
            arguments(in: folder),
            environment: ProcessInfo.processInfo.environment.filter { Self.isRead($0.key) }
        )
        defer { try? FileManager.default.removeItem(atPath: folder) }
        try Self.create(folder)
        let status = await ServiceMain.run(
            configuration,
            feed: DemoFeed(past: try pastMilliseconds)
        )
        guard status == .success else { throw ArgumentParser.ExitCode(status.rawValue) }
    }

    private var pastMilliseconds: Int64 {
        get throws {
            guard let length = ConfigurationDuration.parse(past),
                .seconds(1800) ... .seconds(31 * 86_400) ~= length
            else { throw ValidationError("--past needs a duration from 30m to 31d") }
            return Int64(length / .milliseconds(1))
        }
    }

    /// The server's flags: the user's flags, plus the demo's defaults for the keys that the user has not set.
    private func arguments(in folder: String) -> [String] {
        let own = [
            ("--data-directory", folder + "/data"), ("--rules-directory", folder + "/rules"),
            ("--ui-notice", "This is a demo. The mesh, its past and its incident are made up."),
            ("--limits-late-window", "32d"), ("--ingester-wal-sync", "off"),
            ("--telemetry-log-level", "warning"),
        ]
        return flags.arguments
            + own.filter { !flags.has($0.0) }.map { "\($0)=\($1)" }
    }

    /// Whether the demo reads an environment variable.
    ///
    /// Only HTTP and UI settings are read. Other variables might point to a real store, or to a real Alertmanager that
    /// would page somebody.
    private static func isRead(_ variable: String) -> Bool {
        ["ENGRAM_HTTP_", "ENGRAM_UI_"].contains(where: variable.hasPrefix)
    }

    private static func create(_ folder: String) throws {
        do {
            for path in [folder, folder + "/rules"] {
                try FileManager.default.createDirectory(
                    atPath: path,
                    withIntermediateDirectories: false,
                    attributes: [.posixPermissions: 0o700]
                )
            }
            try DemoRules.text.write(
                toFile: folder + "/rules/demo.yml",
                atomically: false,
                encoding: .utf8
            )
        } catch {
            throw CommandFailure(
                "cannot create \(folder): \(error.localizedDescription) TMPDIR names another place."
            )
        }
    }
}
