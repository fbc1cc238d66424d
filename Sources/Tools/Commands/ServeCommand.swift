internal import ArgumentParser
internal import Services

/// `engram serve`, which is also what `engram` does without a command.
struct ServeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "serve",
        abstract: "Run the server; engram without a command does the same.",
        usage: "engram [serve] [--config FILE] [--section-some-key VALUE]..."
    )

    @OptionGroup var flags: ConfigurationFlags

    func run() async { await ServiceMain.engram(flags.arguments) }
}
