package import ArgumentParser
internal import ConfigurationText
internal import Glibc
internal import Machine

/// The command line of `engram`: the server, and the commands that operators run beside it.
package struct EngramCommand: AsyncParsableCommand {
    package static let configuration = CommandConfiguration(
        commandName: "engram",
        subcommands: [
            ServeCommand.self, DemoCommand.self, QueryCommand.self, ServicesCommand.self,
            ObjectivesCommand.self,
            StatusCommand.self,
            CompareCommand.self, ImportCommand.self, ExportCommand.self,
            BlocksCommand.self,
            TenantsCommand.self,
            TokensCommand.self, DoctorCommand.self, RingCommand.self, LossesCommand.self,
            CompactCommand.self, BackupCommand.self, RestoreCommand.self,
            MigrateCommand.self, CapacityCommand.self, ConvertCommand.self, RulesCommand.self,
            TestPromQLCommand.self, ParseCommand.self, VersionCommand.self,
        ],
        defaultSubcommand: ServeCommand.self,
        // Declare -h as a long name. If it were a short option, the parser would find it inside an argument such as
        // -1h.
        helpNames: [.customLong("h", withSingleDash: true), .long]
    )

    package init() {}

    /// Parses the command line, runs the command that it names, and ends the process.
    package static func start() async -> Never {
        // SIGHUP tells a server to reload, so ignore it while a server is starting instead of letting it kill the
        // process. For other commands, the previous handler is restored below.
        let hangup = signal(SIGHUP, SIG_IGN)
        do {
            let arguments = try arranged(
                Array(CommandLine.arguments.dropFirst()),
                installed: InstalledConfiguration()
            )
            if arguments.first != "serve" { signal(SIGHUP, hangup) }
            var command = try await asyncParseAsRoot(arguments)
            if var command = command as? any AsyncParsableCommand {
                try await command.run()
            } else {
                try command.run()
            }
            Machine.ExitCode.success.exit()
        } catch {
            // Print errors here rather than through the parser, because the parser would not escape control characters
            // in quoted files and responses.
            let (code, text) = (exitCode(for: error), printedMessage(for: error))
            if !text.isEmpty, code.isSuccess {
                print(text)
            } else if !text.isEmpty {
                printError(text + "\n")
            }
            // Avoid the parser's `exit`, which would run the exit handlers of libraries.
            Machine.ExitCode.exit(status: code.rawValue)
        }
    }

    /// The help text or error message that is printed for an error, with wrapped usage lines.
    static func printedMessage(for error: any Error) -> String {
        UsageText.wrapped(in: fullMessage(for: error))
    }

    /// Reorders the arguments for the parser, so that configuration flags follow a `--`; see ``ConfigurationFlags``.
    ///
    /// - Throws: A `ValidationError` if the first word is not a command. For `engram help`, a `CleanExit` with the help
    ///   text.
    static func arranged(
        _ arguments: [String],
        installed: InstalledConfiguration? = nil
    ) throws -> [String] {
        var (words, flags) = ConfigurationFlags.separated(from: arguments)
        let name = words.first ?? "serve"
        if ["help", "--help", "-h"].contains(name) {
            throw try help(about: words.dropFirst().filter { !$0.hasPrefix("-") })
        }
        // `engram tenants` has its own `--version` option.
        if words.contains("--version"), name != "tenants" { return ["version"] }
        if name.hasPrefix("--generate-completion-script") { return words }
        let isServer = name == "serve" || name.hasPrefix("-")
        if isServer, !words.contains("--help"), !words.contains("-h") {
            return ["serve", "--"] + words.drop { $0 == "serve" } + flags
        }
        let named = isServer ? ServeCommand.self : try command(namedBy: words)
        if storeCommands.contains(where: words.starts),
            words.contains(where: { $0.prefix { $0 != "=" } == "--url" })
        {
            throw ValidationError(
                "\(name) works on the store, not on a server; in place of --url, name it with "
                    + "--config, --data-directory or --store-url"
            )
        }
        // `engram doctor` needs no store if `ENGRAM_URL` names a server to examine.
        let needsStore =
            storeCommands.contains(where: words.starts)
            || name == "doctor" && installed?.environment["ENGRAM_URL"] == nil
        if needsStore, let installed, let flag = try installed.flag(beside: arguments) {
            printError("using the settings in \(installed.path)\n")
            flags.append(flag)
        }
        let asksServer = (named.configuration.defaultSubcommand ?? named) is any ServerCommand.Type
        let own = flags.filter { asksServer && $0.hasPrefix("--config=") }
        let others = flags.filter { !own.contains($0) }
        return words.map { $0 == "-h" ? "--help" : $0 } + own
            + (others.isEmpty ? [] : ["--"] + others)
    }

    /// The commands that work directly on the store, and cannot go through a server.
    private static let storeCommands = [
        ["blocks"], ["tokens"], ["ring"], ["losses"], ["compact"], ["migrate"], ["import"],
        ["backup"], ["restore"],
        ["tenants", "overrides"],
    ]

    /// Finds the command that is named by the words before the first option.
    ///
    /// - Throws: A `ValidationError` that lists the commands, if a word is not a command.
    static func command(namedBy words: [String]) throws -> any ParsableCommand.Type {
        var command: any ParsableCommand.Type = Self.self
        for word in words.prefix(while: { !$0.hasPrefix("-") }) {
            let commands = command.configuration.subcommands
            guard !commands.isEmpty else { break }
            guard let next = commands.first(where: { $0._commandName == word }) else {
                let advice = command.command(resembling: word).map { "did you mean \($0)?" }
                throw ValidationError("\"\(word)\" is not a command; \(advice ?? command.choices)")
            }
            command = next
        }
        return command
    }
}

extension ParsableCommand {
    /// Suggests a command for an unknown word: a nested subcommand of that name, or else one with a similar name.
    fileprivate static func command(resembling word: String) -> String? {
        let commands = configuration.subcommands
        let owners = commands.filter {
            $0.configuration.subcommands.contains { $0._commandName == word }
        }
        if owners.count == 1 { return "\(owners[0]._commandName) \(word)" }
        return Suggestion.closest(to: word, among: commands.map { $0._commandName })
    }

    /// A phrase that lists the subcommands, for error messages.
    fileprivate static var choices: String {
        let names = configuration.subcommands.map { $0._commandName }
        guard let last = names.last, names.count > 1 else {
            return "the only command is \(names.joined())"
        }
        return "commands are \(names.dropLast().joined(separator: ", ")) and \(last)"
    }

    /// The error of a command that does nothing without a subcommand.
    static var missingSubcommand: ValidationError {
        ValidationError("\(_commandName) needs a command; \(choices)")
    }
}
