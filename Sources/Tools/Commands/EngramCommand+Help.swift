internal import ArgumentParser
internal import ConfigurationText
internal import Settings

/// `engram help`, which also handles `engram --help`.
extension EngramCommand {
    /// Returns the help text for a command or for the topic `configuration`, or the list of commands if no topic is
    /// given.
    ///
    /// - Throws: A `ValidationError` if the topic is not known.
    static func help(about topic: [String]) throws -> CleanExit {
        guard let first = topic.first else { return .message(commandList) }
        if first == "configuration" { return .message(try keyList()) }
        return .helpRequest(try command(namedBy: topic))
    }

    /// The list of commands, which must fit on one screen of 80 columns and 24 lines.
    private static var commandList: String {
        let withoutOwnLine = ["version", "test-promql", "parse"]
        let lines = configuration.subcommands.filter {
            !withoutOwnLine.contains($0.configuration.commandName ?? "")
        }.map { command in
            let name = command.configuration.commandName ?? ""
            let gap = String(repeating: " ", count: 13 - name.count)
            return "  " + name + gap + command.configuration.abstract
        }
        return """
            Usage: engram [COMMAND] [OPTIONS] | version | help COMMAND | help configuration
            \(lines.joined(separator: "\n"))
              test-promql, parse   Run scripts of PromQL tests, or parse expressions.
            """
    }

    /// The help text that lists the server's configuration keys.
    private static func keyList() throws -> String {
        let loaded = try Configuration.load(
            executable: .engram,
            arguments: ["--help"],
            environment: [:]
        )
        guard case .print(let text) = loaded.action else { return "" }
        return String(text.dropLast())
    }
}
