internal import ArgumentParser
internal import Foundation

/// `engram tenants`.
struct TenantsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "tenants",
        abstract: "List the tenants, or show or change their limits.",
        subcommands: [List.self, OverridesCommand.self],
        defaultSubcommand: List.self
    )

    // These options are declared here too, so that they may precede the subcommand.
    @OptionGroup(visibility: .private) private var note: Note
    @OptionGroup(visibility: .private) private var target: Target
    @OptionGroup(visibility: .private) private var flags: ConfigurationFlags

    /// The author and comment that the history records for a change.
    struct Note: ParsableArguments {
        @Option(
            parsing: .unconditional,
            help: ArgumentHelp("Who makes the change.", valueName: "name")
        )
        var author = ProcessInfo.processInfo.userName

        @Option(
            parsing: .unconditional,
            help: ArgumentHelp("Why the change is made.", valueName: "text")
        )
        var comment = ""
    }

    /// The version that a rollback restores.
    struct Target: ParsableArguments {
        @Option(
            parsing: .unconditional,
            help: ArgumentHelp("A version that history shows.", valueName: "n")
        )
        var version: Int64?
    }
}
