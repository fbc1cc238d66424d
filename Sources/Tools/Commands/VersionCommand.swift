internal import ArgumentParser
internal import Machine

/// `engram version`.
struct VersionCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "version",
        abstract: "Print the version."
    )

    @OptionGroup(visibility: .hidden) var flags: ConfigurationFlags

    func run() { print("engram \(BuildInformation.summary)") }
}
